/** Feeds the events of a run to the timeline and the table, and sets up the checks that compare the two. */

import type { NemesisTarget } from '../../../../nemesis/fault.ts';
import type { NodeId } from '../../../../systems/protocol.ts';
import { rolesOf } from '../../../../systems/roles.ts';
import { versionPhases } from '../../../../systems/version-phases.ts';
import type { Cluster, NodeEvent } from '../../../cluster/cluster.ts';
import { versionProbe } from '../../../core/roles.ts';
import { baseName, faultStep } from '../../../history/nemesis-record.ts';
import type { Operation } from '../../../history/operation.ts';
import { machinesOf, type RunPlan } from '../../../store/plan.ts';
import type { RunRules } from '../../../store/rules.ts';
import type { Timeouts } from '../../plan/timeouts.ts';
import type { Abilities } from '../../resolve/abilities.ts';
import { isClaimed, toleratesMinority } from '../../resolve/claims.ts';
import type { Subject } from '../../resolve/extensions.ts';
import type { replicationWatch } from '../replication/watch.ts';
import { calmSince, startedAtMs, type Calm, type Observations } from './calm.ts';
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

interface Parts {
  readonly plan: RunPlan;
  readonly subject: Subject;
  readonly cluster: Cluster;
  readonly rules: RunRules;
  readonly timeouts: Timeouts;
  readonly can: Pick<Abilities, 'runPrograms' | 'observeService'>;
  readonly faults: { readonly target: NemesisTarget };
}

type Replication = ReturnType<typeof replicationWatch>;

function timelineOf(
  { plan, subject, cluster, rules, can, faults: { target } }: Parts,
  { tiers, groups, outages }: Replication,
): Timeline {
  // If both ends lose power, no connection is left to back off.
  const losesPackets = (a: NodeId, b: NodeId): boolean =>
    outages.isPartitioned([a, b]) ||
    target.isPartitioned?.([a, b]) === true ||
    target.isPartitioned?.([b, a]) === true ||
    target.hasBlackhole?.([a, b]) === true ||
    target.hasBlackhole?.([b, a]) === true ||
    target.isOff?.(a) !== target.isOff?.(b);
  return new Timeline(subject.system, {
    tiers,
    faults: subject.faults,
    losesPackets: can.runPrograms ? losesPackets : undefined,
    hasBadDisk: plan.badDisk !== undefined,
    isSkewDeclared: rules.checks.includes('service') && subject.system.maxClockSkewMs !== undefined,
    awaitsOperator: () => groups.some(({ nodes }) => nodes.every((node) => cluster.faults.isBack?.(node) === false)),
    areAllMembers: () => cluster.faults.areAllMembers?.() === true,
  });
}

/** Lists of version 8 lack the field, and their failures relied on an inference from the order of updates. */
function storedRoles({ course, version, found }: RunPlan, system: Subject['system']): readonly string[] | undefined {
  if (course.kind !== 'listed') return undefined;
  const isOfOneNode = version < 9 && found?.failure.includes('at one node') === true;
  return course.rolesWithoutStandbys ?? (isOfOneNode ? ['', ...Object.keys(rolesOf(system))] : undefined);
}

/** Null for a run without a liveness phase. */
function livenessOf({ plan, subject: { system }, can }: Parts, table: ServiceTable) {
  const { progress: phase } = plan;
  if (phase === null) return null;
  const progress = progressWatch(table, phase, {
    isServers: can.runPrograms,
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

function calmOf({ plan, subject: { system } }: Parts, seen: Observations, progress: Liveness, hasCrashed: boolean) {
  const { timeline, checks } = seen;
  // The history lacks the slow networks before a liveness phase, and the faults that last through it.
  const phaseMs = checks.includes('majority-progress') ? 0 : (progress?.phase()?.fromMs ?? Infinity);
  const sinceMs = Math.max(timeline.calmSinceMs(), phaseMs);
  const isWhole = (plan.progress?.quorum ?? plan.nodes).length === plan.nodes.length;
  const hasLasting =
    timeline.healings.length === 1 && (!isWhole || (plan.course.kind === 'drawn' && plan.course.lasting.length > 0));
  if (sinceMs === Infinity || hasLasting || system.availability?.(plan.settings) !== undefined) return null;
  const isDamaged =
    timeline.lastingKind() !== undefined || timeline.nodes.some((node) => timeline.isOut(node)) || hasCrashed;
  return calmSince(seen, sinceMs, isDamaged);
}

/** Returns a function for each completion, which measures the time from the healing to the first update. */
function recoveryTimer({ plan, timeouts, can }: Parts, seen: Observations, slow: SlowRecoveries) {
  const { timeline, table } = seen;
  let isOver = timeouts.grace.afterHealing === 1 || !can.observeService;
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

export function serviceWatch(run: Parts, replication: Replication, hasCrashed: () => boolean) {
  const { plan, subject, timeouts, can } = run;
  const { system, workload } = subject;
  const { checks } = run.rules;
  const { view, tiers } = replication;
  const hasMajority =
    checks.includes('majority-progress') &&
    can.observeService &&
    tiers.some(({ nodes }) => toleratesMinority(system, nodes.length));
  const timeline = timelineOf(run, replication);
  const slow = new SlowRecoveries();
  const restarts = new RestartWatch({ startsWithinS: system.startsWithinS, grace: timeouts.grace.start, slow });
  const table = new ServiceTable({
    workload,
    isUpdate: view.isUpdate,
    isAvailable: (node) => !hasMajority || view.isAvailable(node),
  });
  const servers = can.runPrograms ? plan.nodes.slice(0, plan.concurrency) : [];
  const seen = { system, checks, timeouts, servers, timeline, table, restarts };
  const standbys = new StandbyWatch(system, table, storedRoles(plan, system));
  const reliability = new ReliabilityWatch();
  const refusals = new UndeclaredRefusals(workload);
  const majority = hasMajority
    ? majorityProgress(system, view, timeline, table, {
        judgesAll: checks.includes('whole-cluster-progress'),
        grace: timeouts.grace.failover,
        slow,
        startedAtMs: (nodes) => startedAtMs(seen, nodes),
      })
    : null;
  const progress = livenessOf(run, table);
  const calm = (): Calm | null => calmOf(run, seen, progress, hasCrashed());
  const operations = new OperationsWatch(table, {
    calm,
    standbys,
    slow,
    excusesOldSessions: checks.includes('asks-nodes'),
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
    if (can.runPrograms) reliability.onCompletion(attempt);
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
    calm,
    startedAtMs: (): number => startedAtMs(seen),
    /** Null if outages under faults are not judged in this run. */
    majority,
    /** Null for a run without a liveness phase. */
    progress,
    backoffMs: (nowMs: number): number => majority?.backoffMs(nowMs) ?? 0,
    hasStalled: (): boolean => majority?.hasStalled() === true || operations.violation !== undefined,
    onOperation(operation: Operation): void {
      const nowMs = operation.time / 1e6;
      if (progress !== null && plan.course.kind === 'drawn') postponeLiveness(progress, seen, nowMs);
      progress?.advance(nowMs);
      (operation.process === 'nemesis' ? onNemesis : onCall)(operation, nowMs);
    },
    onNodeEvent(event: NodeEvent, atMs: number): void {
      timeline.onNodeEvent(event, atMs);
      progress?.onNodeEvent(event, atMs);
      if (!can.runPrograms) return;
      restarts.onNodeEvent(event, atMs);
      if (event.kind === 'probe' && event.name === versionProbe)
        table.enterPhase(restarts.phaseAmong(versionPhases(system, machinesOf(plan)), table.phases.has('new')), atMs);
    },
  };
}
