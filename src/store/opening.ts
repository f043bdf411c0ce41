/** Which seeds of a campaign belong to its opening: the first of its range, which shards divide among them. */

import type { RequestedCampaign, CampaignRecord } from './campaign.ts';

export type OpeningSeeds = Partial<Pick<RequestedCampaign, 'firstSeed' | 'openingSeeds' | 'openingSeedOf'>>;

/** Later runs depend only on their seeds. */
export const openingRunsMax = 25;

const openingSeedsOf = ({ firstSeed = 1, openingSeeds = [firstSeed] }: OpeningSeeds): readonly number[] => openingSeeds;

/** The seed at which the opening before this one begins. -Infinity if there is none. */
const startBefore = (campaign: OpeningSeeds, seed: number): number =>
  campaign.openingSeedOf?.[seed] ?? Math.max(...openingSeedsOf(campaign).filter((start) => start <= seed));

/** From 0. Infinity after the opening. */
export function placeInOpening(campaign: OpeningSeeds, seed: number): number {
  const place = seed - startBefore(campaign, seed);
  return place < openingRunsMax ? place : Infinity;
}

/** The flags for a campaign that has only this run. A single seed has the run that it has in a campaign from seed 1. */
export function flagsForSeed(campaign: OpeningSeeds, seed: number): string {
  if (placeInOpening(campaign, seed) === placeInOpening({}, seed)) return `--seeds ${seed}`;
  const start = startBefore(campaign, seed);
  const count = seed - start + 1;
  return `--seeds ${start}..${seed}${count === 1 ? '' : ` --shard ${count}/${count}`}`;
}

/** Lets each run of these campaigns keep its plan in the merged one. Of two runs with one seed, that is the first that failed. */
export function mergedOpenings(records: readonly CampaignRecord[], firstSeed: number): Omit<OpeningSeeds, 'firstSeed'> {
  const openingSeeds = [...new Set(records.flatMap(({ asked: requested }) => openingSeedsOf(requested)))].sort(
    (a, b) => a - b,
  );
  if (openingSeeds.every((seed) => seed === firstSeed)) return {};
  const failedIn = new Map(
    records
      .toReversed()
      .flatMap(({ asked: requested, failures }) =>
        failures.flatMap(({ seeds }) => seeds.map((seed) => [seed, requested] as const)),
      ),
  );
  const moved = [...failedIn]
    .filter(([seed, requested]) => placeInOpening(requested, seed) !== placeInOpening({ openingSeeds }, seed))
    .map(([seed, requested]) => [seed, startBefore(requested, seed)] as const);
  return { openingSeeds, ...(moved.length > 0 && { openingSeedOf: Object.fromEntries(moved) }) };
}
