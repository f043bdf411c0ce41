/** Compares the optimised checkers with brute-force versions of their definitions, on small random histories. */

import { expect, it } from 'vitest';
import { dataChecker, type DataKindName } from '../../../src/workloads/index.ts';
import { random, type Random } from '../../../src/core/random.ts';
import type { History, Json } from '../../../src/history/operation.ts';
import { pairs, type Pair } from '../../../src/history/pairs.ts';
import { randomHistory, type Effect } from '../random-history.ts';
import { rounds } from '../rounds.ts';
import { expectCoarseClockIsSafe } from '../coarse-clock.ts';

type Draw = (draw: Random) => { f: string; input: Json };

interface Definition {
  readonly options?: Readonly<Record<string, Json>>;
  readonly call: Draw;
  readonly effect: Effect;
  readonly lie: (draw: Random, output: Json) => Json;
  /** Whether the history is right: slow, and plain. */
  readonly holds: (operations: readonly Pair[]) => boolean;
}

const list = (value: Json | undefined): readonly Json[] => (Array.isArray(value) ? (value as readonly Json[]) : []);
const isOk = ({ completion }: Pair): boolean => completion?.type === 'ok';
const isPossible = ({ completion }: Pair): boolean => completion?.type !== 'fail';
const end = ({ completion }: Pair): number => completion?.index ?? Infinity;
const ack = (pair: Pair): number => (isOk(pair) ? end(pair) : Infinity);
const start = ({ invocation }: Pair): number => invocation.index;
const input = ({ invocation }: Pair): Json => invocation.value;
const output = ({ completion }: Pair): Json => completion?.value ?? null;
const named = (operations: readonly Pair[], f: string): readonly Pair[] =>
  operations.filter(({ invocation }) => invocation.f === f);
const okReads = (operations: readonly Pair[]): readonly Pair[] => named(operations, 'read').filter(isOk);

const without = (draw: Random, value: Json): Json => {
  const items = list(value);
  return items.toSpliced(draw.int(items.length + 1), 1);
};

/** The last ok read of each process that began after everything in `updates` was over; or the last read of all. */
function finals(operations: readonly Pair[], updates: readonly Pair[]): readonly Pair[] {
  const late = okReads(operations).filter((read) =>
    updates.every(({ invocation, completion }) => (completion ?? invocation).index < start(read)),
  );
  const last = late.filter((read) =>
    late.every((other) => other.invocation.process !== read.invocation.process || start(other) <= start(read)),
  );
  return last.length > 0 ? last : okReads(operations).slice(-1);
}

const sums = (amounts: readonly number[]): readonly number[] =>
  amounts.reduce<readonly number[]>((all, amount) => [...all, ...all.map((sum) => sum + amount)], [0]);

const counting: Omit<Definition, 'holds'> = {
  call: (draw) => (draw.int(2) === 0 ? { f: 'read', input: null } : { f: 'add', input: draw.int(7) - 2 }),
  effect: (state, f, amount) =>
    f === 'read'
      ? { state, output: state ?? 0, failed: false }
      : { state: Number(state ?? 0) + Number(amount), output: amount, failed: false },
  lie: (draw, value) => Number(value) + draw.int(5) - 2,
};

/** Every permutation of `items` that `allows` each next one after those before. */
function hasOrder<T>(
  items: readonly T[],
  allows: (next: T, before: readonly T[]) => boolean,
  before: readonly T[] = [],
): boolean {
  if (items.length === 0) return true;
  return items.some((item, i) => allows(item, before) && hasOrder(items.toSpliced(i, 1), allows, [...before, item]));
}

/** Two keys in one state `[a, b]`. */
const both = (state: Json): readonly Json[] => (state === null ? [null, null] : list(state));

