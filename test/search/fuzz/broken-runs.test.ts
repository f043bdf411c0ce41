import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { runCampaign } from '../../../src/search/fuzz/campaign.ts';
import type { CampaignProgress } from '../../../src/search/fuzz/campaign-api.ts';
import { drawFor } from '../../../src/search/fuzz/execute/work.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { searchSeeds } from '../../seeds.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'clew-broken-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

it(
  'a campaign reports all runs, even if some kill their thread and some failures do not recur',
  { tags: ['long'], timeout: 240_000 },
  async () => {
    const system = './test/search/fuzz/fragile.ts';
    // Two runs kill their thread, one fails only once, and the last fails every time.
    const sizes = [2, 2, 1, 3];
    const resolved = await searchSeeds(
      { count: 2000 },
      (seed) => resolveFuzz({ system, seeds: `${seed}..${seed + sizes.length - 1}`, jobs: 1, shrinkBudgetS: 1 }),
      async ({ requested }) => {
        const draw = await drawFor(requested);
        return sizes.every((size, i) => draw(requested.firstSeed + i).nodes.length === size);
      },
    );
    const told: CampaignProgress[] = [];
    const { record, isComplete } = await runCampaign(
      { ...resolved, directory, earlier: null },
      (progress) => told.push(progress),
      new AbortController().signal,
    );
    expect(record).toMatchObject({ runs: 4, failed: 2, unknown: 2, broke: 2, judged: 2 });
    expect(record.undecided).toMatchObject([{ seed: resolved.requested.firstSeed, count: 2 }]);
    expect(record.undecided?.[0]?.reason).toContain('it ended its thread (exit code 3)');
    expect(isComplete).toBe(false);
    const [once, small] = record.failures;
    expect(once).toMatchObject({ failure: 'invariants: once', smallest: null });
    // In a thread of its own it does, once more.
    expect(once?.problem).toMatch(/did not fail a second time|but not when their recorded/);
    expect(small).toMatchObject({ failure: 'invariants: small', smallest: { nodes: 3, faults: 0 } });
    expect(told).toContainEqual({ kind: 'problem', failure: 'invariants: once', why: once?.problem });
    const lines = (await readFile(join(directory, 'results.jsonl'), 'utf8')).trimEnd().split('\n');
    expect(lines).toHaveLength(4);
  },
);

it('a campaign gives up if its first five runs break', { tags: ['long'] }, async () => {
  // With two nodes, each run kills its thread.
  const resolved = await resolveFuzz({ system: './test/search/fuzz/fragile.ts', nodes: 2, seeds: '1..7', jobs: 1 });
  const options = { ...resolved, directory, earlier: null };
  const { record } = await runCampaign(options, () => undefined, new AbortController().signal);
  expect(record).toMatchObject({ runs: 5, broke: 5 });
});
