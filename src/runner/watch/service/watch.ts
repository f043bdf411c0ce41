/** Feeds the events of a run to the timeline and the table, and sets up the checks that compare the two. */

import type { NemesisTarget } from '../../../../nemesis/fault.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { versionPhases } from '../../../definitions/version-phases.ts';
import { versionProbe } from '../../../core/roles.ts';
import { baseName, faultStep } from '../../../history/nemesis-record.ts';
import type { Operation } from '../../../history/operation.ts';
import { hasLastingFaults, machinesOf } from '../../../store/plan.ts';
import { isClaimed, toleratesMinority } from '../../resolve/claims.ts';
import type { ReplicationWatch } from '../replication/watch.ts';
import type { RunSetup } from '../run-setup.ts';
import type { Watcher } from '../watcher.ts';
import { faultFreeSince, startedAtMs, type FaultFreePeriod, type Observations } from './fault-free.ts';
import { majorityProgress } from './majority-progress.ts';
import { OperationsWatch } from './operations.ts';
import { progressWatch } from './progress.ts';
import { UndeclaredRefusals } from './refusals.ts';
import { ReliabilityWatch } from './reliability.ts';
import { RestartWatch } from './restart-watch.ts';
import { SlowRecoveries } from './slow-recoveries.ts';
import { StandbyWatch } from './standbys.ts';
import { ServiceTable } from './table.ts';
import { Timeline } from './timeline.ts';
import { availabilityOf } from '../../../definitions/server.ts';

interface Parts extends RunSetup {
  readonly faults: { readonly target: NemesisTarget };
}

export interface ServiceWatch extends Watcher {
  /** The servers with clients of their own. */
  readonly servers: readonly NodeId[];
  /** The faults that excuse an outage. */
  readonly timeline: Timeline;
  /** What was served, by node, operation and key. */
  readonly table: ServiceTable;
  /** The restarted servers that have yet to respond. */
  readonly restarts: RestartWatch;
  /** The nodes that may refuse calls. */
  readonly standbys: StandbyWatch;
  /** The nodes that serve only some of their calls. */
  readonly reliability: ReliabilityWatch;
  /** The refusals that the workload does not declare. */
  readonly refusals: UndeclaredRefusals;
  /** What took longer than a default of Clew's. */
  readonly slow: SlowRecoveries;
  /** Judges outages without a fault. */
  readonly operations: OperationsWatch;
  /** Judges outages under faults. Null if this run does not. */
  readonly majority: ReturnType<typeof majorityProgress> | null;
  /** Judges the liveness phase. Null for a run without one. */
  readonly progress: Liveness;
  /** What the cluster owes now. Null while a fault is in force. */
  readonly faultFree: () => FaultFreePeriod | null;
  /** When the last restarted node was ready, or at the latest has to be. */
  readonly startedAtMs: () => number;
  /** How much longer TCP may wait before it sends again what a fault has dropped. */
  readonly backoffMs: (nowMs: number) => number;
  /** Whether `majority` or `operations` has found a violation. */
  readonly hasStalled: () => boolean;
}

function timelineOf(
  { plan, underTest, cluster, supports, faults: { target } }: Parts,
  { tiers, groups, outages }: ReplicationWatch,
): Timeline {
  // If both ends lose power, no connection is left to back off.
  const losesPackets = (a: NodeId, b: NodeId): boolean =>
    outages.isPartitioned([a, b]) ||
    target.isPartitioned([a, b]) ||
    target.isPartitioned([b, a]) ||
    target.hasBlackhole([a, b]) ||
    target.hasBlackhole([b, a]) ||
    target.isOff(a) !== target.isOff(b);
  return new Timeline(underTest.system, {
    tiers,
    faults: underTest.faults,
    losesPackets: supports.runPrograms ? losesPackets : undefined,
    hasBadDisk: plan.badDisk !== undefined,
    isSkewDeclared: underTest.system.maxClockSkewMs !== undefined,
    awaitsOperator: () => groups.some(({ nodes }) => nodes.every((node) => cluster.faults.isBack?.(node) === false)),
    areAllMembers: () => cluster.faults.areAllMembers?.() === true,
  });
}

