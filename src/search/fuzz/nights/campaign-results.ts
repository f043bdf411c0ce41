/** What a night takes from its campaign: the failures with their plans, and the tried sites. */

import { join } from 'node:path';
import { subjectOf } from '../../../runner/resolve/extensions.ts';
import { proposedFile, reasonToShow, type CampaignRecord, type FailureClass } from '../../../store/campaign.ts';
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
import type { Occurrence } from './tracking.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';

/** Of the runs that are left beside the classes with causes, only a shrunk one may have got its cause. */
export const attributedRuns = ({
  count,
  isRemainder,
  smallest,
}: Pick<FailureClass, 'count' | 'isRemainder' | 'smallest'>): number =>
  isRemainder === true ? Number(smallest?.narrowClass !== undefined) : count;

export function occurrenceOf(
  found: FailureClass,
  record: CampaignRecord,
  { directory, shrinkMs }: CampaignOptions,
  signal: AbortSignal,
): Occurrence {
  const { failure, earlierName, reason, seeds, smallest, firstRun, problem } = found;
  const stored = smallest?.directory ?? firstRun;
  const plan = async (budgetMs: number): Promise<RunPlan> => {
    if (smallest !== null) return readPlan(runFile(join(directory, smallest.directory), 'schedule'));
    const drawn = {
      ...(await storedPlanOf(seeds[0] ?? record.asked.firstSeed, record, directory)),
      found: { failure, reason },
    };
    if (shrinkMs === null || problem !== undefined) return drawn;
    // A campaign does not shrink accepted failures, but a night has to notice their fix.
    const subject = await subjectOf(drawn);
    const options = { budgetMs: Math.min(budgetMs, shrinkMs), signal, onProgress: () => undefined };
    try {
      return withOriginal(
        (await shrinkListed(await simulate(drawn, subject, { signal }), subject, failure, options)).plan,
        drawn,
      );
    } catch (thrown) {
      if (thrown instanceof DoesNotFail) return drawn;
      throw thrown;
    }
  };
  return {
    ...omitUndefined({ earlierName }),
    failure: smallest?.narrowClass ?? failure,
    reason: reasonToShow(found),
    runs: attributedRuns(found),
    directory: stored && join(directory, stored),
    plan,
  };
}

async function storedPlanOf(
  seed: number,
  { asked, proposed = [] }: CampaignRecord,
  directory: string,
): Promise<RunPlan> {
  const draw = await drawFor(asked);
  const file = join(directory, proposedFile(seed));
  return proposed.includes(seed) ? completePlan(await readPlan(file), draw, file) : draw(seed);
}

export async function triedSitesOf({ asked, sites }: CampaignRecord, directory: string): Promise<readonly number[]> {
  if (sites === undefined) return [];
  const tried = new Set<number>();
  await sortSeedResults(directory, asked, (result) => {
    for (const id of siteIdsIn(result.sites?.tried)) tried.add(id);
  });
  return [...tried];
}
