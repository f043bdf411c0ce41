/** Finds the run in which a campaign first saw each class of failure and each coverage point. */

import type { Discoveries, FailureClass } from '../../../store/campaign.ts';

/** Runs are numbered in the order of their seeds, so that the result does not depend on workers or shards. */
export function sumOfDiscoveries() {
  const seeds: number[] = [];
  const firstSeeds = new Map<string, number>();
  return {
    add(seed: number, probes: readonly string[]): void {
      seeds.push(seed);
      for (const probe of probes) firstSeeds.set(probe, Math.min(seed, firstSeeds.get(probe) ?? Infinity));
    },
    all(failures: readonly Pick<FailureClass, 'seeds'>[]): Discoveries {
      seeds.sort((a, b) => a - b);
      const runsOf = (firsts: readonly number[]): readonly number[] =>
        firsts.map((seed) => seeds.indexOf(seed) + 1).sort((a, b) => a - b);
      return {
        failures: runsOf(failures.map((one) => Math.min(...one.seeds))),
        coverage: runsOf([...firstSeeds.values()]),
      };
    },
  };
}
