import { expect, test } from 'vitest';
import { candidates } from '../../../../checkers/linearizability/methods/register/candidates.ts';
import { arrange, emptyChains } from '../../../../checkers/linearizability/methods/register/chains.ts';
import { NO_VALUE } from '../../../../checkers/linearizability/methods/register/operations.ts';
import {
  candidatesAtFirst,
  conflictOf,
  type RegisterTask,
} from '../../../../checkers/linearizability/methods/register/task.ts';
import type { Json } from '../../../../src/history/operation.ts';
import { random, type Random } from '../../../../src/core/random.ts';
import { rounds } from '../../rounds.ts';
import type { Trial } from './judge-method.ts';
import { cases } from './register-task.ts';
import { distinct, kvTrials, longerTrials, repeated } from './register-trial.ts';

/** Whether what `block` left is what unassigned operation `i` may have found. */
function suits({ operations }: RegisterTask, i: number, block: number): boolean {
  const { count, initial, writes, found, denied } = operations;
  const value = block === count ? initial : (writes[block] as number);
  if (value < 0) return false;
  return (denied[i] as number) >= 0 ? value !== denied[i] : value === found[i];
}

/** Whether the chains can be ordered if `i` happened on `block`: what the candidates say without arranging anything. */
function fits({ operations, source }: RegisterTask, i: number, block: number): boolean {
  const settled = source.slice();
  settled[i] = block;
  const certain = operations.certain.with(i, 1);
  return arrange({ ...operations, certain }, settled, emptyChains(operations.count)) === null;
}

/** Settles some unassigned operations on blocks with which there is no conflict. The chains are arranged then. */
function settleSome(task: RegisterTask, { int }: Random): void {
  const { operations, unassigned, source } = task;
  for (const i of unassigned) {
    if (int(3) > 0) continue;
    const block = int(operations.count + 1);
    if (!suits(task, i, block)) continue;
    source[i] = block;
    if (conflictOf(task) !== null) source[i] = NO_VALUE;
  }
  expect(conflictOf(task)).toBeNull();
}

interface Statistics {
  admitted: number;
  refused: number;
  /** Admitted, though it can't be. */
  tooMany: number;
}

function compare(trial: Trial<Json>, count: number, purpose: string, casesMax = Infinity): Statistics {
  let compared = 0;
  const statistics: Statistics = { admitted: 0, refused: 0, tooMany: 0 };
  for (const { seed, task } of cases(trial, count, purpose)) {
    if (++compared > casesMax) break;
    settleSome(task, random(seed, `${purpose}, settled`));
    const { operations, unassigned, source, chains } = task;
    const { admits, all } = candidates(operations, source, chains);
    for (const i of unassigned) {
      if (source[i] !== NO_VALUE) continue;
      const admitted: number[] = [];
      for (let block = operations.count - 1; block >= -1; block--) {
        const at = block < 0 ? operations.count : block;
        const isAdmitted = admits(i, at);
        const isPossible = suits(task, i, at) && fits(task, i, at);
        if (isAdmitted) admitted.push(at);
        // It may be too much only where it would make an operation of unknown outcome needed.
        const found = at < operations.count ? (source[at] as number) : NO_VALUE;
        const isReal = operations.certain[i] === 1 || chains.needed[i] === 1;
        const isPlaced = (operations.writes[i] as number) < 0 && (found < 0 || chains.needed[found] === 1);
        const isKnown = isReal && (chains.needed[at] === 1 || isPlaced);
        if (isPossible || isKnown) expect([seed, i, at, isAdmitted]).toEqual([seed, i, at, isPossible]);
        if (isAdmitted && !isPossible) statistics.tooMany++;
        statistics[isAdmitted ? 'admitted' : 'refused']++;
      }
      expect(all(i, operations.count + 1)).toEqual(admitted);
      for (const max of [0, 1, 2, admitted.length]) expect(all(i, max)).toEqual(admitted.slice(0, max));
    }
  }
  return statistics;
}

test.each<[string, Trial<Json>]>([
  ['values that come up again', repeated],
  ['chains of cas', distinct['chains of cas']],
  ['failing cas', distinct['failing cas']],
  ['deletes and cas', kvTrials['deletes and cas']],
])('a block is admitted exactly if it fits the current assignments: %s', (name, trial) => {
  const { admitted, refused, tooMany } = compare(trial, rounds(1200), name);
  expect(admitted).toBeGreaterThan(rounds(1200) / 4);
  expect(refused).toBeGreaterThan(rounds(1200));
  expect(tooMany).toBeLessThan(admitted / 20);
});

test.each(Object.entries(longerTrials))(
  'a block is admitted exactly if it fits, among many chains: %s',
  { tags: ['long'] },
  (name, trial) => {
    // Many of these histories conflict from the start, and give no case.
    const { admitted, refused, tooMany } = compare(trial, rounds(400), name, rounds(8));
    expect(admitted).toBeGreaterThan(rounds(8));
    expect(refused).toBeGreaterThan(rounds(8));
    expect(tooMany).toBeLessThan(admitted / 20);
  },
);

test('the initial candidates are those without any assignment', () => {
  for (const { seed, task } of cases(repeated, rounds(200), 'at first')) {
    const { operations, knownSource, unassigned, chains } = task;
    const expected = candidates(operations, knownSource, chains);
    const all = [...unassigned].map((i) => expected.all(i, operations.count + 1));
    settleSome(task, random(seed, 'at first, settled'));
    const first = candidatesAtFirst(task);
    expect([...unassigned].map((i) => first.all(i, operations.count + 1))).toEqual(all);
  }
});
