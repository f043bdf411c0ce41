/** Checks that updates succeed while at most a minority of each tier is down or cut off, and nothing else is wrong. */

import { OutageWatch } from '../../../../checkers/outage.ts';
import { notChecked, type Verdict } from '../../../../checkers/verdict.ts';
import type { FaultKind } from '../../../../nemesis/fault.ts';
import type { ClusterView } from '../../../../nemesis/scenarios/view.ts';
import { majorityOf } from '../../../../nemesis/topology.ts';
import type { Definition } from '../../../../systems/definition.ts';
import type { NodeId, SystemFace } from '../../../../systems/protocol.ts';
import { count, duration } from '../../../history/format.ts';
import type { Operation } from '../../../history/operation.ts';
import { failedClaim, isClaimed } from '../../resolve/claims.ts';
import { excusingFaults } from './excusing-faults.ts';
import { tcpBackoff } from './tcp-backoff.ts';
import { abilitiesOfSystem } from '../../resolve/abilities.ts';
import { stateByLeaders } from '../liveness.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { timeoutsOf } from '../../plan/timeouts.ts';

/** A budget covers nodes that can only send or only receive. The claim does not. */
export const toleratesOneWayCuts = (system: SystemFace): boolean => system.budget !== undefined;

/** A time in which no fault began or ended, and a majority had to serve. */
interface Period {
  readonly majority: readonly NodeId[];
  /** Its beginning, or its latest success. */
  sinceMs: number;
  hasServed: boolean;
  /** The outage as clients see it. */
  readonly seen: OutageWatch;
  /** The same from the end of TCP's backoff on, which may keep the majority apart. */
  readonly counted: OutageWatch;
  /** The clients that have begun a conditional update in it. */
  readonly conditional: Set<Operation['process']>;
}

interface ProgressOptions {
  /** The tiers without clients. Each needs its own majority. */
  readonly backends?: readonly ClusterView[];
  readonly faults?: readonly FaultKind[];
  /** See `Workload.conditionalUpdates`. */
  readonly conditionalUpdates?: readonly string[] | undefined;
  readonly areAllMembers?: () => boolean;
  /** TCP backs off only on such links, and not where messages are queued. */
  readonly losesPackets?: (a: NodeId, b: NodeId) => boolean;
  /** That phase judges an outage with all nodes up. */
  readonly hasLivenessPhase?: boolean;
  readonly hasBadDisk?: boolean;
  /** A group has had a full outage. Its `restartGroup` is called only once none of its nodes is out. */
  readonly awaitsOperator?: () => boolean;
}

type Stall = Verdict & { readonly lateAttempts?: number };

/** How many updates failed after an ordinary failover would have ended. 0 for the verdicts of other checks. */
export const lateAttemptsOf = (verdict: Stall | undefined): number => verdict?.lateAttempts ?? 0;

export function majorityProgress(system: Definition, view: ClusterView, options: ProgressOptions = {}) {
  const {
    faults = [],
    areAllMembers = () => false,
    losesPackets = (a: NodeId, b: NodeId) => !view.areConnected(a, b),
  } = options;
  const tiers = [view, ...(options.backends ?? [])];
  const nodes = tiers.flatMap((tier) => tier.nodes);
  const isDemanded = isClaimed(system, 'majority-progress');
  // The transport of protocols reconnects by itself, and a mere warning is not worth the longer waits.
  const backoff = abilitiesOfSystem(system).runPrograms && isDemanded ? tcpBackoff(nodes, losesPackets) : null;
  const judgesWholeCluster = isDemanded && options.hasLivenessPhase !== true;
  const excuses = excusingFaults(faults, areAllMembers, options.hasBadDisk);
  const limitMs = timeoutsOf(system).failoverMs;
  const results = periodResults(system, view, nodes.length);
  /** A listed fault is recorded before it takes effect, so the links are read later, and dated back to this time. */
  let lastFaultMs = 0;
  /** Undefined until the first operation after a fault; null if there is nothing to check until the next. */
  let period: Period | null | undefined;

  const backoffMs = (nowMs: number): number => {
    backoff?.update(lastFaultMs);
    return backoff?.remainingMs(connectedMajority(system, tiers), nowMs) ?? 0;
  };
  const begin = (nowMs: number): Period | null => {
    const majority = connectedMajority(system, tiers).filter((node) => !excuses.isHarmed(node));
    const hasQuorum = (tier: ClusterView): boolean =>
      tier.nodes.filter((node) => majority.includes(node)).length >= majorityOf(tier.nodes.length);
    if (!tiers.every(hasQuorum) || excuses.isAnyActive() || excuses.lastingKind() !== undefined) return null;
    if (majority.length === nodes.length && !judgesWholeCluster) return null;
    if (majority.length < nodes.length && options.awaitsOperator?.() === true) return null;
    const seen = new OutageWatch({ fromMs: nowMs, limitMs });
    const counted = new OutageWatch({ fromMs: nowMs + backoffMs(nowMs), limitMs });
    return { majority, sinceMs: nowMs, hasServed: false, seen, counted, conditional: new Set() };
  };

  return {
    onOperation(operation: Operation): void {
      const { process, type, time, node = '' } = operation;
      const nowMs = time / 1e6;
      if (period && view.isServing(period.sinceMs)) results.onSuccess(period, nowMs);
      if (process === 'nemesis') {
        if (period) results.onEnd(period, nowMs);
        if (type === 'invoke') backoff?.update(lastFaultMs);
        else excuses.onCompletion(operation);
        lastFaultMs = nowMs;
        period = type === 'invoke' ? null : undefined;
        return;
      }
      if (period === undefined) period = begin(nowMs);
      if (period !== null && options.conditionalUpdates?.includes(operation.f) === true) {
        if (type === 'invoke') period.conditional.add(process);
        else if (type === 'ok' && period.conditional.has(process) && view.isAvailable(node))
          results.onSuccess(period, nowMs);
      }
      if (period === null || type === 'ok' || !view.isUpdate(operation)) return;
      for (const outage of [period.seen, period.counted]) {
        if (type !== 'invoke') outage.onFailure(operation);
        else if (period.majority.includes(node)) outage.onAttempt(operation);
      }
      results.judge(period, nowMs);
    },
    /** How much longer than the time for recovery the current faults have to last, for a verdict on an outage. */
    backoffMs,
    verdict: (): Verdict => results.verdict(excuses.lastingKind()),
  };
}

