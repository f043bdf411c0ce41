/** Compares a checker with an exhaustive oracle on small random histories, in both directions. */

import { expect, it } from 'vitest';
import type { Checker } from '../../../checkers/verdict.ts';
import { random, type Random } from '../../../src/core/random.ts';
import type { History, Json, Operation } from '../../../src/history/operation.ts';
import { rounds } from '../../checkers/rounds.ts';
import { dataKinds } from '../../../src/workloads/index.ts';
import { expectCoarseClockIsSafe } from '../../checkers/coarse-clock.ts';

export interface Call {
  readonly process: number;
  readonly node: string;
  readonly f: string;
  readonly input: Json;
  /** `info` while it is in flight. */
  type: 'ok' | 'fail' | 'info';
  output: Json;
  /** Indices in the history. A call of unknown outcome may take effect after its `end`. */
  readonly start: number;
  end: number;
}

export type Calls = readonly Call[];

export interface Oracle {
  readonly checker: Checker;
  /** The next operation of a process, and its input. */
  call(draw: Random, earlier: Calls, process: number): readonly [string, Json];
  /** Any result of the right shape, right or wrong. */
  result(draw: Random, call: Call, all: Calls): Json;
  /** The error of every `fail`. */
  readonly error?: string;
  /** `x` by default; null for none. */
  key?(call: Call): string | null;
  /** The time from one index to the next; 1 by default. */
  readonly stepMs?: number;
  /** Operations of the nemesis, the same in every history. The indices of calls don't count them. */
  readonly nemesis?: readonly (readonly [atMs: number, f: string, value: Json])[];
  /** The guarantee. */
  holds(calls: Calls): boolean;
  /** The violations that the checker may miss, as the manual states them. Each has to occur. */
  readonly limits?: Readonly<Record<string, (calls: Calls) => boolean>>;
}

export const named = (calls: Calls, f: string): Calls => calls.filter((call) => call.f === f);
export const succeeded = (calls: Calls, f: string): Calls => named(calls, f).filter(({ type }) => type === 'ok');
export const precedes = (a: Call, b: Call): boolean => a.type !== 'info' && a.end < b.start;
export const mayHaveReached = (a: Call, b: Call): boolean => a.type !== 'fail' && a.start < b.end;

export const subsets = <T>(items: readonly T[]): readonly (readonly T[])[] =>
  items.reduce<readonly (readonly T[])[]>((all, item) => [...all, ...all.map((some) => [...some, item])], [[]]);

/** Some inputs of the calls of `f`, and now and then one that no call has. */
export const someInputs = (draw: Random, calls: Calls, f: string): readonly Json[] => [
  ...named(calls, f).flatMap(({ input }) => (draw.int(3) > 0 ? [input] : [])),
  ...(draw.int(10) === 0 ? [draw.int(8)] : []),
];

/**
 * Tries every order that respects real time, with and without each call of unknown outcome. `step` returns the states
 * that a call may leave: none if its result is impossible.
 */
export function hasOrder<State>(
  calls: Calls,
  state: State,
  step: (state: State, call: Call) => readonly State[],
): boolean {
  if (calls.every(({ type }) => type === 'info')) return true;
  return calls.some(
    (call, i) =>
      !calls.some((other) => precedes(other, call)) &&
      step(state, call).some((next) => hasOrder(calls.toSpliced(i, 1), next, step)),
  );
}

export const withoutFailed = (calls: Calls): Calls => calls.filter(({ type }) => type !== 'fail');

export const isPrefix = (a: readonly Json[], b: readonly Json[]): boolean => a.every((one, i) => one === b[i]);

const attemptsMax = 8;
const historiesMax = 2400;

