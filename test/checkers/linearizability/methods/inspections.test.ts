/** The methods for queues and stacks with `peek`, `size` and `is-empty`, against a search of all orders. */

import { describe, expect, it } from 'vitest';
import { decision, generalSearch, methods } from '../../../../checkers/linearizability/decision.ts';
import { splitIntoParts, subPart, type Part } from '../../../../checkers/linearizability/part.ts';
import { prepareCheck } from '../../../../checkers/linearizability/prepare.ts';
import { replayWitness } from '../../../../checkers/linearizability/replay-witness.ts';
import { decideInTurns } from '../../../../checkers/linearizability/turns.ts';
import { models } from '../../../../checkers/models/index.ts';
import { withInit, type Model } from '../../../../checkers/models/model.ts';
import { random, type Random } from '../../../../src/core/random.ts';
import { columnsOf } from '../../../../src/history/columns-builder.ts';
import { rounds } from '../../rounds.ts';
import { searchSeeds } from '../../../seeds.ts';

type Name = 'fifo-queue' | 'unordered-queue' | 'stack' | 'priority-queue';
type Element = readonly [priority: number, id: number];
type State = readonly Element[];
type Result = Element | number | boolean | null;

interface Call {
  readonly f: string;
  readonly input: Element | null;
  readonly output: Result;
  readonly start: number;
  /** Infinite for an unknown outcome. */
  readonly end: number;
}

/** The possible results of a call, each with the next state. */
function steps(name: Name, state: State, f: string, input: Element | null): readonly (readonly [Result, State])[] {
  if (input !== null) return [[null, [...state, input]]];
  if (f === 'size' || f === 'is-empty') return [[f === 'size' ? state.length : state.length === 0, state]];
  if (state.length === 0) return [[null, state]];
  const least = Math.min(...state.map(([priority]) => priority));
  return state
    .filter(
      ([priority], i) =>
        ({
          'fifo-queue': i === 0,
          'unordered-queue': true,
          stack: i === state.length - 1,
          'priority-queue': priority === least,
        })[name],
    )
    .map((next) => [next, f === 'peek' ? state : state.filter((element) => element !== next)]);
}

function hasOrder(name: Name, calls: readonly Call[], init: State): boolean {
  const visited = new Set<string>();
  const search = (left: readonly Call[], state: State): boolean => {
    const due = Math.min(...left.map(({ end }) => end));
    if (due === Infinity) return true;
    const key = `${left.map((call) => calls.indexOf(call)).join()} ${state.join()}`;
    if (visited.has(key)) return false;
    visited.add(key);
    return left.some(
      ({ f, input, output, start, end }, i) =>
        start < due &&
        steps(name, state, f, input).some(
          ([result, next]) => (end === Infinity || result === output) && search(left.toSpliced(i, 1), next),
        ),
    );
  };
  return search(calls, init);
}

interface Shape {
  readonly names: readonly string[];
  readonly init: State;
  /** About how many calls overlap. */
  readonly width: number;
  /** The probabilities that a call has an unknown outcome, and that it is moved in time. */
  readonly unknown: number;
  readonly moved: number;
}

function drawCalls(name: Name, rng: Random, { names, init, width, unknown, moved }: Shape): readonly Call[] {
  let state = init;
  return names.map((f, i) => {
    const input = f === 'add' ? ([rng.int(names.length), i] as const) : null;
    const [output, next] = rng.pick(steps(name, state, f, input));
    const isUnknown = rng.next() < unknown;
    if (!isUnknown || rng.next() < 0.7) state = next;
    const time = rng.next() < moved ? i + rng.int(11) - 5 : i;
    const end = isUnknown ? Infinity : time + 1.5 * width * rng.next() ** 2;
    return { f, input, output, start: time - 1.5 * width * rng.next() ** 2, end };
  });
}

function partOf(name: Name, calls: readonly Call[], init: State) {
  const events = calls.flatMap(({ f, input, output, start, end }, process) => [
    { type: 'invoke' as const, process, f, value: input, time: start },
    ...(end === Infinity ? [] : [{ type: 'ok' as const, process, f, value: output, time: end }]),
  ]);
  const history = events.sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
  const { model, columns } = prepareCheck(withInit(models[name] as Model<unknown>, init), columnsOf(history));
  const split = splitIntoParts(model, columns);
  if (split.kind === 'objection') throw new Error(split.objection);
  return { model, parts: split.parts, part: split.parts.at(0) as Part };
}

