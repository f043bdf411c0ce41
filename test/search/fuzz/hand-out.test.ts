import { describe, expect, it } from 'vitest';
import { handOut } from '../../../src/search/fuzz/execute/hand-out.ts';
import type { Pool } from '../../../src/search/fuzz/execute/pool.ts';
import { seedsOf } from '../../../src/store/campaign.ts';
import { brokenRun, type SeedResult } from '../../../src/store/seed-results.ts';

/** Workers that run nothing; each assignment takes a turn of the event loop. */
function idle(jobs: number) {
  const assigned: (readonly number[])[] = [];
  let underWay = 0;
  let most = 0;
  const workers: Pool = {
    async assign(assignment) {
      if (assignment.kind !== 'seeds') throw new RangeError('only seeds are handed out');
      assigned.push(assignment.seeds);
      most = Math.max(most, ++underWay);
      await new Promise((resolve) => setImmediate(resolve));
      underWay--;
      if (assignment.seeds.includes(13)) throw new RangeError('seed 13 broke');
      return { kind: 'ran', results: [], tookMs: assignment.seeds.length };
    },
    places: () => jobs,
    end: () => Promise.resolve(),
  };
  return { workers, assigned, most: () => most };
}

const always = (): boolean => true;

it.each([
  ['counts if the campaign stops before the final one', true, ['provisional']],
  ['is replaced by the final one', false, ['final']],
])('a provisional result %s', async (_title, stops, expected) => {
  const hurry = new AbortController();
  const ran = (hash: string) => ({ results: [{ ...brokenRun(1, ''), hash }], tookMs: 1 });
  const assign: Pool['assign'] = (_assignment, onReport) => {
    onReport?.({ kind: 'provisional', ...ran('provisional') });
    if (stops) hurry.abort();
    return stops ? new Promise(() => undefined) : Promise.resolve({ kind: 'ran', ...ran('final') });
  };
  const hashes: unknown[] = [];
  const workers = { ...idle(1).workers, assign };
  await handOut({ workers, seeds: [1], mayGoOn: always, hurry: hurry.signal }, ({ results }) => {
    hashes.push(...results.map(({ hash }) => hash));
  });
  expect(hashes).toEqual(expected);
});

describe('seeds are handed out', () => {
  it('in order, some at a time, to all workers at once', async () => {
    const { assigned, most, ...pool } = idle(2);
    let tookMs = 0;
    await handOut(
      { ...pool, seeds: seedsOf({ firstSeed: 1, lastSeed: 10 }, new Set([2, 7])), batch: () => 3, mayGoOn: always },
      (ran) => {
        tookMs += ran.tookMs;
      },
    );
    expect(assigned).toEqual([
      [1, 3, 4],
      [5, 6, 8],
      [9, 10],
    ]);
    expect(tookMs).toBe(8);
    expect(most()).toBe(2);
  });

  it('until mayGoOn is false, and runs in progress are awaited', async () => {
    const { assigned, most: _, ...pool } = idle(2);
    let ran = 0;
    await handOut(
      { ...pool, seeds: seedsOf({ firstSeed: 1, lastSeed: 100 }), batch: () => 1, mayGoOn: () => ran < 3 },
      () => {
        ran++;
      },
    );
    expect(assigned.flat()).toEqual([1, 2, 3, 4]);
    expect(ran).toBe(4);
  });

  it('in a new batch only after the results of the previous one are processed', async () => {
    const { assigned, most: _, ...pool } = idle(1);
    const seen: number[] = [];
    await handOut({ ...pool, seeds: [1, 2, 3], batch: () => 1, mayGoOn: always }, async () => {
      await new Promise((resolve) => setImmediate(resolve));
      seen.push(assigned.length);
    });
    expect(seen).toEqual([1, 2, 3]);
  });

  it('and a seed that breaks its assignment loses only its own run', async () => {
    const { assigned, most: _, ...pool } = idle(2);
    const results: SeedResult[] = [];
    await handOut(
      { ...pool, seeds: seedsOf({ firstSeed: 10, lastSeed: 20 }), batch: () => 4, mayGoOn: always },
      (ran) => void results.push(...ran.results),
    );
    expect(assigned.map((seeds) => seeds.join())).toEqual(
      expect.arrayContaining(['10,11,12,13', '10', '11', '12', '13', '14,15,16,17', '18,19,20']),
    );
    expect(results).toMatchObject([{ seed: 13, broke: true, failures: [] }]);
    expect(results[0]?.unknown).toContain('the run broke: seed 13 broke');
  });

  it('and unfinished runs are abandoned once the hurry signal aborts', async () => {
    const hurry = new AbortController();
    const workers: Pool = {
      assign: () => new Promise(() => setImmediate(() => hurry.abort())),
      places: () => 2,
      end: () => Promise.resolve(),
    };
    const ran: unknown[] = [];
    await handOut({ workers, seeds: [1, 2, 3], mayGoOn: always, hurry: hurry.signal }, (one) => void ran.push(one));
    expect(ran).toEqual([]);
  });
});

describe('with a time slice', () => {
  /** Each run takes `runMs`; the worker reports early after seed 3. */
  async function assignments(runMs: number): Promise<readonly string[]> {
    const assigned: string[] = [];
    const workers: Pool = {
      async assign(assignment) {
        const seeds = assignment.kind === 'seeds' ? assignment.seeds : [];
        assigned.push(seeds.join());
        const done = seeds.slice(0, seeds.indexOf(3) + 1 || undefined);
        const results = done.map((seed) => ({ seed }) as SeedResult);
        return { kind: 'ran', results, tookMs: runMs * done.length, left: seeds.slice(done.length) };
      },
      places: () => 1,
      end: () => Promise.resolve(),
    };
    await handOut({ workers, seeds: [1, 2, 3, 4, 5, 6, 7], sliceMs: 100, mayGoOn: always }, () => undefined);
    return assigned;
  }

  it('slow runs are handed out one by one', async () => {
    expect(await assignments(900)).toEqual(['1', '2', '3', '4', '5', '6', '7']);
  });

  it('quick runs go in batches, and seeds that a worker gives back come next', async () => {
    expect(await assignments(5)).toEqual(['1', '2,3,4,5', '4,5,6,7']);
  });
});
