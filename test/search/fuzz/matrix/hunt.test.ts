import { describe, expect, it } from 'vitest';
import { hunt, type HuntOptions, controlSeeds } from '../../../../src/search/fuzz/matrix.ts';
import type { Pool } from '../../../../src/search/fuzz/execute/pool.ts';
import type { SeedResult } from '../../../../src/store/seed-results.ts';

let spentMs = 0;

/** Workers that take as long for a seed as `tookMs` says, of which some fail. */
function workers(failing: readonly number[], tookMs: (seed: number) => number = () => 0, jobs = 1): Pool {
  const resultOf = (seed: number): SeedResult => ({
    seed,
    failures: failing.includes(seed) ? [{ failure: 'crashes: out of memory', reason: 'n1 crashed' }] : [],
    unknown: null,
    hash: '',
    events: 0,
    operations: 0,
    virtualMs: 0,
    coverage: {},
  });
  return {
    async assign(assignment) {
      if (assignment.kind !== 'seeds') throw new Error('only seeds');
      const took = Math.max(0, ...assignment.seeds.map(tookMs));
      await new Promise((resolve) => setTimeout(resolve, took));
      spentMs += took;
      return { kind: 'ran', results: assignment.seeds.map(resultOf), tookMs: took };
    },
    places: () => jobs,
    end: () => Promise.resolve(),
  };
}

const hunted = (pool: Pool, more: Partial<HuntOptions> = {}, signal = new AbortController().signal) =>
  hunt(
    { workers: pool, firstSeed: 101, lastSeed: 200, budgetMs: 1e9, cpuMs: () => spentMs, ...more },
    () => undefined,
    signal,
  );

describe('a campaign against one mutant', () => {
  it.each([1, 2, 3, 8])('ends at the lowest failing seed, with %i workers', async (jobs) => {
    // The first that fails is the last to be done.
    const pool = workers([107, 108, 109], (seed) => (seed === 107 ? 30 : 1), jobs);
    const found = await hunted(pool);
    expect(found.failing?.seed).toBe(107);
    expect(found.record.seeds).toBe(7);
  });

  it('gives up when its CPU time is spent', async () => {
    const one = await hunted(
      workers([150], () => 2),
      { budgetMs: 20 },
    );
    expect(one).toMatchObject({ failing: null, record: { seeds: 10, busySeconds: 0.02 } });
    const two = await hunted(
      workers([150], () => 2, 2),
      { budgetMs: 20 },
    );
    expect(two.failing).toBeNull();
    expect(two.record.seeds).toBeLessThanOrEqual(11);
  });

  it('ends with its range, and when it is interrupted', async () => {
    expect(await hunted(workers([900]))).toMatchObject({ failing: null, record: { seeds: 100 } });
    const stop = new AbortController();
    stop.abort();
    expect(await hunted(workers([101]), {}, stop.signal)).toMatchObject({ failing: null, record: { seeds: 0 } });
  });
});

describe('control runs', () => {
  it('take the first seeds of every campaign', () => {
    expect(controlSeeds(5, 2)).toEqual([1, 100_001, 2, 100_002, 3]);
  });
});