/** The verdict of the method alone, after its witness or its core is confirmed. Null if it gives none. */
function decide(name: Name, calls: readonly Call[], init: State = []): boolean | null {
  const { model, part } = partOf(name, calls, init);
  const running = decision(model, part);
  const found = running.advance(() => !running.hasAttempts());
  const answer = found.kind === 'stopped' || found.method === generalSearch ? null : found;
  if (answer?.kind === 'valid') expect(replayWitness(model, part, answer.witness())).toBeNull();
  else if (answer?.core) expect(decision(model, subPart(part, answer.core)).quick()?.kind).toBe('invalid');
  return answer === null ? null : answer.kind === 'valid';
}

const peeks = ['add', 'pop', 'peek'];
const sizes = ['add', 'add', 'pop', 'pop', 'peek', 'size', 'is-empty'];

describe.each(['fifo-queue', 'unordered-queue', 'stack', 'priority-queue'] as const)('the method for a %s', (name) => {
  it.each([
    ['peeks', peeks, 0, 1],
    ['peeks and unknown outcomes', peeks, 0.25, 0.97],
    ['sizes', sizes, 0, 0.99],
    ['sizes and unknown outcomes', sizes, 0.25, 0.85],
  ])('agrees with brute force on %s', (_what, choices, unknown, decidedShare) => {
    const verdicts = Array.from({ length: rounds(1200) }, (_, seed) => {
      const rng = random(seed, name);
      const init = Array.from({ length: rng.pick([0, 0, 1, 2]) }, (_none, i): Element => [rng.int(8), -1 - i]);
      const names = ['add', ...Array.from({ length: 3 + rng.int(10) }, () => rng.pick(choices))];
      const calls = drawCalls(name, rng, { names, init, width: 1 + rng.int(4), unknown, moved: 0.25 });
      const verdict = decide(name, calls, init);
      if (verdict !== null) expect(verdict, `seed ${seed}`).toBe(hasOrder(name, calls, init));
      return verdict;
    });
    expect(verdicts).toEqual(expect.arrayContaining([true, false]));
    expect(verdicts.filter((verdict) => verdict !== null).length / verdicts.length).toBeGreaterThanOrEqual(
      decidedShare,
    );
  });
});

describe.each(['fifo-queue', 'stack', 'priority-queue'] as const)('the method for a %s', (name) => {
  it(
    'can be stopped between the cases for sizes, and continues in the next time slice',
    { tags: ['long'] },
    async () => {
      const drawn = (seed: number) => {
        const rng = random(seed, name);
        const names = Array.from({ length: 2000 }, (_, i) => (i % 500 === 499 ? 'size' : rng.pick(peeks)));
        const calls = drawCalls(name, rng, { names, init: [], width: 10, unknown: 0, moved: 0 });
        const { model, parts } = partOf(name, calls, []);
        return (deadline: number) => {
          let ms = 0;
          return decideInTurns(model, parts, { deadline, bytesMax: Infinity, now: () => (ms += 10) })[0];
        };
      };
      // Only sizes with many cases take longer than a time slice.
      const within = await searchSeeds({ count: 20 }, drawn, (decided) => decided(70)?.kind === 'unknown');
      expect(within(70)).toEqual({ kind: 'unknown', why: 'time', explained: 0 });
      expect(within(10_000)).toEqual({ kind: 'valid', method: methods[name][0]?.name });
    },
  );

  it.each([
    ['many peeks', 0, false],
    ['many peeks and some timeouts', 0.01, false],
    ['many peeks and a few sizes', 0, true],
  ])('decides 2,000 calls of ten clients with %s', { tags: ['long'] }, (_what, unknown, hasSizes) => {
    const rng = random(1, name);
    const names = Array.from({ length: 2000 }, (_, i) => (hasSizes && i % 500 === 499 ? 'size' : rng.pick(peeks)));
    const calls = drawCalls(name, rng, { names, init: [], width: 10, unknown, moved: 0 });
    expect(decide(name, calls)).toBe(true);
    const [first, second] = [
      [-2, -2],
      [-1, -1],
    ] as const;
    const wrongPeek = [
      { f: 'add', input: first, output: null, start: 3000, end: 3001 },
      { f: 'add', input: second, output: null, start: 3000.5, end: 3002 },
      ...[first, second, first].map((output, i) => ({
        f: 'peek',
        input: null,
        output,
        start: 3003 + i,
        end: 3003.5 + i,
      })),
    ];
    expect(decide(name, [...calls, ...wrongPeek])).toBe(false);
    expect(decide(name, [...calls, { f: 'size', input: null, output: 500, start: 900, end: 901 }])).toBe(false);
  });
});
