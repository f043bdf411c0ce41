/** `workloads/oracles`, `workloads/feed` and `data` test the data checkers with coarse clocks, on their own histories. */

import { expect, it } from 'vitest';
import { checkLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { streaming } from '../../checkers/linearizability/streaming.ts';
import { models } from '../../checkers/models/index.ts';
import { checkSpectrum, type SpectrumOptions } from '../../checkers/spectrum/spectrum.ts';
import { listOf } from '../../src/core/json.ts';
import { random, type Random } from '../../src/core/random.ts';
import { columnsWithLists } from '../../src/history/columns-builder.ts';
import type { History } from '../../src/history/operation.ts';
import { isLinearizable, registerStep } from './brute-force.ts';
import { historyOfSeed } from './causal/cm-histories.ts';
import { asGuessed, coarsened, refinements } from './coarse-clock.ts';
import { kinds } from './models/kinds.ts';
import { isPossible, randomCalls } from './models/random-calls.ts';
import { randomHistory, randomRegisterHistory, registerEffect, type Effect } from './random-history.ts';
import { rounds } from './rounds.ts';
import { ofSnapshots } from './transactions/isolation-trial.ts';
import * as lists from './transactions/list-trial.ts';
import * as rows from './transactions/row-trial.ts';

const now = (): number => 0;

it('linearizability agrees with brute force over the known order, and its evidence fails by itself', () => {
  const counts = { valid: 0, invalid: 0, wronglyGuessed: 0 };
  for (const { name, plain, model } of kinds) {
    for (let seed = 0; seed < rounds(40); seed++) {
      const draw = random(seed, name);
      const exact = randomCalls(plain, draw, { operations: 7, processes: 2 + draw.int(2), unknown: 0.1, lies: 0.25 });
      const history = coarsened(exact, 3 + draw.int(12));
      const where = `${name}, seed ${seed}`;
      const methods = seed % 4 === 0 ? 'search' : 'best';
      const { valid, failures } = checkLinearizable(history, model, { now, methods, replayWitnesses: true });
      expect(valid, where).toBe(isPossible(plain, history));
      if (valid === false) expect(isPossible(plain, exact), where).toBe(false);
      else if (!isPossible(plain, asGuessed(history))) counts.wronglyGuessed++;
      counts[valid === true ? 'valid' : 'invalid']++;
      for (const { invocation, completion, around, shrunk } of failures) {
        const next = history.find(
          ({ index, process }) => index > invocation && process === history[invocation]?.process,
        );
        expect(next?.index, where).toBe(completion);
        expect(new Set(around.map((index) => history[index]?.type)), where).toEqual(new Set(['invoke']));
        if (shrunk !== null) expect(isPossible(plain, shrunk.operations), where).toBe(false);
      }
    }
  }
  expect(Math.min(...Object.values(counts))).toBeGreaterThan(rounds(20));
});

it('a register with distinct values needs no search', () => {
  const verdicts = new Set<unknown>();
  for (let seed = 0; seed < rounds(300); seed++) {
    const draw = random(seed, 'distinct');
    let last = 0;
    const call = () => {
      const f = draw.pick(['read', 'read', 'write', 'write', 'cas']);
      return { f, input: f === 'read' ? null : f === 'write' ? ++last : [last, ++last] };
    };
    const shape = { operations: 9, processes: 3, values: 9, unknown: 0.1, lies: 0.3 };
    const exact = randomHistory(draw, shape, call, registerEffect, () => Math.max(1, last - draw.int(3)));
    const history = coarsened(exact, 4 + draw.int(14));
    const { valid, methods } = checkLinearizable(history, models.register, {
      now,
      evidence: false,
      replayWitnesses: true,
    });
    expect(valid, `seed ${seed}`).toBe(isLinearizable(registerStep, history));
    if (history.every(({ type }) => type !== 'fail')) expect(methods).not.toHaveProperty('wing-gong-lowe');
    verdicts.add(valid);
  }
  expect(verdicts.size).toBe(2);
});

it.each(['dequeue', 'peek'])('the search for queues agrees with the general search, with %s', (read) => {
  const effect: Effect = (state, f, input) => {
    const held = listOf(state);
    if (f === 'enqueue') return { state: [...held, input], output: input, failed: false };
    return { state: f === 'peek' ? held : held.slice(1), output: held[0] ?? null, failed: false };
  };
  let decided = 0;
  for (let seed = 0; seed < rounds(300); seed++) {
    const draw = random(seed, 'queues');
    let last = 0;
    const call = () =>
      draw.int(2) === 0 ? { f: 'enqueue', input: ++last } : { f: draw.pick(['dequeue', read]), input: null };
    const shape = { operations: 12, processes: 3, values: 9, unknown: draw.pick([0, 0.1]), lies: 0 };
    const exact = randomHistory(draw, shape, call, effect, () => null);
    const reads = exact.filter(({ f, type }) => f !== 'enqueue' && type === 'ok');
    const [a, b] = reads.slice(draw.int(4));
    const swapped = exact.map((one) => ({ ...one, value: (one === a ? b : one === b ? a : one)?.value ?? null }));
    const history = coarsened(swapped, 4 + draw.int(14));
    const options = { now, evidence: false, replayWitnesses: true };
    const { valid, method } = checkLinearizable(history, models['fifo-queue'], options);
    expect(valid, `seed ${seed}`).toBe(
      checkLinearizable(history, models['fifo-queue'], { ...options, methods: 'search' }).valid,
    );
    if (method === 'fifo-queue-ties' && reads.some(({ f }) => f === read)) decided++;
  }
  expect(decided).toBeGreaterThan(rounds(20));
});

it('a streaming check waits for the end of a tick', () => {
  for (let seed = 0; seed < rounds(100); seed++) {
    const shape = { operations: 12, processes: 3, values: 4, unknown: 0, lies: 0.1 };
    const history = coarsened(randomRegisterHistory(random(seed, 'streaming'), shape), 6);
    let ms = 0;
    const check = streaming(models.register, { share: 100, now: () => (ms += 0.001) });
    const last = { index: history.length, process: 'nemesis', type: 'info', f: 'heal', value: null, time: 99 } as const;
    for (const operation of [...history, last]) {
      check.record(operation);
      check.check();
    }
    expect(check.check() === null, `seed ${seed}`).toBe(checkLinearizable(history, models.register, { now }).valid);
  }
});

const resultsOf = (history: History, options: SpectrumOptions) =>
  checkSpectrum(columnsWithLists(history), { now, explains: false, ...options }).models;

it('a coarse clock refutes no consistency model, and changes none that ignores real time', () => {
  for (let seed = 0; seed < rounds(200); seed++) {
    const exact = historyOfSeed(seed);
    const coarse = resultsOf(coarsened(exact, 3 + (seed % 20)), { also: 'read-after-write' });
    for (const [i, { model, valid }] of resultsOf(exact, { also: 'read-after-write' }).entries()) {
      // With repeated values, a model may be decided only because linearizability implies it.
      if (valid === true && coarse[i]?.valid === 'unknown') continue;
      const usesTime = model === 'linearizable' || model === 'read-after-write';
      if (valid === true || (valid === false && !usesTime))
        expect(coarse[i]?.valid, `${model}, seed ${seed}`).toBe(valid);
    }
  }
});

const ofRows = (draw: Random) => {
  const one = rows.caseOf(draw, { transactions: 5, clients: 2, keys: 2, values: 3, hasRows: true, store: 'chaos' });
  return { exact: rows.historyOf(one), init: one.initial };
};

it.each([
  ['lists', (draw: Random) => ({ exact: lists.historyOf(lists.randomLists(draw)), init: null })],
  ['registers', (draw: Random) => ({ exact: ofSnapshots(draw), init: null })],
  ['rows', ofRows],
])('transactions on %s have a real-time level exactly if some order within the ticks has it', (name, make) => {
  let wronglyGuessed = 0;
  for (let seed = 0; seed < rounds(120) || (wronglyGuessed === 0 && seed < 1000); seed++) {
    const draw = random(seed, name);
    const { exact, init } = make(draw);
    const history = coarsened(exact, 3 + draw.int(5));
    const level = draw.pick(['strict-serializable', 'strong-snapshot-isolation', 'strong-read-committed'] as const);
    const options = { init, only: [level] };
    const holds = (one: History): boolean => resultsOf(one, options)[0]?.valid === true;
    const { valid, explanations = [] } = resultsOf(history, { ...options, explains: true })[0] ?? {};
    if (valid === 'unknown') continue;
    expect(valid, `${level}, seed ${seed}`).toBe([...refinements(history)].some(holds));
    if (valid === true && !holds(asGuessed(history))) wronglyGuessed++;
    for (const { smallest } of init === null ? explanations : [])
      if (smallest !== null) expect(holds(smallest.operations), `evidence, seed ${seed}`).toBe(false);
    const assuming = { init, only: ['serializable'], assumptions: { keys: ['linearizable-keys'] } } as const;
    if (resultsOf(exact, assuming)[0]?.valid === true) expect(resultsOf(history, assuming)[0]?.valid).toBe(true);
  }
  expect(wronglyGuessed).toBeGreaterThan(0);
});
