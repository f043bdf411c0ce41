/** Statistics of client operations: counts by f and type, latencies, throughput. */

import type { Finding } from '../../checkers/finding.ts';
import { equal } from '../../src/core/json.ts';
import { groupCalls, isTestCommand } from '../../src/core/tests-workload.ts';
import { MISMATCH, type History } from '../../src/history/operation.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import type { Pair } from '../../src/history/pairs.ts';

/** The name of the calling client, as it appears in traces. */
export const clientOf = ({ invocation }: Call): string => `process ${String(invocation.process)}`;

/** Maps the index of each invocation and completion to its call, since a checker may use either. */
export const callsByIndex = (calls: readonly Call[]): ReadonlyMap<number, Call> =>
  new Map(
    calls.flatMap((call) => {
      const { invocation, completion } = call;
      return [invocation, ...(completion === null ? [] : [completion])].map(({ index }) => [index, call] as const);
    }),
  );

/** When a run ended, in ns. Without client operations, this comes from the trace. */
export function endOf({
  history,
  trace,
}: {
  readonly history: History;
  readonly trace: readonly TraceRecord[];
}): number {
  const isSilent = !history.some(({ process }) => process !== 'nemesis');
  return Math.max(
    history.at(-1)?.time ?? 0,
    trace.find(({ kind }) => kind === 'violation')?.time ?? 0,
    isSilent ? (trace.at(-1)?.time ?? 0) : 0,
  );
}

/** A client's operation; `completion` is null when none was recorded. */
export type Call = Pair;

/** `open` has no completion: the history ends before it. */
export const callOutcomes = ['ok', 'fail', 'info', 'open'] as const;
export type CallOutcome = (typeof callOutcomes)[number];

export function callOutcomeOf(call: Call): CallOutcome {
  const type = call.completion?.type ?? 'open';
  return type === 'invoke' ? 'open' : type;
}

/** Nanoseconds from invocation to completion; null without one. */
export function latencyNs(call: Call): number | null {
  return call.completion === null ? null : call.completion.time - call.invocation.time;
}

/** The node that responded to the client; null without a response. */
export function answeringNode({ invocation, completion }: Call): string | null {
  if (isTestCommand(invocation)) return null;
  const hasAnswer = completion?.type === 'ok' || (completion?.type === 'fail' && completion.error === MISMATCH);
  return hasAnswer ? (completion.node ?? invocation.node ?? null) : null;
}

/** Completes the sentence `The red operation …` for this finding. */
export function describeWrong(
  { invocation, completion }: Call,
  { kind, isTimeout }: Pick<Finding, 'kind' | 'isTimeout'>,
): string {
  if (isTestCommand(invocation)) return 'should have passed';
  if (completion === null || completion.type === 'info') return 'should have received a response';
  if (completion.type === 'fail') return 'should not have been rejected';
  if (isTimeout === true) return 'shows that the system made no progress';
  return isLostUpdate({ invocation, completion }, kind) ? 'was acknowledged and then lost' : 'returned a wrong result';
}

/** Whether a finding of this kind names the lost write, rather than the read that misses it. */
export function isLostUpdate({ invocation, completion }: Call, kind: string): boolean {
  if (kind !== 'lost' || completion?.type !== 'ok' || invocation.value === null) return false;
  return completion.value === null || equal(completion.value, invocation.value);
}

export type OutcomeCounts = Readonly<Record<CallOutcome, number>>;

export function tally(all: readonly Call[]): OutcomeCounts {
  const counts = { ok: 0, fail: 0, info: 0, open: 0 };
  for (const call of all) counts[callOutcomeOf(call)]++;
  return counts;
}

/** The quantile `q` of a sorted list, by nearest rank; NaN for an empty list. */
export function quantile(sorted: ArrayLike<number>, q: number): number {
  return sorted[Math.max(0, Math.ceil(q * sorted.length) - 1)] ?? Number.NaN;
}

/** One row of the table of operations. Latencies are those of `ok` operations, in ns; NaN when there are none. */
export interface Row {
  readonly f: string;
  readonly counts: OutcomeCounts;
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
}

const sortedLatencies = (all: readonly Call[]): Float64Array =>
  Float64Array.from(all.filter((call) => callOutcomeOf(call) === 'ok').map((call) => latencyNs(call) ?? 0)).sort();

function row(f: string, all: readonly Call[]): Row {
  const latencies = sortedLatencies(all);
  const [p50, p99, max] = [quantile(latencies, 0.5), quantile(latencies, 0.99), quantile(latencies, 1)];
  return { f, counts: tally(all), p50, p99, max };
}

/** A row for each f or test command, the most frequent first. */
export function rows(all: readonly Call[]): readonly Row[] {
  return [...groupCalls(all)].sort((a, b) => b[1].length - a[1].length).map(([f, some]) => row(f, some));
}

/** One slice of the test's time. Quantiles are over `ok` operations completed in it, in ns; NaN when there are none. */
export interface Slice {
  readonly fromNs: number;
  readonly toNs: number;
  /** Completions, by outcome. */
  readonly counts: OutcomeCounts;
  readonly p50: number;
  readonly p95: number;
  readonly p99: number;
  readonly max: number;
}

const niceSliceS = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600];

/** The shortest round length, in ns, that cuts `endNs` into at most `slicesMax` slices. */
export function sliceLength(endNs: number, slicesMax: number): number {
  const seconds = niceSliceS.find((s) => endNs / 1e9 / s <= slicesMax) ?? endNs / 1e9 / slicesMax;
  return seconds * 1e9;
}

/** The completions of a run in slices of `lengthNs`, all operations counted exactly. */
export function slices(all: readonly Call[], endNs: number, lengthNs: number): readonly Slice[] {
  const total = Math.max(1, Math.ceil(endNs / lengthNs));
  const cells = Array.from({ length: total }, () => [] as Call[]);
  for (const call of all) {
    if (call.completion === null) continue;
    cells[Math.min(total - 1, Math.floor(call.completion.time / lengthNs))]?.push(call);
  }
  return cells.map((some, i) => {
    const latencies = sortedLatencies(some);
    return {
      fromNs: i * lengthNs,
      toNs: (i + 1) * lengthNs,
      counts: tally(some),
      p50: quantile(latencies, 0.5),
      p95: quantile(latencies, 0.95),
      p99: quantile(latencies, 0.99),
      max: quantile(latencies, 1),
    };
  });
}
