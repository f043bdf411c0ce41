import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { runCampaign } from '../../../src/search/fuzz/campaign.ts';
import type { CampaignProgress } from '../../../src/search/fuzz/campaign-api.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'clew-broken-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

it(
  'a campaign reports all runs, even if some kill their thread and some failures do not recur',
  { tags: ['long'], timeout: 240_000 },
  async () => {
    const resolved = await resolveFuzz({
      system: './test/search/fuzz/fragile.ts',
      seeds: '8..14',
      jobs: 1,
      shrinkBudgetS: 1,
    });
    const told: CampaignProgress[] = [];
    const { record, isComplete } = await runCampaign(
      { ...resolved, directory, earlier: null },
      (progress) => told.push(progress),
      new AbortController().signal,
    );
    expect(record).toMatchObject({ runs: 7, failed: 4, unknown: 3, broke: 3, judged: 4 });
    expect(record.undecided).toMatchObject([{ seed: 8, count: 3 }]);
    expect(record.undecided?.[0]?.reason).toContain('it ended its thread (exit code 3)');
    expect(isComplete).toBe(false);
    const [small, once] = record.failures;
    expect(once).toMatchObject({ failure: 'invariants: once', smallest: null });
    // In a thread of its own it does, once more.
    expect(once?.problem).toMatch(/did not fail a second time|but not when their recorded/);
    expect(small).toMatchObject({ failure: 'invariants: small', smallest: { nodes: 3, faults: 0 } });
    expect(told).toContainEqual({ kind: 'problem', failure: 'invariants: once', why: once?.problem });
    const lines = (await readFile(join(directory, 'results.jsonl'), 'utf8')).trimEnd().split('\n');
    expect(lines).toHaveLength(7);
  },
);
