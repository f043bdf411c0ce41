/** Short runs of trials for the tests of services without a model. */

import { systemUnderTestOf } from '../../../../src/runner/resolve/extensions.ts';
import { resolveFuzz, type FuzzOptions } from '../../../../src/search/fuzz/resolve/campaign-options.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../../../src/search/fuzz/execute/work.ts';
import type { RunPlan, Trials } from '../../../../src/store/plan.ts';

export async function trialPlan(options: FuzzOptions, trials: Partial<Trials> = {}, seed = 1): Promise<RunPlan> {
  const plan = (await drawFor((await resolveFuzz(options)).requested))(seed);
  const { course } = plan;
  if (course.kind !== 'drawn' || course.trials === undefined) throw new Error('it has no trials');
  return { ...plan, progress: null, course: { ...course, trials: { ...course.trials, ...trials } } };
}

export const run = async (plan: RunPlan) => simulate(plan, await systemUnderTestOf(plan));
