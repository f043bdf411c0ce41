/** Decides how long clients go on after the faults: until they are served, or until an outage can be judged. */

import { overrunMs } from '../../../nemesis/scenarios/waits.ts';
import { stretched } from '../../cluster/timeouts.ts';
import { lostNodes } from '../../history/nemesis-record.ts';
import type { WorkloadOptions } from '../../workloads/workload.ts';
import { mayBeUnavailable } from '../check/bad-disk.ts';
import type { Run } from './run.ts';

const firstCallWithinMs = 1000;

/**
 * Successes show recovery only where results must be current. A lagging replica, or a queue that has yet to redeliver a
 * message, also responds; such systems get the whole time after a fault.
 */
function hasRecovered({ plan, subject, demands, notes }: Run, healedMs: number): boolean {
  const { table, timeline } = notes.service;
  if (!timeline.hadFaults) return true;
  const lost = lostNodes(timeline.healings);
  return (
    demands.checkers.some(({ holdsIf }) => holdsIf === 'linearizable') &&
    plan.nodes
      .slice(0, plan.concurrency)
      .every((node) => lost.includes(node) || table.nodes.get(node)?.hasServedSince(healedMs)) &&
    (!subject.workload.updates?.length || [...table.updatesByKind.values()].some((row) => row.hasServedSince(healedMs)))
  );
}

/** The time to recover counts from the actual healing, since on a slow system faults outlast their period. */
export function isRecoveryOver(run: Run): boolean {
  const { afterHealingMs, declaredRecoveryMs } = run.timeouts;
  const { service, replication } = run.notes;
  const [healing] = service.timeline.healings;
  if (healing === undefined) return false;
  const nowMs = run.time.nowMs();
  const healedMs = healing.time / 1e6;
  const limitMs = stretched(run.cluster.clock, afterHealingMs, run.time.startMs() + healedMs);
  if (nowMs >= healedMs + limitMs + service.backoffMs(healedMs) + overrunMs || hasRecovered(run, healedMs)) return true;
  // After a healing beyond the time limit, as a slow shutdown causes, clients are not idle: they have had no turn yet.
  const isIdle = nowMs >= healedMs + firstCallWithinMs && replication.view.isIdle(healedMs);
  return nowMs >= healedMs + declaredRecoveryMs && (replication.view.isServing(healedMs) || isIdle);
}

/**
 * Returns whether all clients have made new calls for `forMs` since the healing. `everyCallReturns` needs such calls:
 * one that a fault has met may be excused, and it blocks its client for longer than the time to recover.
 */
export function callsAfterHealing({ notes: { service }, time }: Run, forMs: number): () => boolean {
  let sinceMs: number | undefined;
  return () => {
    const [healing] = service.timeline.healings;
    if (healing === undefined || [...service.table.pending.values()].some(({ call }) => call.index < healing.index))
      return false;
    return time.nowMs() >= (sinceMs ??= time.nowMs()) + forMs;
  };
}

/** Returns whether clients may stop. After `isOver`, they go on while some calls keep failing. */
export function untilAllServed(run: Run, isOver: () => boolean): () => boolean {
  const { operations, progress, hasStalled } = run.notes.service;
  let isDecided: (() => boolean) | undefined;
  return () => {
    if (isDecided === undefined && !isOver()) return false;
    isDecided ??=
      mayBeUnavailable(run) || hasStalled() || progress?.failure(run.time.nowMs())
        ? () => true
        : operations.watchSuspects(run.time.nowMs, { isFinal: true });
    return isDecided();
  };
}

/** With these options, failed reads are retried until their outage can be judged. */
export function untilJudged({ notes: { service }, time }: Run, options: WorkloadOptions): WorkloadOptions {
  const calm = service.calm();
  if (calm?.isStrict !== true || !calm.isDue || service.hasStalled()) return options;
  // The last retry has to begin after the limit.
  return { ...options, recoversWithinS: (Math.max(0, calm.fromMs - time.nowMs()) + calm.limitMs) / 1000 + 10 };
}
