/** `peek`, `size` and `is-empty`, and a `put` that returns the previous value, against a search of all orders. */

import { expect, test } from 'vitest';
import { checkLinearizable } from '../../../checkers/linearizability/linearizable.ts';
import { models } from '../../../checkers/models/index.ts';
import { random, type Random } from '../../../src/core/random.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { Operation } from '../../../src/history/operation.ts';
import { rounds } from '../rounds.ts';

type Value = number | boolean | null;
type State = readonly number[];
/** The possible results of a call, each with the next state. */
type Plain = (state: State, f: string, input: number) => readonly (readonly [Value, State])[];

const container =
  (next: (state: State) => readonly number[]): Plain =>
  (state, f, input) => {
    if (f === 'add') return [[null, [...state, input]]];
    if (f === 'size' || f === 'is-empty') return [[f === 'size' ? state.length : state.length === 0, state]];
    if (state.length === 0) return [[null, state]];
    return next(state).map((at) => [state[at] as number, f === 'peek' ? state : state.toSpliced(at, 1)]);
  };

const inspections = ['add', 'add', 'pop', 'peek', 'size', 'is-empty'];
const kinds: Readonly<Record<string, readonly [readonly string[], Plain]>> = {
  'fifo-queue': [inspections, container(() => [0])],
  stack: [inspections, container((state) => [state.length - 1])],
  'priority-queue': [inspections, container((state) => [state.indexOf(Math.min(...state))])],
  'unordered-queue': [inspections, container((state) => [...state.keys()])],
  set: [
    ['add', 'remove', 'size', 'is-empty'],
    (state, f, input) => {
      const others = state.filter((element) => element !== input);
      if (f === 'add' || f === 'remove') return [[null, f === 'add' ? [...others, input] : others]];
      return [[f === 'size' ? state.length : state.length === 0, state]];
    },
  ],
  kv: [['put', 'put', 'get'], (state, f, input) => [[state[0] ?? null, f === 'put' ? [input] : state]]],
};

interface Call {
  readonly f: string;
  readonly input: number;
  readonly output: Value;
  readonly start: number;
  /** Infinite for an unknown outcome. */
  readonly end: number;
}

/** A sequential run with overlapping intervals, in which a few results come from an earlier state. */
function drawCalls([names, plain]: readonly [readonly string[], Plain], rng: Random): readonly Call[] {
  const states: State[] = [[]];
  return Array.from({ length: 2 + rng.int(5) }, (_, i) => {
    const f = rng.pick(names);
    // A previous value that equals the argument could be an echo, so those of puts are unique.
    const input = f === 'put' ? i + 1 : 1 + rng.int(3);
    const [output, next] = rng.pick(plain(rng.next() < 0.25 ? rng.pick(states) : (states.at(-1) as State), f, input));
    states.push(next);
    const end = rng.next() < 0.15 ? Infinity : 10 * i + rng.int(25) + 0.5;
    return { f, input, output, start: 10 * i - rng.int(25), end };
  });
}

const hasOrder = (left: readonly Call[], state: State, plain: Plain): boolean =>
  left.every(({ end }) => end === Infinity) ||
  left.some((call, i) => {
    if (left.some(({ end }) => end < call.start)) return false;
    const fitting = plain(state, call.f, call.input).filter(
      ([output]) => call.end === Infinity || output === call.output,
    );
    return fitting.some(([, next]) => hasOrder(left.toSpliced(i, 1), next, plain));
  });

function historyOf(calls: readonly Call[]): readonly Operation[] {
  const events = calls.flatMap(({ f, input, output, start, end }, process) => [
    { type: 'invoke' as const, process, f, value: ['add', 'remove', 'put'].includes(f) ? input : null, time: start },
    ...(end === Infinity ? [] : [{ type: 'ok' as const, process, f, value: output, time: end }]),
  ]);
  return events.toSorted((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
}

test.each(Object.entries(kinds))('%s agrees with brute force', (name, kind) => {
  const counts = { true: 0, false: 0 };
  for (let seed = 0; seed < rounds(2000); seed++) {
    const calls = drawCalls(kind, random(seed, name));
    const puts = calls.filter(({ f, end }) => f === 'put' && end !== Infinity);
    // Without both, nothing shows that the results of puts are previous values.
    if (name === 'kv' && !(puts.some(({ output }) => output === null) && puts.some(({ output }) => output !== null)))
      continue;
    const columns = { ...columnsOf(historyOf(calls)), isFromElsewhere: true };
    const expected = hasOrder(calls, [], kind[1]);
    expect(checkLinearizable(columns, models[name as 'kv'], { evidence: seed % 20 === 0 }).valid, `seed ${seed}`).toBe(
      expected,
    );
    counts[`${expected}`]++;
  }
  expect(Math.min(counts.true, counts.false)).toBeGreaterThan(0);
});

test('results of puts that are no values of the key, such as revisions, give no verdict', () => {
  const calls = [41, 42].map((output, i) => ({ f: 'put', input: i, output, start: 2 * i, end: 2 * i + 1 }));
  const { valid, reason } = checkLinearizable({ ...columnsOf(historyOf(calls)), isFromElsewhere: true }, models.kv);
  expect([valid, reason]).toEqual(['unknown', expect.stringContaining('get-and-put')]);
});
