import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runCampaign, type Campaign } from '../../../../src/search/fuzz/campaign.ts';
import { resolveFuzz } from '../../../../src/search/fuzz/resolve/campaign-options.ts';
import { withoutCause } from '../../../../src/core/subclass.ts';
import { searchSeeds } from '../../../seeds.ts';

async function campaign(seeds: string, forgetfulPerMille?: number): Promise<Campaign> {
  const shrink = forgetfulPerMille === undefined;
  const { requested, ...how } = await resolveFuzz({
    system: 'canary',
    seeds,
    nodes: 3,
    jobs: 1,
    shrink,
    shrinkBudgetS: 600,
  });
  const settings = forgetfulPerMille === undefined ? {} : { forgetfulPerMille };
  const directory = await mkdtemp(join(tmpdir(), 'clew-canary-'));
  const options = { ...how, requested: { ...requested, settings }, directory, earlier: null };
  return runCampaign(options, () => undefined, new AbortController().signal).finally(() =>
    rm(directory, { recursive: true }),
  );
}

/** What a bird in a mine is for: as long as it falls, the pipeline from a seed to a small schedule is alive. */
describe('the canary', () => {
  it('fails in about 1 % of its runs, which are classified and shrunk', { tags: ['long', 'exhaustive'] }, async () => {
    // Two of 200 runs fail on average, none in 13 % of the ranges, and more than eight in 0.02 %.
    const { record } = await searchSeeds(
      { count: 5 },
      (i) => campaign(`${200 * i - 199}..${200 * i}`),
      (one) => one.record.failed > 0,
    );
    expect(record.runs).toBe(200);
    expect(new Set(record.failures.map(({ failure }) => withoutCause(failure)))).toEqual(new Set(['linearizable']));
    expect(record.failed).toBeLessThanOrEqual(8);
    // All that forgot are found, and no others.
    expect(record.coverage.find(({ probe }) => probe === 'forgot')?.runs).toBe(record.failed);
    // A write that was answered, and a read that does not see it.
    const [smallest] = record.failures.map((found) => found.smallest);
    expect(smallest).toMatchObject({ operations: 2, faults: 0, nodes: 1, isMinimal: true });

    // The same run is right where nothing is forgotten.
    const seed = String(record.failures[0]?.seeds[0]);
    expect((await campaign(seed, 0)).record.failed).toBe(0);
  });

  it('always fails if it always forgets, and never if it never does', { tags: ['long'] }, async () => {
    expect((await campaign('1..11', 1000)).record.failed).toBe(11);
    expect((await campaign('1..11', 0)).record.failed).toBe(0);
  });
});
