/**
 * A run of replicated servers ends with a long wait, for progress or for replicas to agree, which takes most of a
 * candidate's time. So candidates wait only a little longer than the cluster needed for its elections. Plans keep their
 * full timeouts, and are shortened only to be run.
 */

import type { Election } from '../../runner/watch/replication/watch.ts';
import type { OperationRecord } from '../../store/plan.ts';
import { withSchedule, type ListedPlan } from './edits.ts';

/** The first wait is this multiple of the slowest election, and each further one of the wait before. */
const factor = 2;

/** For each event that led to an election, how long that took. `startMs` is how long the nodes took to start. */
function electionTimesMs({ course }: ListedPlan, elections: readonly Election[], startMs: number): readonly number[] {
  const changes = course.faults.flatMap(({ atMs, untilMs }) => [atMs, untilMs ?? atMs]);
  const moments = [-startMs, ...changes, ...course.healMs].sort((a, b) => a - b);
  return moments.flatMap((fromMs, i) => {
    const first = elections.find(({ atMs }) => atMs > fromMs && atMs <= (moments[i + 1] ?? Infinity));
    return first === undefined ? [] : [first.atMs - fromMs];
  });
}

/**
 * The waits to try in place of `fullMs`, the shortest first. Empty if none would save at least half, or if the run had no
 * election to measure.
 */
export function shortWaitsMs(
  plan: ListedPlan,
  { elections, startMs }: { readonly elections: readonly Election[]; readonly startMs: number },
  fullMs: number,
): readonly number[] {
  const slowestMs = Math.max(0, ...electionTimesMs(plan, elections, startMs));
  const waits: number[] = [];
  for (let ms = factor * Math.ceil(slowestMs); ms > 0 && ms <= fullMs / 2; ms *= factor) waits.push(ms);
  return waits;
}

/** Cuts both halves of the liveness phase to their first `waitMs`, and ends the plan there. */
export function withShortProgress(plan: ListedPlan, waitMs: number): ListedPlan {
  const { progress, course } = plan;
  if (progress === null) return plan;
  const { fromMs, settleMs } = progress;
  const shortened = (operation: OperationRecord): readonly OperationRecord[] => {
    if (operation.atMs < fromMs + waitMs) return [operation];
    const lateMs = operation.atMs - (fromMs + settleMs);
    return lateMs >= 0 && lateMs < waitMs ? [{ ...operation, atMs: fromMs + waitMs + lateMs }] : [];
  };
  return {
    ...withSchedule(plan, {
      operations: course.operations.flatMap(shortened),
      healMs: course.healMs.filter((atMs) => atMs < fromMs + waitMs),
    }),
    progress: { ...progress, settleMs: waitMs },
  };
}
