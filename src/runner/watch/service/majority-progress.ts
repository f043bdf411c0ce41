/** Checks that updates succeed while at most a minority of each tier is down or cut off, and nothing else is wrong. */

import { passOn, notChecked, type Verdict } from '../../../../checkers/verdict.ts';
import type { ClusterView } from '../../../../nemesis/scenarios/view.ts';
import type { Definition } from '../../../definitions/definition.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { count, duration } from '../../../history/format.ts';
import { timeoutsOf } from '../../plan/timeouts.ts';
import { featuresOfSystem } from '../../resolve/features.ts';
import { failedClaim, isClaimed } from '../../resolve/claims.ts';
import { outageStart } from './outage-start.ts';
import type { SlowRecoveries } from './slow-recoveries.ts';
import { stateByLeaders } from './statuses.ts';
import type { Attempt, ServiceTable } from './table.ts';
import type { Timeline } from './timeline.ts';

/** A time in which no fault began or ended, and a majority had to serve. */
interface Period {
  readonly majority: readonly NodeId[];
  readonly fromMs: number;
  readonly backoffMs: number;
}

type Stall = Verdict & { readonly lateAttempts?: number };

/** How many updates failed after an ordinary failover would have ended. 0 for the verdicts of other checks. */
export const lateAttemptsOf = (verdict: Stall | undefined): number => verdict?.lateAttempts ?? 0;

interface MajorityOptions {
  /** Without it, a liveness phase judges an outage with all nodes up. */
  readonly checksAll: boolean;
  /** See `Timeouts`. */
  readonly grace: number;
  readonly slow: SlowRecoveries;
  /** When the last of these nodes had started, or at the latest has to. */
  readonly startedAtMs: (nodes: readonly NodeId[]) => number;
}

