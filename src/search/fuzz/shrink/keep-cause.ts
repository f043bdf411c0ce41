/** Keeps shrinking from arriving at another bug that fails the same checker. */

import { causeIn } from '../../../core/subclass.ts';
import { factorsOf, withoutFactors } from '../../../runner/causes/factors.ts';
import { anomalyOf } from '../../../runner/causes/wrong-data.ts';
import { isOfClass } from '../../../store/failures.ts';
import type { Outcome } from '../../../runner/execute/outcome.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import type { ListedPlan } from '../../shrink/edits.ts';
import { anyFails, type Pass } from '../../shrink/shrinker.ts';

/** Removes what the cause does not need, so that bugs which need it can't show. */
export const removeOtherFactors =
  ({ system }: SystemUnderTest): Pass =>
  async (shrinker) => {
    const { needs } = causeIn(shrinker.failure) ?? {};
    if (needs === undefined) return;
    const plan = shrinker.best();
    // The user may have ruled out the faults that the run does not have.
    const candidates = [[], plan.course.faults.map(({ kind }) => kind)].map((standIns) => {
      const all = factorsOf(plan, system, standIns);
      const kept = all.filter(({ name }) => needs.includes(name)).flatMap(({ name, refines }) => [name, refines]);
      return withoutFactors(
        plan,
        all.filter(({ name }) => !kept.includes(name)),
      );
    });
    await anyFails(
      shrinker,
      candidates.filter((candidate) => candidate !== plan),
    );
  };

/** Whether a failing candidate has the anomaly of the class, and loses it without what the cause needs. `run` gives null if it breaks. */
export async function keepsCause(
  { plan, outcome }: { readonly plan: ListedPlan; readonly outcome: Outcome },
  underTest: SystemUnderTest,
  failure: string,
  run: (plan: ListedPlan) => Promise<Outcome | null>,
): Promise<boolean> {
  const cause = causeIn(failure);
  if (cause === undefined) return true;
  const hasAnomaly = (one: Outcome | null): boolean =>
    one?.failures.some(
      (found) => isOfClass(found, failure) && anomalyOf(found, one.history, underTest) === cause.anomaly,
    ) === true;
  if (!hasAnomaly(outcome)) return false;
  if (cause.needs.length === 0) return true;
  const needed = factorsOf(plan, underTest.system).filter(({ name }) => cause.needs.includes(name));
  return needed.length > 0 && !hasAnomaly(await run(withoutFactors(plan, needed)));
}
