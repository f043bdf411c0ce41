import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { collectionChecks } from '../../../checkers/sessions/collections/check.ts';
import type { CollectionType } from '../../../checkers/sessions/collections/history.ts';
import { checkSpectrum } from '../../../checkers/spectrum/spectrum.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { Operation } from '../../../src/history/operation.ts';
import { rounds } from '../rounds.ts';

interface Call {
  readonly process: number;
  readonly key: string;
  /** An element that was added, or those that were read. */
  readonly value: number | readonly number[];
  readonly outcome?: 'ok' | 'info' | 'fail';
}

const isRead = ({ value }: Call): boolean => typeof value !== 'number';
const elementsOf = ({ value }: Call): readonly number[] => [value].flat();

const columnsFor = (type: CollectionType, calls: readonly Call[]) =>
  columnsOf(
    calls.flatMap((call, i): readonly Operation[] => {
      const { process, key, value, outcome = 'ok' } = call;
      const common = { process, f: isRead(call) ? 'read' : type === 'set' ? 'add' : 'append', key, time: i * 1e6 };
      return [
        { ...common, index: 2 * i, type: 'invoke', value: isRead(call) ? null : value },
        { ...common, index: 2 * i + 1, type: outcome, value },
      ];
    }),
  );

const size = 8;
const dice = fc.nat(19);
const step = fc.record({
  process: fc.nat(2),
  key: fc.constantFrom('x', 'x', 'y'),
  reads: fc.boolean(),
  luck: dice,
  picks: fc.array(dice, { minLength: size, maxLength: size }),
});

/** Reads have most earlier elements and a few later ones, mostly in order. */
const histories = fc.noBias(fc.array(step, { minLength: 5, maxLength: size })).map((steps) =>
  steps.map(({ process, key, reads, luck, picks }, i): Call => {
    if (!reads) return { process, key, value: i, outcome: luck === 0 ? 'fail' : luck < 3 ? 'info' : 'ok' };
    const seen = steps.flatMap((other, j) =>
      !other.reads && other.key === key && (picks[j] ?? 0) < (j < i ? 14 : 2) ? j : [],
    );
    if (luck < 6) seen.sort((a, b) => (picks[a] ?? 0) - (picks[b] ?? 0));
    return { process, key, value: luck === 19 ? [...seen, ...seen.slice(0, 1)] : seen };
  }),
);

/** The models by their definitions, over all pairs and all orders of the operations. */
function bruteForce(type: CollectionType, given: readonly Call[]) {
  const reads = given.filter(isRead);
  const has = (read: Call, of: Call): boolean =>
    read.key === of.key && elementsOf(of).every((one) => elementsOf(read).includes(one));
  const calls = given.filter((call) =>
    call.outcome === 'info' ? reads.some((read) => has(read, call)) : call.outcome !== 'fail',
  );
  const updates = calls.filter((call) => !isRead(call));
  const inSession = (a: Call, b: Call): boolean =>
    a.process === b.process && a.outcome !== 'info' && calls.indexOf(a) < calls.indexOf(b);
  const all = (some: readonly Call[], others: readonly Call[], holds: (a: Call, b: Call) => boolean): boolean =>
    some.every((a) => others.every((b) => !inSession(a, b) || holds(a, b)));
  const sees = (a: Call, read: Call): boolean => a.key !== read.key || has(read, a);
  const follows = (a: Call, b: Call): boolean =>
    reads.every((read) => {
      const list = elementsOf(read);
      if (type === 'list' && has(read, b))
        return sees(a, { ...read, value: list.slice(0, list.indexOf(Number(b.value))) });
      return sees(a, read) || !reads.some((other) => (other === read || inSession(other, read)) && has(other, b));
    });

  const past = new Map(
    calls.map((b) => [b, new Set(calls.filter((a) => inSession(a, b) || (!isRead(a) && isRead(b) && has(b, a))))]),
  );
  for (const known of past.values()) for (const a of known) for (const earlier of past.get(a) ?? []) known.add(earlier);
  const pastOf = (call: Call): readonly Call[] => [...(past.get(call) ?? [])];
  const text = (list: readonly number[]): string => (type === 'set' ? list.toSorted((a, b) => a - b) : list).join();
  const returns = (read: Call, order: readonly Call[]): boolean =>
    text(elementsOf(read)) === text(order.filter((one) => !isRead(one) && one.key === read.key).flatMap(elementsOf));
  /** Whether the rest can follow in some causal order in which each read fits. */
  const hasOrder = (fits: (read: Call, order: readonly Call[]) => boolean, order: readonly Call[] = []): boolean =>
    order.length === calls.length ||
    calls.some(
      (next) =>
        !order.includes(next) &&
        pastOf(next).every((one) => order.includes(one)) &&
        (!isRead(next) || fits(next, order)) &&
        hasOrder(fits, [...order, next]),
    );
  const returnsPast = (read: Call, order: readonly Call[]): boolean =>
    returns(
      read,
      order.filter((one) => pastOf(read).includes(one)),
    );
  return [
    ['RYW', all(updates, reads, sees)],
    ['MR', all(reads, reads, sees)],
    ['MW', all(updates, updates, follows)],
    ['WFR', all(reads, updates, follows)],
    ['CC', reads.every((one) => hasOrder((read, order) => read !== one || returnsPast(read, order)))],
    ['CCv', hasOrder(returnsPast)],
    ['sequential', hasOrder(returns)],
  ] as const;
}