export function majorityProgress(
  system: Definition,
  view: ClusterView,
  timeline: Timeline,
  table: ServiceTable,
  { checksAll, slow, startedAtMs, ...options }: MajorityOptions,
) {
  const { updates } = table;
  const isRequired = isClaimed(system, 'majority-progress');
  const expectedMs = timeoutsOf(system).failoverMs;
  // A mere warning is not worth the longer waits.
  const limitMs = isRequired ? options.grace * expectedMs : expectedMs;
  /** When the outage began that is longer than expected, and no violation yet. */
  let slowSinceMs: number | undefined;
  /** Undefined until the first operation after a fault; null if there is nothing to check until the next. */
  let period: Period | null | undefined;
  let served = 0;
  let checkedMs = 0;
  let stall: { readonly period: Period; readonly servedAtMs: number; readonly verdict: Stall } | undefined;
  /** By majority: null if it has served, or else a long outage whose fault ended too early for a verdict. */
  const undecided = new Map<string, string | null>();

  const backoffMs = (nowMs: number): number => (isRequired ? timeline.backoffMs(nowMs, timeline.connected()) : 0);
  const begin = (fromMs: number): Period | null => {
    const majority = timeline.majority();
    const isChecked = majority !== null && (majority.length < timeline.nodes.length || (isRequired && checksAll));
    return isChecked ? { majority, fromMs, backoffMs: backoffMs(fromMs) } : null;
  };
  /** When the limit begins, unless an update has succeeded since. */
  const dueFromMs = ({ majority, fromMs, backoffMs: delayMs }: Period): number =>
    Math.max(fromMs + delayMs, startedAtMs(majority));
  const outageOf = ({ majority, ...period }: Period, nowMs: number, fromMs = period.fromMs, withinMs = expectedMs) => {
    // The client of a protocol goes from node to node by itself.
    const tried = featuresOfSystem(system).runPrograms ? view.nodes.filter((node) => majority.includes(node)) : [];
    const counts = ({ call }: Attempt): boolean => majority.includes(call.node ?? '');
    const outage = updates.outage({ fromMs, limitMs: withinMs, tried, counts }, nowMs);
    const text = `none of ${count(outage.attempts.length, 'update')} succeeded in ${duration(outage.lengthMs * 1e6)}, while ${majority.join(', ')} were up and connected`;
    return { ...outage, text };
  };
  const check = (current: Period, nowMs: number): void => {
    const { servedAtMs } = updates;
    if (nowMs - Math.max(servedAtMs, current.fromMs) < expectedMs - 1) return;
    // The verdict is about the first outage, in its whole length.
    if (stall !== undefined && (stall.period !== current || stall.servedAtMs !== servedAtMs)) return;
    checkedMs = nowMs;
    const { late, lengthMs } = outageOf(current, nowMs, dueFromMs(current));
    if (late > 0 && limitMs > expectedMs) slowSinceMs = nowMs - lengthMs;
    const lateAttempts = outageOf(current, nowMs, dueFromMs(current), limitMs).late;
    if (lateAttempts === 0 || !current.majority.every((node) => view.isUp(node))) return;
    const leaders = view.leaders().filter((node) => current.majority.includes(node)).length;
    // The state counts at the moment when the outage became too long: it may end with an election.
    const { atMs = nowMs, subclass = view.hasLeaders ? stateByLeaders(leaders) : undefined } = stall?.verdict ?? {};
    const failed = failedClaim(system, 'majority-progress', outageOf(current, nowMs).text, omitUndefined({ subclass }));
    stall = { period: current, servedAtMs, verdict: { ...failed, atMs, lateAttempts, ...outageStart(table, atMs) } };
  };
  const hasServedBare = ({ majority, fromMs }: Period): boolean =>
    majority.length < timeline.nodes.length && updates.hasServedSince(fromMs);

  return {
    /** How much longer than the time for recovery the current faults have to last, for a verdict on an outage. */
    backoffMs,
    /** Whether the current faults have to last longer for a verdict on their outage, beyond the usual time for recovery. */
    needsTime(nowMs: number): boolean {
      if (!isRequired || !period || stall !== undefined || updates.attempts.length === 0) return false;
      const sinceMs = Math.max(dueFromMs(period), updates.servedAtMs);
      const isExtended =
        limitMs > expectedMs || sinceMs > Math.max(period.fromMs + period.backoffMs, updates.servedAtMs);
      // The last attempt may take seconds to fail.
      return isExtended && nowMs < sinceMs + limitMs + expectedMs / 2;
    },
    onCall(nowMs: number): void {
      if (period === undefined) period = begin(nowMs);
      if (slowSinceMs !== undefined && updates.servedAtMs > slowSinceMs + expectedMs) {
        const what = `While ${period?.majority.join(', ') ?? ''} were up and connected, no update succeeded`;
        if (stall === undefined)
          slow.add({ field: 'recoversWithinS', what, tookMs: nowMs - slowSinceMs, defaultMs: expectedMs });
        slowSinceMs = undefined;
      }
      // Judging reads all attempts, of which a fast test makes thousands each second.
      if (period !== null && nowMs - checkedMs >= updates.attempts.length / 100) check(period, nowMs);
    },
    onFault(nowMs: number): void {
      if (period) {
        check(period, nowMs);
        const name = period.majority.join();
        if (hasServedBare(period)) served++;
        if (updates.hasServedSince(period.fromMs)) undecided.set(name, null);
        // Nodes that are starting are in no outage.
        const { attempts, lengthMs, late, text } = outageOf(
          period,
          nowMs,
          Math.max(period.fromMs, startedAtMs(period.majority)),
        );
        if (late > 0 || (attempts.length > 0 && lengthMs >= expectedMs / 2 && !undecided.has(name)))
          undecided.set(name, text);
      }
      period = slowSinceMs = undefined;
    },
    hasStalled: (): boolean => stall?.verdict.valid === false,
    verdict(): Verdict {
      if (stall !== undefined) return stall.verdict;
      const serving = period && updates.hasServedSince(period.fromMs) ? period.majority.join() : undefined;
      const outage = [...undecided].flatMap(([name, text]) => (name === serving ? [] : (text ?? [])))[0];
      return verdictWithoutStall(outage, served + (period && hasServedBare(period) ? 1 : 0), timeline.lastingKind());
    },
  };
}

/** `outage` is one whose fault ended too early for a verdict. `times`: how often a bare majority has served. */
function verdictWithoutStall(outage: string | undefined, times: number, lasting: string | undefined): Verdict {
  if (outage !== undefined)
    return notChecked(`${outage}, but the fault ended within the time for recovery and TCP's backoff`);
  const extent = lasting === undefined ? '' : ` before the fault ${lasting}, which may change the quorum`;
  if (times === 0) return notChecked(`no fault took only a minority of the nodes out for long enough${extent}`);
  return {
    ...passOn(times, 'outage'),
    summary: `Updates were served while a minority of the nodes was out, ${count(times, 'time')}${extent}.`,
  };
}
