/** Questions about the faults that a plan schedules or lists. */

import { traitorsIn } from '../../../nemesis/faults/byzantine.ts';
import { isSiteHold, type FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { RunPlan } from '../../store/plan.ts';

/** A hold that has ended without stopping a call, or whose site was not reached. */
export const isIdleHold = (record: FaultRecord): boolean =>
  isSiteHold(record)
    ? !('reachedMs' in record)
    : record.kind === 'hold' && record.untilMs !== null && !('before' in record);

/** The Byzantine behaviour of each Byzantine node. */
export function traitorsOf({ course }: RunPlan): Readonly<Record<NodeId, string>> {
  if (course.kind === 'steps') return {};
  if (course.kind === 'drawn') return traitorsIn(course.schedule);
  return Object.fromEntries(
    course.faults.flatMap((fault) => (fault.kind === 'byzantine' ? [[fault.node, fault.traitor]] : [])),
  );
}