describe.each(['set', 'list'] as const)('the models of a %s', (type) => {
  it(
    'agree with brute force, and each step of an explanation begins where the last one ended',
    { tags: ['long'] },
    async () => {
      const seen = new Set<string>();
      const property = fc.property(histories, (calls) => {
        const check = collectionChecks(columnsFor(type, calls), type, Infinity);
        const expected = bruteForce(type, calls);
        expect(expected.map(([model]) => [model, check(model).valid])).toEqual(expected);
        for (const { pattern, steps } of expected.flatMap(([model]) => check(model).explanations ?? [])) {
          seen.add(pattern);
          expect(steps.slice(1).every(({ arrow }, i) => arrow.from === steps[i]?.arrow.to)).toBe(true);
        }
      });
      await fc.assert(property, { seed: 1, numRuns: Math.max(1500, rounds(10_000)) });
      // Each pattern has occurred. Only lists have CyclicCF.
      expect(seen.size).toBe(type === 'set' ? 8 : 9);
    },
  );

  it('find a dependency through three sessions, which breaks no session guarantee', () => {
    const columns = columnsFor(type, [
      { process: 0, key: 'x', value: 1 },
      { process: 0, key: 'y', value: 2 },
      { process: 1, key: 'y', value: [2] },
      { process: 1, key: 'z', value: 3 },
      { process: 2, key: 'z', value: [3] },
      { process: 2, key: 'x', value: [] },
    ]);
    const [causal, ...others] = checkSpectrum(columns, { only: ['CC', 'RYW', 'MR', 'MW', 'WFR'] }).models;
    expect(causal).toMatchObject({ valid: false, explanations: [{ core: [0, 2, 4, 6, 8, 10] }] });
    expect(causal?.reason).toContain('lacks 1, although it has seen 3 of process 1, which depends on 1');
    expect(others.map(({ valid }) => valid)).toEqual([true, true, true, true]);
  });

  it('allow only empty reads if nothing was added, as in a shrunk run', () => {
    const verdicts = (value: readonly number[]) =>
      checkSpectrum(columnsFor(type, [{ process: 0, key: 'x', value }]), { only: ['linearizable', 'CC'] }).models.map(
        ({ valid }) => valid,
      );
    expect([verdicts([]), verdicts([1])]).toEqual([
      [true, true],
      [false, false],
    ]);
    expect(
      checkSpectrum(columnsFor(type, [{ process: 0, key: 'x', value: [] }]), { only: ['CC'] }).models[0]?.valid,
    ).toBe(true);
  });

  it('are undecided where an element was added twice, or memory is short', () => {
    const add = { process: 0, key: 'x', value: 1 };
    expect(collectionChecks(columnsFor(type, [add, add]), type, Infinity)('MR').valid).toBe('unknown');
    expect(collectionChecks(columnsFor(type, [add]), type, 0)('CC').valid).toBe('unknown');
  });
});
