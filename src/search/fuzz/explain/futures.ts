/** Decides which futures of a failing run to simulate: of the whole run, without each fault, and from each moment. */

import { formatPrimitiveFault } from '../../../../nemesis/target/primitive-faults.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import { isOfClass } from '../../../store/failures.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { simulate } from '../execute/simulate.ts';
import type { PlacedFault } from './good-run.ts';
import { likelihoods, type LikelihoodOptions, type Likelihoods } from './likelihood.ts';
import { featuresOfSystem } from '../../../runner/resolve/features.ts';

interface Sampling extends Pick<LikelihoodOptions, 'futures' | 'onProgress'> {
  readonly underTest: SystemUnderTest;
  readonly failure: string;
  /** Whether this share of the budget is used up. */
  readonly isOver: (share: number) => boolean;
}

/** If this many futures of the whole run (or half of `futures`) all fail, the schedule alone causes the failure. */
const certainAfter = 10;

/** The likelihood of the failure from each of `moments`, and without each fault. */
export async function sampleFutures(
  plan: RunPlan,
  moments: readonly number[],
  { underTest, failure, futures, isOver, onProgress }: Sampling,
): Promise<{ readonly result: Likelihoods; readonly withoutOne: readonly PlacedFault[] }> {
  const fails = async (variant: RunPlan, atMs: number, salt: number): Promise<boolean> => {
    // A future that breaks counts as not failing; the others give enough evidence.
    const future = await simulate(variant, underTest, { anew: { atMs, salt } }).catch(() => null);
    return future?.failures.some((each) => isOfClass(each, failure)) ?? false;
  };
  const few = Math.ceil(futures / 4);
  const enough = Math.max(few, Math.min(Math.ceil(futures / 2), certainAfter));
  /** The futures of the whole run, by their salt from 1 on. */
  const whole: boolean[] = [];
  while ((whole.length < few || (whole.length < enough && whole.every(Boolean))) && !isOver(0.5)) {
    whole.push(await fails(plan, 0, whole.length + 1));
    onProgress?.({ runs: whole.length, moments: 1 });
  }
  const isCertain = whole.length === enough && whole.every(Boolean);
  const isFrugal = !featuresOfSystem(underTest.system).affordManyRuns;
  // Against a certain failure, a few futures that all pass are a clear difference.
  const stopsEarly = isCertain && isFrugal;
  // If no future of the unchanged plan fails, removing a fault can't make a difference.
  const withoutOne = whole.includes(true)
    ? await withoutEachFault(plan, [few, futures], {
        fails: (variant, salt) => fails(variant, 0, salt),
        isEnough: ({ futures: done, failed }) =>
          isOver(0.5) || (stopsEarly && done >= few && (failed === 0 || failed === done)),
      })
    : [];
  if (isCertain) {
    const points = [
      { atMs: 0, futures: enough, failed: enough },
      { atMs: moments.at(-1) ?? 0, futures: 0, failed: 0 },
    ];
    return { result: { points, rise: { place: 0, isExact: false }, runs: enough }, withoutOne };
  }
  const result = await likelihoods({
    moments,
    // The choices at that exact moment are redrawn too.
    fails: async (atMs, salt) =>
      (atMs === 0 ? whole[salt - 1] : undefined) ?? fails(plan, Math.max(0, atMs - 0.001), salt),
    futures,
    isFrugal,
    isEnough: () => isOver(1),
    ...omitUndefined({ onProgress }),
  });
  return { result, withoutOne };
}

/**
 * Measures how often the run fails without each of its faults, with all random choices redrawn. The likelihood curve
 * can't reveal a fault as a cause, because every future contains it. Each fault gets the first of `counts` futures
 * before any gets more: there may be no time for more.
 */
async function withoutEachFault(
  plan: RunPlan,
  counts: readonly number[],
  sampler: {
    readonly fails: (plan: RunPlan, salt: number) => Promise<boolean>;
    readonly isEnough: (sampled: { readonly futures: number; readonly failed: number }) => boolean;
  },
): Promise<readonly PlacedFault[]> {
  const { course } = plan;
  if (course.kind !== 'listed') return [];
  const all = course.faults.map((fault, place) => {
    return { atMs: fault.atMs, fault: formatPrimitiveFault(fault, plan.nodes), place, futures: 0, failed: 0 };
  });
  for (const count of counts) {
    for (const one of all) {
      const without = { ...plan, course: { ...course, faults: course.faults.toSpliced(one.place, 1) } };
      while (one.futures < count && !sampler.isEnough(one)) {
        if (await sampler.fails(without, ++one.futures)) one.failed++;
      }
    }
  }
  return all.filter(({ futures }) => futures > 0).sort((a, b) => a.atMs - b.atMs);
}