/** Empty unless the other nodes are out: a leader that can still send may keep its followers from electing another. */
function connectedMajority(system: SystemFace, tiers: readonly ClusterView[]): readonly NodeId[] {
  const majority = tiers.flatMap((view) => view.nodes.filter((node) => view.isAvailable(node)));
  const fits = (view: ClusterView, node: NodeId): boolean =>
    majority.includes(node)
      ? majority.every((other) => view.areConnected(node, other))
      : !view.isUp(node) || view.directionsCut(node, majority) >= (toleratesOneWayCuts(system) ? 1 : 2);
  return tiers.every((view) => view.nodes.every((node) => fits(view, node))) ? majority : [];
}

/** Sums up the periods of a run. */
function periodResults(system: Definition, view: ClusterView, nodeCount: number) {
  const withClients = (nodes: readonly NodeId[]) => nodes.filter((node) => view.nodes.includes(node));
  // The client of a protocol goes from node to node by itself.
  const { runPrograms } = abilitiesOfSystem(system);
  let served = 0;
  let stall: { readonly period: Period; readonly sinceMs: number; readonly verdict: Stall } | null = null;
  /** By majority: null if it has served, or else a long outage whose fault ended too early for a verdict. */
  const undecided = new Map<string, string | null>();
  const describe = ({ seen, majority }: Period, nowMs: number): string =>
    `none of ${count(seen.attempts.length, 'update')} succeeded in ${duration(seen.lengthMs(nowMs) * 1e6)}, while ${majority.join(', ')} were up and connected`;
  const record = (period: Period, nowMs: number): void => {
    const { majority, counted, sinceMs } = period;
    // The verdict is about the first outage, in its whole length.
    if (stall !== null && (stall.period !== period || stall.sinceMs !== sinceMs)) return;
    const lateAttempts = counted.evidence(nowMs, runPrograms ? withClients(majority) : []).length;
    if (lateAttempts === 0 || !majority.every((node) => view.isUp(node))) return;
    const leaders = view.leaders().filter((node) => majority.includes(node));
    // The state counts at the moment when the outage became too long: it may end with an election.
    const { atMs = nowMs, subclass = view.hasLeaders ? stateByLeaders(leaders.length) : undefined } =
      stall?.verdict ?? {};
    stall = {
      period,
      sinceMs,
      verdict: {
        ...failedClaim(system, 'majority-progress', describe(period, nowMs), omitUndefined({ atMs, subclass })),
        atMs,
        lateAttempts,
      },
    };
  };
  return {
    judge(period: Period, nowMs: number): void {
      if (stall === null) record(period, nowMs);
    },
    onSuccess(period: Period, nowMs: number): void {
      if (stall !== null) record(period, nowMs);
      if (!period.hasServed && period.majority.length < nodeCount) served++;
      if (!period.hasServed) undecided.set(period.majority.join(), null);
      period.hasServed = true;
      period.sinceMs = nowMs;
      period.seen.onSuccess(nowMs);
      period.counted.onSuccess(nowMs);
    },
    onEnd(period: Period, nowMs: number): void {
      record(period, nowMs);
      const { seen, majority } = period;
      const isLong = seen.attempts.length > 0 && seen.lengthMs(nowMs) >= timeoutsOf(system).failoverMs / 2;
      if (seen.evidence(nowMs, withClients(majority)).length > 0 || (isLong && !undecided.has(majority.join())))
        undecided.set(majority.join(), describe(period, nowMs));
    },
    verdict(lastingKind: string | undefined): Verdict {
      if (stall !== null) return stall.verdict;
      const outage = [...undecided.values()].find((one) => one !== null);
      if (outage !== undefined)
        return notChecked(`${outage}, but the fault ended within the time for recovery and TCP's backoff`);
      const extent = lastingKind === undefined ? '' : ` before the fault ${lastingKind}, which may change the quorum`;
      if (served === 0) return notChecked(`no fault took only a minority of the nodes out for long enough${extent}`);
      return {
        valid: true,
        summary: `Updates succeeded without a minority of the nodes ${count(served, 'time')}${extent}.`,
      };
    },
  };
}