/** Most results are drawn again until the oracle accepts them, so a history is valid or has few violations. */
function drawHistory(draw: Random, oracle: Oracle): { readonly calls: Calls; readonly history: History } {
  const [size, threads] = [3 + draw.int(6), 1 + draw.int(4)];
  const processes = Array.from({ length: threads }, (_, thread) => thread);
  const calls: Call[] = [];
  const history: Operation[] = [];
  const record = (call: Call, type: Operation['type'], value: Json): void => {
    const { process, node, f } = call;
    const key = oracle.key === undefined ? 'x' : oracle.key(call);
    const index = history.length;
    const error = type === 'fail' && { error: oracle.error ?? 'refused' };
    const time = index * (oracle.stepMs ?? 1) * 1e6;
    history.push({ index, time, process, node, type, f, ...(key !== null && { key }), value, ...error });
  };
  while (history.length < 2 * size) {
    const thread = draw.int(threads);
    const process = processes[thread] ?? 0;
    const open = calls.find((call) => call.process === process && call.end === Infinity);
    if (open !== undefined) {
      open.end = history.length;
      for (let left = draw.int(4) === 0 ? 1 : attemptsMax; left > 0; left--) {
        open.type = (['fail', 'info'] as const)[draw.int(12)] ?? 'ok';
        open.output = open.type === 'ok' ? oracle.result(draw, open, calls) : open.input;
        if (oracle.holds(calls)) break;
      }
      record(open, open.type, open.output);
      if (open.type === 'info') processes[thread] = process + threads;
    } else if (calls.length < size) {
      const [f, input] = oracle.call(draw, calls, process);
      const node = `n${1 + (thread % 2)}`;
      const call: Call = { process, node, f, input, type: 'info', output: null, start: history.length, end: Infinity };
      calls.push(call);
      record(call, 'invoke', input);
    }
  }
  for (const [atMs, f, value] of oracle.nemesis ?? [])
    history.push({ index: 0, time: atMs * 1e6, process: 'nemesis', type: 'info', f, value });
  return { calls, history: history.sort((a, b) => a.time - b.time).map((one, index) => ({ ...one, index })) };
}

const describeCall = ({ start, end, process, node, f, input, type, output }: Call): string =>
  `${start}..${end} p${process} ${node} ${f} ${JSON.stringify(input)} ${type} ${JSON.stringify(output)}`;

export function agreesWithOracle(name: string, oracle: Oracle): void {
  it(`${name} raises no false alarm, and misses only what its limits say`, () => {
    const limits = Object.entries(oracle.limits ?? {});
    const seen = new Set<string>();
    const wrong: string[] = [];
    const counts = { passed: 0, failed: 0 };
    const histories = rounds(historiesMax);
    // A short run goes on until it has seen each limit, since some are rare.
    for (let seed = 1; seed <= histories || (seen.size < limits.length && seed <= historiesMax); seed++) {
      const { calls, history } = drawHistory(random(seed, name), oracle);
      const { valid, reason = 'passed', checks = [] } = oracle.checker.check(history);
      const isPass = valid === true && checks.every(({ status }) => status === 'passed');
      if (!isPass && valid !== false) continue;
      counts[isPass ? 'passed' : 'failed']++;
      if (isPass === oracle.holds(calls)) continue;
      const limit = isPass ? limits.find(([, applies]) => applies(calls)) : undefined;
      if (limit === undefined) wrong.push([`seed ${seed}: ${reason}`, ...calls.map(describeCall)].join('\n'));
      else seen.add(limit[0]);
    }
    expect(wrong.length, wrong.toSorted((a, b) => a.length - b.length)[0]).toBe(0);
    expect(seen).toEqual(new Set(limits.map(([text]) => text)));
    expect(Math.min(counts.passed, counts.failed)).toBeGreaterThan(histories / 50);
  });
  // Only Clew's own recorder feeds the other checkers.
  if (!Object.hasOwn(dataKinds, oracle.checker.name) && oracle.checker.name !== 'linearizable') return;
  it(`${name} uses only the order that a coarse clock shows`, () => {
    for (let seed = 1; seed <= rounds(150); seed++) {
      const { calls, history } = drawHistory(random(seed, name), oracle);
      if (oracle.holds(calls) || oracle.checker.check(history).valid === false)
        expectCoarseClockIsSafe(oracle.checker, history, seed, (oracle.stepMs ?? 1) * 1e6);
    }
  });
}
