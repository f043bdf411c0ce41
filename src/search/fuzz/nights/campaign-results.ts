/** What a night takes from its campaign: the failures with their plans, and the tried sites. */

import { join } from 'node:path';
import { withoutCause } from '../../../core/subclass.ts';
import { systemUnderTestOf } from '../../../runner/resolve/extensions.ts';
import {
  proposedFile,
  reasonToShow,
  type CampaignRecord,
  type FailureClass,
  type Smallest,
} from '../../../store/campaign.ts';
import { runFile } from '../../../store/layout.ts';
import { siteIdsIn } from '../../../store/observations.ts';
import { withOriginal } from '../../../store/original-plan.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { completePlan } from '../../../store/proposed-plan.ts';
import { readPlan } from '../../../store/read-plan.ts';
import { sortSeedResults } from '../../../store/seed-results.ts';
import { DoesNotFail } from '../../shrink/shrinker.ts';
import type { CampaignOptions } from '../campaign-api.ts';
import { simulate } from '../execute/simulate.ts';
import { drawFor } from '../plan/strategy.ts';
import { shrinkListed } from '../shrink/shrink-listed.ts';
import { excerptsOf } from './excerpts.ts';
import type { Occurrence, Sample } from './tracking.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';

/** Of the runs that are left beside the classes with causes, only a shrunk one may have got its cause. */
export const attributedRuns = ({
  count,
  isRemainder,
  smallest,
}: Pick<FailureClass, 'count' | 'isRemainder' | 'smallest'>): number =>
  isRemainder === true ? Number(smallest?.narrowClass !== undefined) : count;

/** How many runs of a class a night replays at an earlier commit. */
const samplesMax = 8;

export function occurrenceOf(
  found: FailureClass,
  record: CampaignRecord,
  { directory, shrinkMs }: CampaignOptions,
  signal: AbortSignal,
): Occurrence {
  const { failure, earlierName, seeds, smallest, firstRun } = found;
  const stored = smallest?.directory ?? firstRun;
  const sampleOf = async (seed: number, of: FailureClass): Promise<Sample> => {
    const plan = {
      ...(await storedPlanOf(seed, record, directory)),
      found: { failure: of.failure, reason: of.reason },
    };
    const shrinkable = (part: RunPlan): Sample => {
      if (shrinkMs === null || of.problem !== undefined) return fixedSample(part);
      let shrunk: Promise<RunPlan> | undefined;
      return {
        plan: part,
        shrink: (budgetMs) => (shrunk ??= shrink(part, plan, of.failure, Math.min(budgetMs, shrinkMs), signal)),
      };
    };
    return {
      ...shrinkable(plan),
      excerpts: async (budgetMs) => (await excerptsOf(plan, of.failure, budgetMs, signal)).map(shrinkable),
    };
  };
  const shrunkSampleOf = async ({ seed, directory: run }: Smallest): Promise<Sample> => ({
    ...(await sampleOf(seed, found)),
    ...fixedSample(await readPlan(runFile(join(directory, run), 'schedule'))),
  });
  let first: Promise<Sample> | undefined;
  // A campaign does not shrink accepted failures, but a night has to notice their fix.
  const example = (): Promise<Sample> =>
    (first ??= smallest === null ? sampleOf(seeds[0] ?? record.asked.firstSeed, found) : shrunkSampleOf(smallest));
  // A new bug may also be among the runs whose cause was not probed.
  const unprobed = record.failures.filter((one) => attributedRuns(one) === 0 && one.failure === withoutCause(failure));
  const others = [found, ...unprobed]
    .flatMap((of) => of.seeds.map((seed, place) => ({ of, seed, place })))
    .filter(({ seed }) => seed !== (smallest?.seed ?? seeds[0]))
    .sort((a, b) => a.place - b.place)
    .slice(0, samplesMax - 1);
  return {
    ...omitUndefined({ earlierName }),
    failure: smallest?.narrowClass ?? failure,
    reason: reasonToShow(found),
    runs: attributedRuns(found),
    directory: stored && join(directory, stored),
    plan: async (budgetMs) => (await example()).shrink(budgetMs),
    samples: () => Promise.all([example(), ...others.map(({ seed, of }) => sampleOf(seed, of))]),
  };
}

const fixedSample = (plan: RunPlan): Sample => ({ plan, shrink: () => Promise.resolve(plan) });

/** `part` is the run `drawn`, or an excerpt of it. */
async function shrink(
  part: RunPlan,
  drawn: RunPlan,
  failure: string,
  budgetMs: number,
  signal: AbortSignal,
): Promise<RunPlan> {
  const underTest = await systemUnderTestOf(drawn);
  const options = { budgetMs, signal, onProgress: () => undefined };
  try {
    const { plan } = await shrinkListed(await simulate(part, underTest, { signal }), underTest, failure, options);
    return withOriginal(plan, drawn);
  } catch (thrown) {
    if (thrown instanceof DoesNotFail) return part;
    throw thrown;
  }
}

async function storedPlanOf(
  seed: number,
  { asked: requested, proposed = [] }: CampaignRecord,
  directory: string,
): Promise<RunPlan> {
  const draw = await drawFor(requested);
  const file = join(directory, proposedFile(seed));
  return proposed.includes(seed) ? completePlan(await readPlan(file), draw, file) : draw(seed);
}

export async function triedSitesOf(
  { asked: requested, sites }: CampaignRecord,
  directory: string,
): Promise<readonly number[]> {
  if (sites === undefined) return [];
  const tried = new Set<number>();
  await sortSeedResults(directory, requested, (result) => {
    for (const id of siteIdsIn(result.sites?.tried)) tried.add(id);
  });
  return [...tried];
}