/** Null for a run without a liveness phase. */
function livenessOf({ plan, underTest: { system }, supports }: Parts, table: ServiceTable) {
  const { progress: phase } = plan;
  if (phase === null) return null;
  const progress = progressWatch(table, phase, {
    isServers: supports.runPrograms,
    isEveryNode: (system.everyNodeUpdates === true || system.everyNodeRecovers === true) && plan.badDisk === undefined,
    // While a node stays faulty, a system may serve only reads, unless it claims more.
    mustUpdate: phase.quorum.length === plan.nodes.length || isClaimed(system, 'majority-progress'),
  });
  if (plan.course.kind !== 'drawn') progress.begin(phase.fromMs);
  return progress;
}

type Liveness = ReturnType<typeof livenessOf>;

/** The liveness phase begins again when a node that has been starting for long is ready. A list has the phase as it was in the end. */
function postponeLiveness(progress: NonNullable<Liveness>, seen: Observations, nowMs: number): void {
  const phase = progress.phase();
  if (phase === null || nowMs < phase.fromMs + phase.settleMs || progress.hasServed()) return;
  const fromMs = Math.floor(Math.min(nowMs, startedAtMs(seen, phase.quorum)));
  if (fromMs > phase.fromMs + phase.settleMs / 2) progress.begin(fromMs);
}

function faultFreePeriodOf(
  { plan, rules, underTest: { system } }: Parts,
  seen: Observations,
  progress: Liveness,
  hasCrashed: boolean,
) {
  const { timeline } = seen;
  // The history lacks the slow networks before a liveness phase, and the faults that last through it.
  const phaseMs = rules.checks.includes('majority-progress') ? 0 : (progress?.phase()?.fromMs ?? Infinity);
  const sinceMs = Math.max(timeline.faultFreeSinceMs(), phaseMs);
  const isWhole = (plan.progress?.quorum ?? plan.nodes).length === plan.nodes.length;
  const hasLasting = timeline.healings.length === 1 && (!isWhole || hasLastingFaults(plan));
  if (sinceMs === Infinity || hasLasting || availabilityOf(system, plan.settings) !== undefined) return null;
  const isDamaged =
    timeline.lastingKind() !== undefined || timeline.nodes.some((node) => timeline.isOut(node)) || hasCrashed;
  return faultFreeSince(seen, sinceMs, isDamaged);
}

const checksMajority = ({ rules, supports, underTest: { system } }: Parts, { tiers }: ReplicationWatch): boolean =>
  rules.checks.includes('majority-progress') &&
  supports.observeService &&
  tiers.some(({ nodes }) => toleratesMinority(system, nodes.length));

/** A crash that the cluster has outlived is like a kill. It may be an accepted one, which must not hide a later outage of a test. */
const mayExplainOutage = ({ rules, supports }: Parts, table: ServiceTable, crashMs: number | undefined): boolean =>
  crashMs !== undefined &&
  !(rules.requiresCoverage && supports.restartAfterCrash && table.updates.hasServedSince(crashMs));

/** Returns a function for each completion, which measures the time from the healing to the first update. */
function recoveryTimer({ plan, timeouts, supports }: Parts, seen: Observations, slow: SlowRecoveries) {
  const { timeline, table } = seen;
  let isOver = timeouts.grace.afterHealing === 1 || !supports.observeService;
  return (nowMs: number): void => {
    const healedMs = (timeline.healings[0]?.time ?? Infinity) / 1e6;
    if (isOver || !timeline.hadFaults || !table.updates.hasServedSince(healedMs)) return;
    isOver = true;
    const tookMs = nowMs - Math.max(healedMs + timeline.backoffMs(healedMs), startedAtMs(seen));
    // A liveness phase judges only its second half.
    const defaultMs = (plan.progress === null ? 1 : 2) * timeouts.afterHealingMs;
    slow.add({ field: 'recoversWithinS', what: 'After the faults, no update succeeded', tookMs, defaultMs });
  };
}

