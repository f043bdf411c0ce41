/**
 * Edits of plans with holds at sites. A program gets to a site in its own time, while the fault that follows has a fixed
 * one. So after a change of the plan or the program, a probing run finds that time again.
 */

import { siteHoldsIn, type SiteRecord } from '../../../nemesis/target/primitive-faults.ts';
import type { OperationRecord } from '../../store/plan.ts';
import { moved, until, withSchedule, type ListedPlan } from './edits.ts';
import { setUpMs } from './episodes.ts';
import type { Shrinker } from './shrinker.ts';

/** How much longer a probe waits for its site. */
const probeMs = 6000;
/** For one candidate. Each costs two runs. */
const probesMax = 2;
const loadGapMs = 30;

const reachedAtMs = ({ atMs, reachedMs = 0 }: SiteRecord): number => atMs + reachedMs;

export const withHold = (plan: ListedPlan, hold: SiteRecord, changes: Partial<SiteRecord>): ListedPlan =>
  withSchedule(plan, {
    faults: plan.course.faults.map((fault) => (fault === hold ? { ...hold, ...changes } : fault)),
  });

/** The plan up to the moment at which the hold was reached, which then goes on waiting. */
export function probeOf(plan: ListedPlan, hold: SiteRecord): ListedPlan {
  const untilMs = Math.ceil(reachedAtMs(hold)) + probeMs;
  const cut = until({ ...withHold(plan, hold, { untilMs }), progress: null }, reachedAtMs(hold));
  return withSchedule(cut, { healMs: [...cut.course.healMs, untilMs] });
}

/**
 * Plans for a hold that is now reached after `reachedMs`. If a timer leads to the site, the calls just before it have to
 * move too; if those calls do, they have to stay.
 */
export function retimed(plan: ListedPlan, hold: SiteRecord, reachedMs: number): readonly ListedPlan[] {
  const byMs = reachedMs - (hold.reachedMs ?? 0);
  if (byMs <= 0) return [];
  const progress = plan.progress && { ...plan.progress, fromMs: plan.progress.fromMs + byMs };
  const updated = { ...withHold(plan, hold, { reachedMs }), progress };
  return [reachedAtMs(hold) - setUpMs, reachedAtMs(hold)].map((fromMs) =>
    moved(updated, (atMs) => (atMs > fromMs && atMs !== hold.atMs ? atMs + byMs : atMs)),
  );
}

/** The plan with these calls, one after the other, in the period. */
function withLoad(plan: ListedPlan, load: readonly OperationRecord[], fromMs: number, toMs: number): ListedPlan {
  const added = load
    .map((call, i) => ({ ...call, atMs: fromMs + (i + 1) * loadGapMs }))
    .filter(({ atMs }) => atMs <= toMs);
  return withSchedule(plan, { operations: [...plan.course.operations, ...added].sort((a, b) => a.atMs - b.atMs) });
}

/** The updates of `original` that the candidate lacks. Any other could write a value twice, which checkers don't expect. */
function removedUpdates(original: ListedPlan, candidate: ListedPlan): readonly OperationRecord[] {
  const idOf = ({ f, key, value }: OperationRecord): string => JSON.stringify([f, key, value]);
  const kept = new Set(candidate.course.operations.map(idOf));
  return original.course.operations.filter((call) => call.f !== 'read' && !kept.has(idOf(call)));
}

/**
 * If a candidate passes because a hold is no longer reached, tries it again with more time for that hold. Removed updates
 * fill that time, since sites such as those of a snapshot come only after so many.
 */
export function reachingHolds(shrinker: Shrinker): Shrinker {
  const { injectedBy, isOutOfTime, best } = shrinker;
  if (injectedBy === undefined) return shrinker;
  const fails = async (plan: ListedPlan, retimedUpTo: number, probesLeft: number): Promise<boolean> => {
    if (await shrinker.fails(plan)) return true;
    const holds = siteHoldsIn(plan.course.faults);
    if (isOutOfTime() || probesLeft === 0 || holds.length === 0) return false;
    const index = siteHoldsIn(await injectedBy(plan)).findIndex(({ reachedMs }) => reachedMs === undefined);
    const hold = holds[index];
    if (hold === undefined || index <= retimedUpTo) return false;
    const load = removedUpdates(best(), plan);
    const fromMs = reachedAtMs(hold);
    const probe = withLoad(probeOf(plan, hold), load, fromMs, fromMs + probeMs);
    const reachedMs = siteHoldsIn(await injectedBy(probe))[index]?.reachedMs ?? 0;
    const later = retimed(plan, hold, reachedMs).at(-1);
    return later !== undefined && fails(withLoad(later, load, fromMs, hold.atMs + reachedMs), index, probesLeft - 1);
  };
  return { ...shrinker, fails: (plan) => fails(plan, -1, probesMax) };
}
