/** The strategy that tells each run of trials at sites which sites earlier runs have tried, so that it takes others. */

import { seedsOf, type CampaignAsked } from '../../../store/campaign.ts';
import { siteIdsIn } from '../../../store/observations.ts';
import { siteSearchOf } from '../../../store/plan.ts';
import { drawSetup } from './draw-setup.ts';
import { profileOf } from './profiles.ts';
import { swarmOptionsOf, type Draw, type LearningStrategy } from './strategy.ts';

/** If none of this many seeds has the profile, it does not apply. */
const sampledSeeds = 50;

/** Empty if the campaign has no such runs. */
export async function siteStrategies(asked: CampaignAsked, draw: Draw): Promise<readonly LearningStrategy[]> {
  const options = await swarmOptionsOf(asked);
  if (options.hasSites !== true) return [];
  const lastSeed = Math.min(asked.lastSeed, asked.firstSeed + sampledSeeds * (asked.shard?.of ?? 1));
  const seeds = [...seedsOf({ ...asked, lastSeed }, new Set())];
  if (!seeds.some((seed) => profileOf(drawSetup(options, seed)).name === 'sites')) return [];
  return [triedSites(draw)];
}

export function triedSites(draw: Draw): LearningStrategy {
  const tried = new Set<number>();
  return {
    next(seed) {
      if (tried.size === 0) return null;
      const plan = draw(seed);
      const { course } = plan;
      const search = siteSearchOf(plan);
      if (course.kind !== 'drawn' || search === undefined) return null;
      const field = course.trials === undefined ? 'reactive' : 'trials';
      return { ...plan, course: { ...course, [field]: { ...course[field], sites: { ...search, tried: [...tried] } } } };
    },
    observe({ sites }) {
      for (const id of siteIdsIn(sites?.tried)) tried.add(id);
    },
  };
}