const definitions: Partial<Record<DataKindName, Definition>> = {
  'set-full': {
    options: { linearizable: true },
    call: (draw) => (draw.int(2) === 0 ? { f: 'read', input: null } : { f: 'add', input: draw.int(4) }),
    effect: (state, f, element) => {
      const elements = list(state);
      if (f === 'read') return { state, output: elements, failed: false };
      return { state: elements.includes(element) ? elements : [...elements, element], output: element, failed: false };
    },
    lie: without,
    holds(operations) {
      const adds = named(operations, 'add');
      const reads = okReads(operations);
      const possible = adds.filter(isPossible);
      const known = (element: Json): number =>
        Math.min(
          ...possible.filter((add) => input(add) === element).map(ack),
          ...reads.filter((read) => list(output(read)).includes(element)).map(end),
        );
      const isThere = (read: Pair, element: Json): boolean => list(output(read)).includes(element);
      const elements = [...new Set(possible.map(input))];
      const isLost = finals(operations, adds).some((read) =>
        elements.some((element) => known(element) < start(read) && !isThere(read, element)),
      );
      const last = reads.at(-1);
      const isStale = reads.some((read) =>
        elements.some(
          (element) =>
            last !== undefined && isThere(last, element) && known(element) < start(read) && !isThere(read, element),
        ),
      );
      const isFromNowhere = reads.some((read) =>
        list(output(read)).some((element) => !possible.some((add) => input(add) === element && start(add) < end(read))),
      );
      return !isLost && !isStale && !isFromNowhere;
    },
  },
  queue: {
    call: (draw) => (draw.int(2) === 0 ? { f: 'read', input: null } : { f: 'enqueue', input: draw.int(3) }),
    // A dequeue is called `read` here, since only the answers of reads are made up.
    effect: (state, f, element) => {
      const elements = list(state);
      if (f !== 'read') return { state: [...elements, element], output: element, failed: false };
      return { state: elements.slice(1), output: elements[0] ?? null, failed: false };
    },
    lie: (draw) => draw.int(3),
    holds(operations) {
      const enqueues = named(operations, 'enqueue').filter(isPossible);
      const match = (dequeues: readonly Pair[], left: readonly Pair[]): boolean => {
        const [dequeue, ...others] = dequeues;
        if (dequeue === undefined) return true;
        return left.some(
          (enqueue, i) =>
            input(enqueue) === output(dequeue) && start(enqueue) < end(dequeue) && match(others, left.toSpliced(i, 1)),
        );
      };
      return match(
        named(operations, 'dequeue').filter((dequeue) => isOk(dequeue) && output(dequeue) !== null),
        enqueues,
      );
    },
  },
  counter: {
    ...counting,
    holds(operations) {
      const adds = named(operations, 'add').filter(isPossible);
      return okReads(operations).every((read) => {
        const sure = adds.filter((add) => ack(add) < start(read)).reduce((sum, add) => sum + Number(input(add)), 0);
        const open = adds.filter((add) => !(ack(add) < start(read)) && start(add) < end(read));
        const possible = sums(open.map((add) => Number(input(add)))).map((sum) => sum + sure);
        return possible.includes(Number(output(read)));
      });
    },
  },
  'pn-counter': {
    ...counting,
    holds(operations) {
      const adds = named(operations, 'add').filter((add) => isPossible(add) && input(add) !== 0);
      const reads = finals(operations, adds);
      const isSure = (add: Pair): boolean => reads.every((read) => ack(add) < start(read));
      const sure = adds.filter(isSure).reduce((sum, add) => sum + Number(input(add)), 0);
      const possible = sums(adds.filter((add) => !isSure(add)).map((add) => Number(input(add))));
      return reads.every((read) => possible.includes(Number(output(read)) - sure));
    },
  },
  'long-fork': {
    call: (draw) =>
      draw.int(3) > 0 ? { f: 'read', input: null } : { f: 'write', input: [['w', draw.pick(['a', 'b', 'c']), 1]] },
    effect: (state, f, value) => {
      const written = list(state);
      const key = list(list(value)[0])[1] ?? null;
      if (f === 'write') return { state: [...written, key], output: value, failed: false };
      return { state, output: ['a', 'b', 'c'].map((of) => ['r', of, written.includes(of) ? 1 : null]), failed: false };
    },
    lie: (draw) => ['a', 'b', 'c'].map((of) => ['r', of, draw.pick([1, null])]),
    holds(operations) {
      const seen = okReads(operations).map((read) => list(output(read)).map((access) => list(access)[2] !== null));
      const isBelow = (a: readonly boolean[], b: readonly boolean[]): boolean =>
        a.every((value, i) => !value || b[i] === true);
      return seen.every((a) => seen.every((b) => isBelow(a, b) || isBelow(b, a)));
    },
  },
  'causal-reverse': {
    call: (draw) => (draw.int(2) === 0 ? { f: 'read', input: null } : { f: 'write', input: draw.int(30) }),
    effect: (state, f, value) =>
      f === 'read'
        ? { state, output: list(state), failed: false }
        : { state: [...list(state), value], output: value, failed: false },
    lie: (draw, value) => list(value).slice(1 + draw.int(Math.max(1, list(value).length - 1))),
    holds(operations) {
      const writes = named(operations, 'write').filter(isPossible);
      return okReads(operations).every((read) =>
        writes.every((seen) =>
          writes.every((earlier) => {
            const isSeen = (write: Pair): boolean => list(output(read)).includes(input(write));
            // A value that was written twice may come from either write.
            const sources = writes.filter((write) => input(write) === input(seen));
            return !isSeen(seen) || isSeen(earlier) || !sources.every((write) => ack(earlier) < start(write));
          }),
        ),
      );
    },
  },
  monotonic: {
    call: (draw) => (draw.int(2) === 0 ? { f: 'read', input: null } : { f: 'inc', input: draw.int(2) }),
    effect: (state, f, key) => {
      const [a, b] = both(state).map(Number);
      if (f === 'read') return { state, output: { a: a ?? 0, b: b ?? 0 }, failed: false };
      const next = key === 0 ? [(a ?? 0) + 1, b ?? 0] : [a ?? 0, (b ?? 0) + 1];
      return { state: next, output: key === 0 ? { a: next[0] ?? 0 } : { b: next[1] ?? 0 }, failed: false };
    },
    lie: (draw) => ({ a: draw.int(3), b: draw.int(3) }),
    holds(operations) {
      const value = (pair: Pair, key: string): number | undefined =>
        (output(pair) as Readonly<Record<string, number>>)[key];
      const mayFollow = (next: Pair, before: readonly Pair[]): boolean =>
        before.every(
          (earlier) =>
            end(next) > start(earlier) &&
            ['a', 'b'].every((key) => !((value(earlier, key) ?? -Infinity) > (value(next, key) ?? Infinity))),
        );
      return hasOrder(operations.filter(isOk), mayFollow);
    },
  },
};

