/** The pass that makes a plan minimal in few runs, for plans whose runs are costly. */

import { withSchedule, type ListedPlan } from './edits.ts';
import type { Pass } from './shrinker.ts';

/** It gives up after this share of the budget without progress, unless the rest should be enough to finish. */
const patience = 0.2;

const countOf = ({ course }: ListedPlan): number =>
  course.operations.length + course.faults.length + course.healMs.length;

/** Items are counted from the last operation to the first, and then in the same way through faults and healings. */
function without(plan: ListedPlan, from: number, count: number): ListedPlan {
  const { operations, faults, healMs } = plan.course;
  const rest = <Item>(items: readonly Item[], before: number): readonly Item[] =>
    items.filter((_, i) => {
      const position = before + items.length - 1 - i;
      return position < from || position >= from + count;
    });
  return withSchedule(plan, {
    operations: rest(operations, 0),
    faults: rest(faults, operations.length),
    healMs: rest(healMs, operations.length + faults.length),
  });
}

/**
 * Goes round the items until each has been needed since the last removal. Delta debugging would try all its chunks again
 * after every removal, which takes twice the runs. Chunks double while they can be removed, since neighbours mostly matter alike.
 */
export const removeEachItem: Pass = async ({ best, fails, isOutOfTime, runsLeft, withPatience }) => {
  const hasStalled = withPatience(patience).isOutOfTime;
  const first = Math.max(1, best().course.operations.length >> 2);
  for (let [at, chunk, needed] = [0, first, 0]; needed < countOf(best()) && !isOutOfTime();) {
    if (runsLeft() < countOf(best()) - needed && hasStalled()) return;
    if (at >= countOf(best())) at = 0;
    if (await fails(without(best(), at, chunk))) [chunk, needed] = [2 * chunk, 0];
    else if (chunk > 1) chunk = Math.ceil(chunk / 4);
    else [at, needed] = [at + 1, needed + 1];
  }
};
