/** Feeds the events of a run to the timeline and the table, and sets up the checks that compare the two. */

import type { NemesisTarget } from '../../../../nemesis/fault.ts';
import type { NodeId } from '../../../../systems/protocol.ts';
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
import { isModulePath } from '../../resolve/modules.ts';
import type { replicationWatch } from '../replication/watch.ts';
import { majorityProgress } from './majority-progress.ts';
import { OperationsWatch, type Calm } from './operations.ts';
import { progressWatch } from './progress.ts';
import { RestartWatch } from './restart-watch.ts';
import { ServiceTable } from './table.ts';
import { Timeline } from './timeline.ts';

interface Parts {
  readonly plan: RunPlan;
  readonly subject: Subject;
  readonly cluster: Cluster;
  readonly rules: RunRules;
  readonly demands: { readonly isLess: boolean };
  readonly timeouts: Timeouts;
  readonly can: Pick<Abilities, 'runPrograms' | 'observeService'>;
  readonly faults: { readonly target: NemesisTarget };
}

type Replication = ReturnType<typeof replicationWatch>;

function timelineOf(
  { plan, subject, cluster, rules, can, faults: { target } }: Parts,
  { tiers, groups }: Replication,
): Timeline {
  // If both ends lose power, no connection is left to back off.
  const losesPackets = (a: NodeId, b: NodeId): boolean =>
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

export function serviceWatch(run: Parts, replication: Replication, hasCrashed: () => boolean) {
  const { plan, subject, rules, timeouts, can } = run;
  const { system, workload } = subject;
  const { view, tiers } = replication;
  const servesUnderFaults = rules.checks.includes('majority-progress');
  const hasMajority =
    servesUnderFaults && can.observeService && tiers.some(({ nodes }) => toleratesMinority(system, nodes.length));
  const timeline = timelineOf(run, replication);
  const restarts = new RestartWatch();
  const table = new ServiceTable({
    workload,
    isUsersWorkload: isModulePath(plan.workload),
    isUpdate: view.isUpdate,
    isAvailable: (node) => !hasMajority || view.isAvailable(node),
  });
  const majority = hasMajority
    ? majorityProgress(system, view, timeline, table, rules.checks.includes('whole-cluster-progress'))
    : null;
  const isWhole = (plan.progress?.quorum ?? plan.nodes).length === plan.nodes.length;
  const progress =
    plan.progress &&
    progressWatch(table, plan.progress, {
      isServers: can.runPrograms,
      isEveryNode: system.everyNodeRecovers === true && plan.badDisk === undefined,
      // While a node stays faulty, a system may serve only reads, unless it claims more.
      mustUpdate: isWhole || isClaimed(system, 'majority-progress'),
    });
  if (plan.course.kind !== 'drawn') progress?.begin(plan.progress?.fromMs ?? 0);

  const servers = can.runPrograms ? plan.nodes.slice(0, plan.concurrency) : [];
  const calm = (): Calm | null => {
    // The history lacks the slow networks before a liveness phase, and the faults that last through it.
    const sinceMs = Math.max(timeline.calmSinceMs(), servesUnderFaults ? 0 : (progress?.phase()?.fromMs ?? Infinity));
    const hasLasting =
      timeline.healings.length === 1 && (!isWhole || (plan.course.kind === 'drawn' && plan.course.lasting.length > 0));
    if (sinceMs === Infinity || hasLasting || system.availability?.(plan.settings) !== undefined) return null;
    // A node that serves some calls may still be starting, but only the definition can ask for time for that.
    const isSlow = system.startsWithinS !== undefined;
    const startsMs = [...restarts.silentSinceMs].flatMap(([node, atMs]) =>
      !isSlow && table.nodes.get(node)?.hasServedSince(atMs) ? [] : atMs,
    );
    const startedMs = Math.max(...startsMs) + restarts.limitMs(system.startsWithinS);
    const isDamaged =
      timeline.lastingKind() !== undefined || timeline.nodes.some((node) => timeline.isOut(node)) || hasCrashed();
    return {
      sinceMs,
      fromMs: Math.max(sinceMs + timeline.backoffMs(sinceMs), startedMs - (isSlow ? 0 : timeouts.unservedMs)),
      limitMs: timeouts.unservedMs,
      tried: servers.filter((node) => !timeline.isOut(node)),
      isDue:
        system.recoversWithinS !== undefined ||
        (isSlow && startsMs.length > 0) ||
        table.phase.name !== 'old' ||
        table.all.hasServedSince(sinceMs),
      isStrict: rules.checks.includes('service') && !isDamaged,
    };
  };
  const operations = new OperationsWatch(system, table, {
    calm,
    servers,
    isLinearizable: !run.demands.isLess,
    isExcused: (one) => workload.isExcused?.(one) === true,
  });

  const onNemesis = (operation: Operation, nowMs: number): void => {
    if (timeline.isAffectedBy(operation)) {
      majority?.onFault(nowMs);
      operations.onFault();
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
    if (attempt?.completion !== undefined) operations.onCompletion(attempt, nowMs);
  };
  return {
    timeline,
    table,
    restarts,
    operations,
    calm,
    /** Null if outages under faults are not judged in this run. */
    majority,
    /** Null for a run without a liveness phase. */
    progress,
    backoffMs: (nowMs: number): number => majority?.backoffMs(nowMs) ?? 0,
    hasStalled: (): boolean => majority?.hasStalled() === true || operations.violation !== undefined,
    onOperation(operation: Operation): void {
      const nowMs = operation.time / 1e6;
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
