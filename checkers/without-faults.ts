/** Finds trouble that no fault explains: unexpected errors, and responses that keep slowing down. */

import { jsonText } from '../src/core/json.ts';
import { count, duration, number } from '../src/history/format.ts';
import { nemesisRecord } from '../src/history/nemesis-record.ts';
import type { History, Operation } from '../src/history/operation.ts';
import { pairs } from '../src/history/pairs.ts';
import type { Finding } from './finding.ts';
import { durationOf, shortNs, timeout, type Call } from './server-errors.ts';
import { notChecked, type Verdict } from './verdict.ts';

export type TroubleVerdict = Verdict & { readonly findings?: readonly Finding[] };

/** Null in the simulator, where a busy machine changes nothing. Times are in ns since the test started. */
export type RealMachine = {
  starvedNs(fromNs: number, toNs: number): number;
  /** How long errors may follow from a stall of the machine, which can cause a failover. */
  readonly recoveryNs: number;
} | null;

/**
 * The calls that ended before the first fault and before `untilNs`, without the final reads. Later calls prove nothing:
 * a client or a proxy may keep a broken connection for any length of time.
 */
export function callsBeforeFaults(history: History, untilNs: number): readonly Call[] {
  const { faults, healings, others } = nemesisRecord(history);
  const endNs = Math.min(untilNs, faults[0]?.fromNs ?? Infinity, others[0]?.time ?? Infinity);
  const healingNs = healings[0]?.invocation.time ?? Infinity;
  return pairs(history).filter(
    (pair): pair is Call =>
      pair.completion !== null && pair.completion.time < endNs && pair.invocation.time < healingNs,
  );
}

const advice = 'use --faults none, with enough --time-limit and --rate';
const isTimeout = ({ completion }: Call): boolean => timeout.test(completion.error ?? '');

/** Fewer calls without an error are no evidence. */
const callsMin = 50;
const errorTextMax = 200;

/** With fewer calls, a node that never succeeded may only have started late. */
const failingNodeCallsMin = 10;

/** The nodes that got enough of `calls`, and had no successful call in the whole history. */
export function nodesWithoutSuccess(history: History, calls: readonly Call[]): ReadonlySet<Operation['node']> {
  const byNode = Map.groupBy(calls, ({ invocation }) => invocation.node);
  for (const { invocation, completion } of pairs(history))
    if (completion?.type === 'ok') byNode.delete(invocation.node);
  return new Set([...byNode].flatMap(([node, { length }]) => (length < failingNodeCallsMin ? [] : [node])));
}

/** Until an operation has succeeded at a node, that node may still be starting. This excuses none of `failingNodes`. */
function callsAfterStart(calls: readonly Call[], failingNodes: ReadonlySet<Operation['node']>): readonly Call[] {
  const firstSuccess = new Map<string, number>();
  return calls.filter(({ invocation: { f, node, index }, completion }) => {
    const first = firstSuccess.get(`${f} ${node}`) ?? Infinity;
    if (completion.type === 'ok') firstSuccess.set(`${f} ${node}`, Math.min(first, completion.index));
    return first < index || failingNodes.has(node);
  });
}

/** `isUnexpected` is true for an error that the client did not report as a refusal. */
export function unexpectedErrors(
  all: readonly Call[],
  isUnexpected: (completion: Operation) => boolean,
  machine: RealMachine,
  failingNodes: ReadonlySet<Operation['node']> = new Set(),
): TroubleVerdict {
  let excusedUntilNs = -Infinity;
  const calls = callsAfterStart(all, failingNodes).filter((call) => {
    const { invocation, completion } = call;
    // A call may rightly wait for a lock. `everyCallReturns` finds those that hang.
    if (machine === null) return !isTimeout(call);
    // A slow error may be a timeout within the client or the server.
    if (isUnexpected(completion) && durationOf(call) >= shortNs)
      excusedUntilNs = Math.max(excusedUntilNs, completion.time + machine.recoveryNs);
    return (
      invocation.time > excusedUntilNs && machine.starvedNs(invocation.time - machine.recoveryNs, completion.time) === 0
    );
  });
  const failed = calls.filter(({ completion }) => isUnexpected(completion));
  const findings = [...Map.groupBy(failed, ({ invocation }) => invocation.f)].map(([f, group]): Finding => {
    const { invocation, completion } = group[0] as Call;
    const total = calls.filter((call) => call.invocation.f === f).length;
    const error = (completion.error ?? '').replaceAll(/\s+/g, ' ').slice(0, errorTextMax);
    const reason = `without any fault, ${number(group.length)} of ${count(total, 'call')} of ${f} got an unexpected error, first at ${duration(completion.time)}: ${error}`;
    return { kind: 'error', about: f, reason, operation: invocation.index, others: [] };
  });
  if (findings[0] !== undefined) return { valid: false, reason: findings[0].reason, findings };
  if (calls.length >= callsMin)
    return { valid: true, summary: `No unexpected error in ${count(calls.length, 'call')} without faults.` };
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

export function slowdown(all: readonly Call[], machine: RealMachine): TroubleVerdict {
  const calls = all.filter((call) => call.completion.type === 'ok' || isTimeout(call));
  const endNs = (calls.at(-1)?.invocation.time ?? 0) + 1;
  if (machine !== null && machine.starvedNs(0, endNs) > starvedShareMax * endNs)
    return notChecked('the machine was starved of CPU time');
  const results = [...Map.groupBy(calls, ({ invocation }) => invocation.f)].flatMap(([f, group]) => {
    group.sort((a, b) => durationOf(a) - durationOf(b));
    const grouped = Map.groupBy(group, ({ invocation }) => Math.floor((periods * invocation.time) / endNs));
    const byPeriod = Array.from({ length: periods }, (_, period) => grouped.get(period) ?? []);
    return byPeriod.every(({ length }, i) => length >= (i === 0 ? firstPeriodCallsMin : callsPerPeriodMin))
      ? [slowdownOf(f, byPeriod)]
      : [];
  });
  if (endNs < periods * periodMinNs || results.length === 0)
    return notChecked(`it needs ${duration(periods * periodMinNs)} of steady calls before the first fault: ${advice}`);
  const findings = results.filter((finding) => finding !== null);
  if (findings[0] !== undefined) return { valid: false, reason: findings[0].reason, findings };
  return { valid: true, summary: `No operation kept slowing down in ${duration(endNs)} without faults.` };
}
