/** Simulated services whose database is an installed PostgreSQL. */

import { describe, expect, it } from 'vitest';
import { installed } from '../../../src/sim/servers/postgres/installed.ts';
import { run, tours } from './run.ts';
import { searchSeeds } from '../../seeds.ts';

/** Short runs with several clients. */
const twenty = [19, 188, 267, 272, 292, 417, 478, 521, 567, 668, 718, 723, 738, 762, 767, 783, 832, 898, 911, 928];

describe.skipIf(installed().found.length === 0)('an installed PostgreSQL', { tags: ['long'], timeout: 400_000 }, () => {
  it('loses only asynchronous commits in a power cut', { tags: ['exhaustive'] }, async () => {
    const faults = ['power'];
    const settings = { synchronous_commit: 'off' };
    // An early cut loses even the table that was just made, which stops all progress.
    const { seed } = await searchSeeds(
      { first: 13, count: 30 },
      (one) => run('../servers/ledger.clew.ts', { faults, settings, seed: one }),
      ({ failed }) => failed.includes('counter') || failed.includes('progress'),
    );
    const cut = { faults, seed };
    const safe = await run('../servers/ledger.clew.ts', cut);
    expect(safe).toMatchObject({
      failed: [],
      settings: { postgres: `postgresql-${installed().found[0]?.version ?? ''}` },
    });
    expect(await run('../servers/ledger.clew.ts', cut)).toEqual(safe);
  });

  it(
    'lets the fixed tours service pass twenty seeds, which the buggy one does not',
    { tags: ['exhaustive'] },
    async () => {
      const firstFailure = async (fixed: boolean): Promise<number | null> => {
        for (const seed of twenty) if ((await run(tours, { seed, settings: { fixed } })).failed.length > 0) return seed;
        return null;
      };
      expect(await firstFailure(true)).toBeNull();
      expect(await firstFailure(false)).not.toBeNull();
    },
  );
});
