/** Finds trouble that no fault explains: unexpected errors, and responses that keep slowing down. */

import { jsonText } from '../src/core/json.ts';
import { count, duration, number } from '../src/history/format.ts';
import { nemesisRecord } from '../src/history/nemesis-record.ts';
import type { Operation } from '../src/history/operation.ts';
import type { Finding } from './finding.ts';
import { durationOf, shortNs, timeout, type Call } from './server-errors.ts';
import { passOn, notChecked, type Verdict } from './verdict.ts';
import type { CompactHistory, CallColumns } from '../src/history/compact-history.ts';
import { NEVER, outcomes } from '../src/history/columns.ts';
import { firstWhere } from '../src/core/arrays.ts';

export type WithoutFaultsVerdict = Verdict & { readonly findings?: readonly Finding[] };

/** The time before the first fault that is enough for these checks. */
export const failsOnNeedsMs = 15_000;

/** Null in the simulator, where a busy machine changes nothing. Times are in ns since the test started. */
export type RealMachine = {
  starvedNs(fromNs: number, toNs: number): number;
  /** How long errors may follow from a stall of the machine, which can cause a failover. */
  readonly recoveryNs: number;
} | null;

/** Completed calls of a history. */
export interface Calls {
  readonly history: CompactHistory;
  readonly rows: Int32Array;
}

/**
 * The calls that ended before the first fault and before `untilNs`, without the final reads. Later calls prove nothing:
 * a client or a proxy may keep a broken connection for any length of time.
 */
export function callsBeforeFaults(history: CompactHistory, untilNs: number): Calls {
  const { faults, healings, others } = nemesisRecord(history);
  const endNs = Math.min(untilNs, faults[0]?.fromNs ?? Infinity, others[0]?.time ?? Infinity);
  const healingNs = healings[0]?.invocation.time ?? Infinity;
  const { invokedAt, completedAt } = history.callColumns();
  const all = new Int32Array(history.callCount);
  for (let row = 0; row < all.length; row++) all[row] = row;
  return {
    history,
    rows: rowsWhere(all, (row) => (completedAt[row] as number) < endNs && (invokedAt[row] as number) < healingNs),
  };
}

/** Unlike `filter`, it makes no list on the heap. */
function rowsWhere(rows: Int32Array, holds: (row: number) => boolean): Int32Array {
  const kept = new Int32Array(rows.length);
  let length = 0;
  for (const row of rows) if (holds(row)) kept[length++] = row;
  return kept.subarray(0, length);
}

const advice = 'use --faults none, with enough --time-limit and --rate';
const isTimeout = ({ outcome, errors }: CallColumns, row: number): boolean =>
  outcome[row] !== outcomes.ok && timeout.test(errors.get(row) ?? '');

/** Fewer calls without an error are no evidence. */
const callsMin = 50;
const errorTextMax = 200;

/** With fewer calls, a node that never succeeded may only have started late. */
const failingNodeCallsMin = 10;

/** From 1; 0 for a call without a node. */
const nodeOf = ({ run, invoked }: CallColumns, row: number): number => 1 + (run.node[invoked[row] as number] as number);

/** By node: whether it got enough of the calls, and had no successful call in the whole history. */
function failingNodes({ history, rows }: Calls): readonly boolean[] {
  const columns = history.callColumns();
  const counts = new Int32Array(1 + columns.run.nodes.length);
  for (const row of rows) (counts[nodeOf(columns, row)] as number)++;
  for (let row = 0; row < columns.count; row++)
    if (columns.outcome[row] === outcomes.ok) counts[nodeOf(columns, row)] = 0;
  return Array.from(counts, (calls) => calls >= failingNodeCallsMin);
}

/** Until an operation has succeeded at a node, that node may still be starting. This excuses none of `failingNodes`. */
function rowsAfterStart(calls: Calls): Int32Array {
  const columns = calls.history.callColumns();
  const { names, f, outcome, invoked, completed } = columns;
  const isFailing = failingNodes(calls);
  const firstSuccess = new Int32Array(names.length * isFailing.length).fill(NEVER);
  return rowsWhere(calls.rows, (row) => {
    const node = nodeOf(columns, row);
    const place = node * names.length + (f[row] as number);
    const first = firstSuccess[place] as number;
    if (outcome[row] === outcomes.ok) firstSuccess[place] = Math.min(first, completed[row] as number);
    return first < (invoked[row] as number) || isFailing[node] === true;
  });
}

