import { expect, test } from 'vitest';
import { exhaust } from '../../../../checkers/linearizability/methods/register/settle.ts';
import { tryToPlace, type RegisterTask } from '../../../../checkers/linearizability/methods/register/task.ts';
import { rounds } from '../../rounds.ts';
import { cases, expectRight, nowhere, tangled } from './register-task.ts';
import { repeated } from './register-trial.ts';
import { tell } from '../../../slow/print.ts';

const unlimited = { attemptsMax: Infinity, workMax: Infinity };

/** Unassigned operations that are settled on just any block must not matter. */
function misled(task: RegisterTask): RegisterTask {
  for (const i of task.unassigned) task.source[i] = task.operations.count;
  return task;
}

test('without limits, the exhaustive search always answers correctly, whichever operation comes first', () => {
  const split = { valid: 0, invalid: 0, open: 0 };
  for (const one of cases(repeated, rounds(2000), 'exhaust')) {
    const { seed, task } = one;
    const first = seed % 3 === 0 ? -1 : (task.unassigned[seed % task.unassigned.length] as number);
    const answer = exhaust(misled(task), first, unlimited);
    split[answer.kind]++;
    expectRight(one, answer);
  }
  expect(Math.min(split.valid, split.invalid)).toBeGreaterThan(rounds(2000) / 40);
  expect(split.open).toBe(0);
});

test.each([
  ['attempt', { ...unlimited, attemptsMax: 1 }],
  ['look at the blocks', { ...unlimited, workMax: 0 }],
])('with one %s, the search answers only if no assignment is needed', (_limit, limits) => {
  const split = { valid: 0, open: 0 };
  for (const one of cases(repeated, rounds(1000), 'exhaust')) {
    const isEasy = tryToPlace(one.task).placement.failing.length === 0;
    const answer = exhaust(misled(one.task), -1, limits);
    // That no block is left for an operation is an answer, too.
    if (answer.kind === 'invalid') expect(isEasy).toBe(false);
    else {
      expect(answer.kind).toBe(isEasy ? 'valid' : 'open');
      split[isEasy ? 'valid' : 'open']++;
    }
    expectRight(one, answer);
  }
  expect(split.valid).toBeGreaterThan(rounds(1000) / 4);
  expect(split.open).toBeGreaterThan(rounds(1000) / 500);
});

test('the search has no answer without any attempt', () => {
  for (const { task } of cases(repeated, rounds(100), 'exhaust')) {
    expect(exhaust(task, -1, { ...unlimited, attemptsMax: 0 }).kind).toBe('open');
  }
});

test('an operation without a block is reported at once if it comes first', () => {
  let told = 0;
  for (const one of cases(repeated, rounds(1500), 'first')) {
    for (const first of nowhere(one.task)) {
      if (one.task.operations.certain[first] === 0) continue;
      const answer = exhaust(misled(one.task), first, { ...unlimited, attemptsMax: 1 });
      if (answer.kind !== 'invalid') throw new Error(`seed ${one.seed}: ${answer.kind}`);
      expect(answer.core).toContain(first);
      expectRight(one, answer);
      told++;
    }
  }
  expect(told).toBeGreaterThan(rounds(1500) / 100);
});

test.each([
  ['reads of values that come up again', 15],
  ['cas of values that come up again', 7],
  ['few at a time', 7],
] as const)('few attempts suffice, since operations with the fewest blocks come first: %s', (name, attemptsMax) => {
  let attempts = 0;
  let count = 0;
  for (const one of cases(tangled[name], 80, name)) {
    const before = one.task.work;
    const answer = exhaust(one.task, -1, { ...unlimited, attemptsMax: 100 });
    expect([one.seed, answer.kind]).toEqual([one.seed, 'valid']);
    expectRight(one, answer);
    attempts += (one.task.work - before) / one.task.operations.count;
    count++;
  }
  tell(name, { attempts: attempts / count });
  expect(attempts).toBeLessThan(attemptsMax * count);
});
