import { expect, it } from 'vitest';
import { answerOf } from '../../../reports/campaign/summary.ts';
import { campaignText } from '../../../src/cli/campaign-text.ts';
import { withActivities } from '../../../src/search/fuzz/execute/activities.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import type { Pool } from '../../../src/search/fuzz/execute/pool.ts';
import { campaignStatistics } from '../../../src/search/fuzz/check/statistics.ts';

const suspect = { failure: 'races: wrong state (sell)', reason: 'sold twice' };

it.each([true, false])('a suspect stays pending only if its run is cut short: %s', async (isCutShort) => {
  const pool: Pool = {
    places: () => 1,
    end: () => Promise.resolve(),
    assign(_, onReport) {
      onReport?.({ kind: 'activity', seed: 1, text: 'found a suspect', suspect });
      if (isCutShort) return Promise.reject(new Error('abandoned'));
      const outcome = { kind: 'ran', results: [], tookMs: 0 } as const;
      onReport?.(outcome);
      return Promise.resolve(outcome);
    },
  };
  const workers = withActivities(
    pool,
    () => false,
    () => undefined,
  );
  await Promise.allSettled([workers.assign({} as Parameters<Pool['assign']>[0])]);
  expect(workers.pendingSuspects()).toEqual(isCutShort ? [{ seed: 1, ...suspect }] : []);
});

it('a campaign with a pending suspect does not pass, and shows it', async () => {
  const { requested } = await resolveFuzz({ system: 'raft' });
  const empty = campaignStatistics([], [], []).record(requested, { smallest: new Map(), problems: new Map() }, '');
  const record = { ...empty, pendingSuspects: [{ seed: 1, ...suspect }] };
  const text = campaignText(
    { record, timing: { startedAt: '', seconds: 1, jobs: 1, busySeconds: 1 }, isComplete: false },
    { directory: 'here', report: 'there', isInterrupted: true },
    { bold: String, dim: String, green: String, red: String, yellow: String },
  );
  expect(text).toMatch(/^interrupted after 0 runs: 1 unconfirmed suspect/);
  expect(text).toContain(`${suspect.failure}  a suspect of seed 1, stopped before it was confirmed`);
  expect(text).toMatch(/reason +sold twice\n +again .* --seeds 1\n/);
  expect(answerOf({ ...record, runs: 3 })).toBe('unknown');
});