/** `isUnexpected` is true for an error that the client did not report as a refusal. */
export function unexpectedErrors(
  all: Calls,
  isUnexpected: (completion: Operation) => boolean,
  machine: RealMachine,
): WithoutFaultsVerdict {
  const { history } = all;
  const columns = history.callColumns();
  const { errors, completed, invokedAt, completedAt } = columns;
  const hasFailed = (row: number): boolean =>
    columns.outcome[row] !== outcomes.ok &&
    errors.has(row) &&
    isUnexpected(history.at(completed[row] as number) as Operation);
  let excusedUntilNs = -Infinity;
  const calls = rowsWhere(rowsAfterStart(all), (row) => {
    // A call may rightly wait for a lock. `everyCallReturns` finds those that hang.
    if (machine === null) return !isTimeout(columns, row);
    const [fromNs, toNs] = [invokedAt[row] as number, completedAt[row] as number];
    // A slow error may be a timeout within the client or the server.
    if (toNs - fromNs >= shortNs && hasFailed(row))
      excusedUntilNs = Math.max(excusedUntilNs, toNs + machine.recoveryNs);
    return fromNs > excusedUntilNs && machine.starvedNs(fromNs - machine.recoveryNs, toNs) === 0;
  });
  const findings = [...Map.groupBy(rowsWhere(calls, hasFailed), (row) => columns.f[row])].map(
    ([name, group]): Finding => {
      const { invocation, completion } = history.call(group[0] as number) as Call;
      const { f } = invocation;
      const total = rowsWhere(calls, (row) => columns.f[row] === name).length;
      const error = (completion.error ?? '').replaceAll(/\s+/g, ' ').slice(0, errorTextMax);
      const reason = `without any fault, ${number(group.length)} of ${count(total, 'call')} of ${f} got an unexpected error, first at ${duration(completion.time)}: ${error}`;
      return { kind: 'error', about: f, reason, operation: invocation.index, others: [] };
    },
  );
  if (findings[0] !== undefined) return { valid: false, reason: findings[0].reason, findings };
  if (calls.length >= callsMin)
    return {
      ...passOn(calls.length, 'call'),
      summary: `No unexpected error in ${count(calls.length, 'call')} without faults.`,
    };
  return notChecked(`fewer than ${callsMin} calls were free of faults and of a busy machine: ${advice}`);
}

const periods = 6;
const periodMinNs = 1.5e9;
/** Clients wait for their responses, so a slow server has few calls in the later periods. */
const callsPerPeriodMin = 2;
const firstPeriodCallsMin = 8;
/** Response times have to grow by `stepFactor` in this many periods, and never fall by as much. One jump is no trend. */
const risesMin = 3;
const stepFactor = 1.15;
/** Even the fast calls of the last period have to be this much slower than the slow calls of the first. */
const totalFactor = 3;
const totalNs = 100e6;
const starvedShareMax = 0.1;

/** Of more calls in a period, evenly spaced ones give the quartiles. */
const sampleMax = 5000;

function sortedSample(history: CompactHistory, rows: Int32Array): readonly Call[] {
  const length = Math.min(rows.length, sampleMax);
  const calls = Array.from(
    { length },
    (_, i) => history.call(rows[Math.floor((i * rows.length) / length)] as number) as Call,
  );
  return calls.sort((a, b) => durationOf(a) - durationOf(b));
}

/** `calls` are sorted by their durations. */
const quantile = (calls: readonly Call[], share: number): Call => calls[Math.floor(share * calls.length)] as Call;

const meanResponseSize = (calls: readonly Call[]): number =>
  calls.reduce((sum, { completion }) => sum + jsonText(completion.value).length, 0) / calls.length;

/** It follows the lower quartile, which waits for locks and pauses of the machine hardly move. */
function slowdownOf(f: string, byPeriod: readonly (readonly Call[])[]): Finding | null {
  const fastNs = byPeriod.map((calls) => durationOf(quantile(calls, 0.25)));
  const steps = fastNs.slice(1).map((ns, i) => ns / (fastNs[i] as number));
  if (steps.filter((step) => step >= stepFactor).length < risesMin || steps.some((step) => step <= 1 / stepFactor))
    return null;
  const [first = [], last = []] = [byPeriod[0], byPeriod.at(-1)];
  const [beforeNs, afterNs] = [durationOf(quantile(first, 0.75)), durationOf(quantile(last, 0.25))];
  // A read of a set that has grown may take that much longer.
  const growth = Math.max(1, meanResponseSize(last) / meanResponseSize(first));
  if (afterNs < totalFactor * growth * beforeNs || afterNs < beforeNs + totalNs) return null;
  const [early, late] = [quantile(first, 0.5), quantile(last, 0.5)];
  const reason = `without any fault, ${f} kept slowing down: its median response time grew from ${duration(durationOf(early))} to ${duration(durationOf(late))}`;
  return { kind: 'slow', about: f, reason, operation: late.invocation.index, others: [early.invocation.index] };
}

export function slowdown({ history, rows: all }: Calls, machine: RealMachine): WithoutFaultsVerdict {
  const columns = history.callColumns();
  const rows = rowsWhere(all, (row) => columns.outcome[row] === outcomes.ok || isTimeout(columns, row));
  const endNs = (columns.invokedAt[rows.at(-1) ?? -1] ?? 0) + 1;
  const periodOf = (row: number): number => Math.floor((periods * (columns.invokedAt[row] as number)) / endNs);
  if (machine !== null && machine.starvedNs(0, endNs) > starvedShareMax * endNs)
    return notChecked('the machine was starved of CPU time');
  const results = columns.names.flatMap((f, name) => {
    const group = rowsWhere(rows, (row) => columns.f[row] === name);
    const startOf = (period: number): number =>
      firstWhere(0, group.length, (i) => periodOf(group[i] as number) >= period);
    const byPeriod = Array.from({ length: periods }, (_, period) =>
      sortedSample(history, group.subarray(startOf(period), startOf(period + 1))),
    );
    return byPeriod.every(({ length }, i) => length >= (i === 0 ? firstPeriodCallsMin : callsPerPeriodMin))
      ? [slowdownOf(f, byPeriod)]
      : [];
  });
  if (endNs < periods * periodMinNs || results.length === 0)
    return notChecked(`it needs ${duration(periods * periodMinNs)} of steady calls before the first fault: ${advice}`);
  const findings = results.filter((finding) => finding !== null);
  if (findings[0] !== undefined) return { valid: false, reason: findings[0].reason, findings };
  return {
    ...passOn(rows.length, 'call'),
    summary: `No operation kept slowing down in ${duration(endNs)} without faults.`,
  };
}