export function serviceWatch(
  run: Parts,
  replication: ReplicationWatch,
  lastCrashMs: () => number | undefined,
): ServiceWatch {
  const { plan, underTest, timeouts, supports } = run;
  const { system, workload } = underTest;
  const { checks } = run.rules;
  const { view } = replication;
  const hasMajority = checksMajority(run, replication);
  const timeline = timelineOf(run, replication);
  const slow = new SlowRecoveries();
  const restarts = new RestartWatch({ startsWithinS: system.startsWithinS, grace: timeouts.grace.start, slow });
  const table = new ServiceTable({
    workload,
    isUpdate: view.isUpdate,
    isAvailable: (node) => !hasMajority || view.isAvailable(node),
  });
  const servers = supports.runPrograms ? plan.nodes.slice(0, plan.concurrency) : [];
  const seen = { system, timeouts, servers, timeline, table, restarts };
  const roles = plan.course.kind === 'listed' ? plan.course.rolesWithoutStandbys : undefined;
  const standbys = new StandbyWatch(system, table, roles);
  const reliability = new ReliabilityWatch();
  const refusals = new UndeclaredRefusals(workload);
  const majority = hasMajority
    ? majorityProgress(system, view, timeline, table, {
        checksAll: checks.includes('whole-cluster-progress'),
        grace: timeouts.grace.failover,
        slow,
        startedAtMs: (nodes) => startedAtMs(seen, nodes),
      })
    : null;
  const progress = livenessOf(run, table);
  const faultFree = (): FaultFreePeriod | null =>
    faultFreePeriodOf(run, seen, progress, mayExplainOutage(run, table, lastCrashMs()));
  const operations = new OperationsWatch(table, {
    faultFree,
    standbys,
    slow,
    isExcused: (one) => workload.isExcused?.(one) === true,
  });
  const timeRecovery = recoveryTimer(run, seen, slow);

  const onNemesis = (operation: Operation, nowMs: number): void => {
    if (timeline.isAffectedBy(operation)) {
      majority?.onFault(nowMs);
      operations.onFault(nowMs);
      standbys.onFault();
      reliability.onFault();
    }
    timeline.onNemesis(operation);
    table.phase.hadFault ||= baseName(faultStep(operation.f)?.kind ?? 'upgrade') !== 'upgrade';
    if (operation.f === 'heal' && progress?.phase() === null)
      progress.begin(Math.max(plan.progress?.fromMs ?? 0, Math.floor(nowMs)));
  };
  const onCall = (operation: Operation, nowMs: number): void => {
    const attempt = table.onOperation(operation);
    majority?.onCall(nowMs);
    if (attempt?.completion?.type === 'ok') progress?.onSuccess(attempt);
    if (attempt?.completion === undefined) return;
    const { node = '' } = attempt.call;
    if (table.nodes.get(node)?.last === attempt) restarts.onServed(node, attempt.atMs, nowMs);
    operations.onCompletion(attempt, nowMs);
    refusals.onCompletion(attempt.completion, attempt.isServed === true);
    if (supports.runPrograms) reliability.onCompletion(attempt);
    timeRecovery(nowMs);
  };
  return {
    servers,
    timeline,
    table,
    restarts,
    standbys,
    reliability,
    refusals,
    slow,
    operations,
    faultFree,
    startedAtMs: () => startedAtMs(seen),
    majority,
    progress,
    backoffMs: (nowMs) => majority?.backoffMs(nowMs) ?? 0,
    hasStalled: () => majority?.hasStalled() === true || operations.violation !== undefined,
    onOperation(operation) {
      const nowMs = operation.time / 1e6;
      if (progress !== null && plan.course.kind === 'drawn') postponeLiveness(progress, seen, nowMs);
      progress?.advance(nowMs);
      (operation.process === 'nemesis' ? onNemesis : onCall)(operation, nowMs);
    },
    onNodeEvent(event, atMs) {
      timeline.onNodeEvent(event, atMs);
      progress?.onNodeEvent(event, atMs);
      if (!supports.runPrograms) return;
      restarts.onNodeEvent(event, atMs);
      if (event.kind === 'probe' && event.name === versionProbe)
        table.enterPhase(restarts.phaseAmong(versionPhases(system, machinesOf(plan)), table.phases.has('new')), atMs);
    },
    onStatus: (node, _status, atMs) => restarts.onStatus(node, atMs),
    stop: () => operations.check(),
  };
}
