/** The original of a shrunk plan: the drawn plan that found its failure, stored as `scenario`. It chooses its calls and faults as the run goes. */

import { originalFields, type OriginalPlan, type RunPlan } from './plan.ts';

const isOriginalField = ([name]: readonly [string, unknown]): boolean => originalFields.some((field) => field === name);

/** Leaves the plan as it is if `drawn` has faults of the user's own, since an original can't name code. */
export function withOriginal<Plan extends RunPlan>(plan: Plan, drawn: RunPlan): Plan {
  if (drawn.course.kind !== 'drawn' || (drawn.course.faultModules ?? []).length > 0) return plan;
  const { lastCallMs: _, knownStalls: _known, ...whole } = drawn.course;
  const { trials, scenarios } = whole;
  // The ids of the sites that a campaign has tried belong to one build.
  const course = {
    ...whole,
    ...(scenarios?.triedSites && { scenarios: { ...scenarios, triedSites: [] } }),
    ...(trials && { trials: { ...trials, violations: 1 } }),
  };
  const settings = Object.fromEntries(Object.entries(drawn.settings).filter(([name]) => !(name in plan.settings)));
  const scenario = Object.fromEntries(Object.entries({ ...drawn, settings, course }).filter(isOriginalField));
  return { ...plan, scenario: scenario as unknown as OriginalPlan };
}

/** The original as a plan of its own, for the same system, workload, mutant and settings. Null if there is none. */
export function originalPlan({ scenario, measured: _, ...plan }: RunPlan): RunPlan | null {
  if (scenario === undefined) return null;
  const shared = Object.entries(plan).filter((entry) => !isOriginalField(entry));
  const own = Object.entries(scenario).filter(isOriginalField);
  const settings = { ...scenario.settings, ...plan.settings };
  return { ...(Object.fromEntries([...shared, ...own]) as unknown as RunPlan), settings };
}