/** The dequeues of the queue under their own name. */
const renamed = (history: History, name: DataKindName): History =>
  name !== 'queue' ? history : history.map((each) => (each.f === 'read' ? { ...each, f: 'dequeue' } : each));

it.each(Object.entries(definitions) as [DataKindName, Definition][])(
  '%s agrees with its definition',
  (name, { options = {}, call, effect, lie, holds }) => {
    const checker = dataChecker(name, options);
    const verdicts = { true: 0, false: 0 };
    for (let seed = 1; seed <= rounds(4500); seed++) {
      const draw = random(seed, name);
      const shape = { operations: 2 + draw.int(7), processes: 1 + draw.int(4), values: 3, unknown: 0.15, lies: 0.3 };
      const drawn = randomHistory(
        draw,
        shape,
        () => call(draw),
        effect,
        (_f, value) => lie(draw, value),
      );
      const history = renamed(drawn, name);
      if (seed % 10 === 0) expectCoarseClockIsSafe(checker, history, seed);
      const { valid, reason } = checker.check(history);
      if (valid === 'unknown') continue;
      const expected = holds(pairs(history));
      expect([seed, valid, reason]).toEqual([seed, expected, expected ? undefined : expect.any(String)]);
      verdicts[`${expected}`]++;
    }
    // Both verdicts are well represented.
    expect(Math.min(verdicts.true, verdicts.false)).toBeGreaterThan(rounds(3000) / 25);
  },
);
