import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  any,
  clients,
  delay,
  eachThread,
  filter,
  flipFlop,
  limit,
  map,
  mix,
  phases,
  repeat,
  sleep,
  stagger,
  synchronize,
  timeLimit,
  untilOk,
  type GeneratorLike,
} from '../../../src/workloads/generator/index.ts';
import type { Context, Generator } from '../../../src/workloads/generator/generator.ts';
import { lift } from '../../../src/workloads/generator/lift.ts';
import { simulate, type Outcome } from './simulate.ts';
import type { Operation, Process } from '../../../src/history/operation.ts';
import { numbered } from './show.ts';
import { nemesis } from './tools.ts';

/** Trees of combinators that end by themselves. */
const { tree } = fc.letrec<{ tree: GeneratorLike; leaf: GeneratorLike }>((tie) => {
  const some = fc.nat({ max: 6 });
  const list = fc.array(tie('tree'), { maxLength: 3, depthIdentifier: 'tree' });
  return {
    leaf: fc.oneof(
      fc.constantFrom('a', 'b', 'c').map((f) => ({ f })),
      some.map((count) => limit(count, numbered('n'))),
      some.map((count) => repeat(count, { f: 'r' })),
      some.map((tens) => sleep(tens * 1e-8)),
    ),
    tree: fc.oneof(
      { maxDepth: 4, depthIdentifier: 'tree' },
      tie('leaf'),
      list.map((all) => mix(all)),
      list.map((all) => mix([...all, null], { weights: [...all.keys(), 1] })),
      fc.tuple(tie('tree'), tie('tree')).map(([a, b]) => flipFlop(a, b)),
      list.map((all) => any(...all)),
      list.map((all) => phases(...all)),
      tie('tree').map((inner) => clients(inner)),
      tie('tree').map((inner) => eachThread(inner)),
      tie('tree').map((inner) => synchronize(inner)),
      tie('tree').map((inner) => untilOk(inner)),
      fc.tuple(tie('tree'), some).map(([inner, ns]) => stagger(ns * 1e-9, inner)),
      fc.tuple(tie('tree'), some).map(([inner, ns]) => delay(ns * 1e-9, inner)),
      fc.tuple(tie('tree'), some).map(([inner, tens]) => timeLimit(tens * 1e-8, inner)),
      fc.tuple(tie('tree'), some).map(([inner, count]) => limit(count, inner)),
      tie('tree').map((inner) => map((operation) => ({ ...operation, value: 1 }), inner)),
      tie('tree').map((inner) => filter(({ f }) => f !== 'a', inner)),
      fc.tuple(tie('tree'), tie('tree')).map(([a, b]) => any(clients(a), nemesis(b))),
    ),
  };
});

const outcomes = fc.array(
  fc.record<Outcome>({ type: fc.constantFrom('ok', 'fail', 'info'), latencyNs: fc.nat({ max: 30 }) }),
  { minLength: 1, maxLength: 8 },
);
const settings = fc.record({ seed: fc.nat(), concurrency: fc.integer({ min: 1, max: 4 }) });

const historyOf = (
  generator: GeneratorLike,
  answers: readonly Outcome[],
  options: { readonly seed: number; readonly concurrency: number },
): readonly Operation[] => {
  const outcome = ({ index }: Operation): Outcome => answers[index % answers.length] ?? { type: 'ok', latencyNs: 0 };
  return simulate(generator, outcome, options).history;
};

const invocations = (history: readonly Operation[]) => history.filter(({ type }) => type === 'invoke');

test('nothing is invoked on a busy process, times never go back, everything completes once', async () => {
  await fc.assert(
    fc.property(tree, outcomes, settings, (generator, answers, options) => {
      const busy = new Set<Process>();
      let time = 0;
      for (const [index, operation] of historyOf(generator, answers, options).entries()) {
        expect(operation.index).toBe(index);
        expect(operation.time).toBeGreaterThanOrEqual(time);
        time = operation.time;
        expect(busy.has(operation.process)).toBe(operation.type !== 'invoke');
        if (operation.type === 'invoke') busy.add(operation.process);
        else busy.delete(operation.process);
      }
      expect(busy.size).toBe(0);
    }),
    { seed: 1, numRuns: 400 },
  );
});

test('no process is used again after an info', async () => {
  await fc.assert(
    fc.property(tree, outcomes, settings, (generator, answers, options) => {
      const ended = new Set<Process>();
      for (const { process, type } of historyOf(generator, answers, options)) {
        expect(ended.has(process)).toBe(false);
        if (type === 'info' && process !== 'nemesis') ended.add(process);
      }
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('the same seed gives the same history', async () => {
  await fc.assert(
    fc.property(tree, outcomes, settings, (generator, answers, options) => {
      expect(historyOf(generator, answers, options)).toEqual(historyOf(generator, answers, options));
    }),
    { seed: 1, numRuns: 100 },
  );
});

test('calling next twice gives the same step', async () => {
  const asTwice = (inner: Generator): Generator => ({
    next(context: Context) {
      const first = inner.next(context);
      const second = inner.next(context);
      expect(second.kind).toBe(first.kind);
      if (first.kind === 'operation' && second.kind === 'operation') expect(second.operation).toEqual(first.operation);
      if (first.kind === 'done') return first;
      if (first.kind === 'pending') return { kind: 'pending', rest: asTwice(first.rest) };
      return { ...first, rest: first.rest && asTwice(first.rest) };
    },
    update: (context, event) => asTwice(inner.update(context, event)),
  });
  await fc.assert(
    fc.property(tree, outcomes, settings, (generator, answers, options) => {
      historyOf(asTwice(lift(generator)), answers, options);
    }),
    { seed: 1, numRuns: 100 },
  );
});

test('limit and timeLimit hold', async () => {
  await fc.assert(
    fc.property(tree, outcomes, settings, fc.nat({ max: 10 }), (generator, answers, options, bound) => {
      expect(invocations(historyOf(limit(bound, generator), answers, options)).length).toBeLessThanOrEqual(bound);

      const timed = invocations(historyOf(timeLimit(bound * 1e-8, generator), answers, options));
      // A sleep that comes first starts the time as well: count from the start of the test, where it began at 0 at the latest.
      const last = timed.at(-1)?.time ?? 0;
      const first = timed[0]?.time ?? 0;
      expect(last - first).toBeLessThanOrEqual(bound * 10);
    }),
    { seed: 1, numRuns: 200 },
  );
});
