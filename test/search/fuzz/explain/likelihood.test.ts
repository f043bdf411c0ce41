import { describe, expect, it } from 'vitest';
import { likelihoods } from '../../../../src/search/fuzz/explain/likelihood.ts';
import { shareOf } from '../../../../src/store/explanation.ts';

const never = (): boolean => false;
const moments = Array.from({ length: 100 }, (_, i) => 10 * i);

/**
 * From `atMs` on, the share of futures that `likely` says fails, at even intervals. Each moment begins elsewhere in that
 * pattern, so the first few futures of some moments are misleading.
 */
const failing = (likely: (atMs: number) => number) => (atMs: number, salt: number) => {
  const failuresAmong = (futures: number): number => Math.floor(futures * likely(atMs));
  const future = atMs / 10 + salt;
  return Promise.resolve(failuresAmong(future) > failuresAmong(future - 1));
};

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

  it('finds the moment with fewer than 150 futures if they are expensive', async () => {
    const fails = failing((atMs) => (atMs > 420 ? 0.95 : 0.05));
    const { runs, rise, points } = await likelihoods({ moments, fails, futures: 16, isFrugal: true, isEnough: never });
    expect([points[rise.place]?.atMs, rise.isExact]).toEqual([420, true]);
    expect(runs).toBeLessThan(150);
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
    let left = 200;
    const { rise, points } = await likelihoods({
      moments,
      fails: failing((atMs) => (atMs > 420 ? 0.9 : 0.1)),
      futures: 40,
      isEnough: () => left-- <= 0,
    });
    expect(rise.isExact).toBe(true);
    expect(points[rise.place]?.atMs).toBe(420);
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
