import { describe, expect, it } from 'vitest';
import { likelihoods, type Likelihoods } from '../../../../src/search/fuzz/explain/likelihood.ts';
import { key, uniform } from '../../../../src/core/random.ts';
import { shareOf } from '../../../../src/store/explanation.ts';

const never = (): boolean => false;
const moments = Array.from({ length: 100 }, (_, i) => 10 * i);

/** Fails from `atMs` on with the probability that `likely` says. */
const failing =
  (likely: (atMs: number) => number, seed = 7) =>
  (atMs: number, salt: number) =>
    Promise.resolve(uniform(key(seed, 'test', atMs), salt) < likely(atMs));

/** With few futures the search may err, so it is judged by its share of right results. */
async function shareFinding(atMs: number, search: (seed: number) => Promise<Likelihoods>): Promise<number> {
  const results = await Promise.all(Array.from({ length: 100 }, (_, seed) => search(seed)));
  return results.filter(({ points, rise }) => rise.isExact && points[rise.place]?.atMs === atMs).length / 100;
}

describe('likelihoods', () => {
  it.each([0, 1, 37, 50, 98])('finds the one moment at which the failure becomes likely: number %i', async (at) => {
    const { points, rise } = await likelihoods({
      moments,
      fails: failing((atMs) => (atMs > 10 * at ? 0.9 : 0.1)),
      futures: 40,
      isEnough: never,
    });
    expect(rise.isExact).toBe(true);
    expect(points[rise.place]?.atMs).toBe(10 * at);
    expect(points[rise.place + 1]?.atMs).toBe(10 * (at + 1));
    expect(shareOf(points[rise.place + 1] ?? { atMs: 0, futures: 1, failed: 0 })).toBeGreaterThan(0.75);
  });

  it('finds the later of two moments at which it becomes more likely by about as much', async () => {
    const { points, rise } = await likelihoods({
      moments,
      fails: failing((atMs) => (atMs > 700 ? 1 : atMs > 200 ? 0.5 : 0)),
      futures: 40,
      isEnough: never,
    });
    expect(points[rise.place]?.atMs).toBe(700);
  });

  it('needs far fewer futures than sampling every moment would', async () => {
    const { runs } = await likelihoods({
      moments,
      fails: failing((atMs) => (atMs > 420 ? 1 : 0)),
      futures: 40,
      isEnough: never,
    });
    expect(runs).toBeLessThan((moments.length * 40) / 3);
  });

  it('mostly finds the moment with fewer than 150 futures if they are expensive', async () => {
    const runs: number[] = [];
    const share = await shareFinding(420, async (seed) => {
      const fails = failing((atMs) => (atMs > 420 ? 0.95 : 0.05), seed);
      const result = await likelihoods({ moments, fails, futures: 16, isFrugal: true, isEnough: never });
      runs.push(result.runs);
      return result;
    });
    expect(share).toBeGreaterThan(0.9);
    expect(runs.filter((count) => count < 150).length / runs.length).toBeGreaterThan(0.9);
  });

  it('ends with the certain failure, even if only the last event caused it', async () => {
    const { points, rise } = await likelihoods({
      moments,
      fails: () => Promise.resolve(false),
      futures: 10,
      isEnough: never,
    });
    expect(points.at(-1)).toEqual({ atMs: 990, futures: 0, failed: 0 });
    expect(shareOf(points.at(-1) ?? { atMs: 0, futures: 1, failed: 0 })).toBe(1);
    expect(points[rise.place]?.atMs).toBe(990);
    expect(rise.isExact).toBe(true);
  });

  it('finds the moment when there is time for a few futures only', async () => {
    const share = await shareFinding(420, (seed) => {
      let left = 200;
      const fails = failing((atMs) => (atMs > 420 ? 0.9 : 0.1), seed);
      return likelihoods({ moments, fails, futures: 40, isEnough: () => left-- <= 0 });
    });
    expect(share).toBeGreaterThan(0.8);
  });

  it('reports an inexact result if time runs out', async () => {
    let left = 16 * 3;
    const { rise, points } = await likelihoods({
      moments,
      fails: failing((atMs) => (atMs > 420 ? 1 : 0)),
      futures: 40,
      isEnough: () => left-- <= 0,
    });
    expect(rise.isExact).toBe(false);
    expect(points[rise.place]?.atMs).toBeLessThanOrEqual(420);
    expect(points[rise.place + 1]?.atMs).toBeGreaterThan(420);
  });

  it('samples nothing in a run without events', async () => {
    const { points, runs } = await likelihoods({
      moments: [],
      fails: () => Promise.resolve(true),
      futures: 5,
      isEnough: never,
    });
    expect(runs).toBe(0);
    expect(points).toHaveLength(1);
  });
});
