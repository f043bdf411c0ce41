/** The liveness phase of a run. It begins at the actual healing or after the last trial, and a listed plan has that time. */

import type { NodeEvent } from '../../cluster/cluster.ts';
import type { Operation } from '../../history/operation.ts';
import { type ProgressPhase, type RunPlan } from '../../store/plan.ts';
import { progressEndMs, progressWatch, type ProgressFailure } from '../check/liveness.ts';

export function progressPhase(plan: RunPlan, planned: ProgressPhase, options: Parameters<typeof progressWatch>[1]) {
  let phase: ProgressPhase | null = null;
  let watch: ReturnType<typeof progressWatch> | null = null;
  /** The events before the phase, which the watch gets when it begins. */
  const earlier: ((begun: NonNullable<typeof watch>) => void)[] = [];
  const begin = (fromMs: number): void => {
    phase = { ...planned, fromMs };
    watch = progressWatch(phase, options);
    for (const tell of earlier.splice(0)) tell(watch);
  };
  if (plan.course.kind !== 'drawn') begin(planned.fromMs);
  return {
    begin,
    /** Null if it has not begun. */
    phase: (): ProgressPhase | null => phase,
    onOperation(operation: Operation): void {
      const { process, f, time } = operation;
      if (watch === null && process === 'nemesis' && f === 'heal')
        begin(Math.max(planned.fromMs, Math.floor(time / 1e6)));
      if (watch === null) earlier.push((begun) => begun.onOperation(operation));
      else watch.onOperation(operation);
    },
    onNodeEvent(event: NodeEvent, atMs: number): void {
      if (watch === null) earlier.push((begun) => begun.onNodeEvent(event, atMs));
      else watch.onNodeEvent(event, atMs);
    },
    isOver: (atMs: number): boolean => watch?.isOver(atMs) ?? false,
    hasServed: (): boolean => watch?.hasServed() ?? false,
    /** The deadline of the phase, unless it has not begun or clients have been served. */
    unservedAtMs: (): number | null => (phase === null || watch?.hasServed() === true ? null : progressEndMs(phase)),
    failure: (endMs: number): ProgressFailure | null => watch?.failure(endMs) ?? null,
  };
}
