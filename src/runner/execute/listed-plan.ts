/** Turns a finished run into a plan that repeats it without drawing anything. */

import { isTimed, type RunPlan } from '../../store/plan.ts';
import { operationRecords } from './course.ts';
import type { Run } from './run.ts';
import { isIdleHold } from './run-faults.ts';
import { withVersion } from '../../store/plan-version.ts';

/** The plan with every operation and fault listed as it happened. */
export function listedPlan({ plan, faults, notes, time }: Run): RunPlan {
  if (plan.course.kind !== 'drawn') return plan;
  const operations = operationRecords(notes.log.history, plan);
  const { faults: all, healMs: healed } = faults.listed();
  const progress = notes.progress?.phase() ?? null;
  // A list ends with its last operation or healing. That may be before the crash that stopped a test, or the end of an outage.
  const endsEarly =
    healed.length === 0 && progress === null && (isTimed(plan.course) || notes.replication.hasMajorityStalled());
  const healMs = endsEarly ? [Math.floor(time.nowMs()) + 1] : healed;
  const course = { kind: 'listed', operations, faults: all.filter((one) => !isIdleHold(one)), healMs } as const;
  // Otherwise the list would end at the first violation, and the run did not.
  const goesOn = isTimed(plan.course) && plan.failFast === undefined && { failFast: false };
  return withVersion({ ...plan, ...goesOn, progress, course });
}
