import { mkdtemp, mkdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { campaignStatistics } from '../../src/search/fuzz/check/statistics.ts';
import { campaignFile, seedsOf, type RequestedCampaign } from '../../src/store/campaign.ts';
import { joinSeedResults, readToMerge } from '../../src/store/merge.ts';
import { addSeedResults, sortSeedResults } from '../../src/store/seed-results.ts';
import { writeJson } from '../../src/store/write.ts';

let store: string;
beforeEach(async () => {
  store = await mkdtemp(join(tmpdir(), 'clew-merge-'));
});
afterEach(() => rm(store, { recursive: true, force: true }));

const raft: RequestedCampaign = {
  system: 'raft',
  mutant: null,
  workload: null,
  nodes: null,
  faults: null,
  beyondBudget: false,
  settings: {},
  firstSeed: 11,
  lastSeed: 20,
};

const nothingShrunk = { smallest: new Map(), problems: new Map() };

async function campaign(name: string, requested: RequestedCampaign, seconds: number): Promise<string> {
  const directory = join(store, name);
  await mkdir(directory);
  await writeJson(
    campaignFile(directory, 'campaign'),
    campaignStatistics([]).record(requested, nothingShrunk, '0.2.0 (abc)'),
  );
  const startedAt = '2026-12-20T02:17:00.000Z';
  await writeJson(campaignFile(directory, 'timing'), { startedAt, seconds, jobs: 2, busySeconds: 2 * seconds });
  const sums = { failures: [], unknown: null, hash: 'a', events: 10, operations: 1, virtualMs: 5, coverage: {} };
  await addSeedResults(
    directory,
    [...seedsOf(requested)].map((seed) => ({ seed, ...sums })),
  );
  return directory;
}

describe('campaigns are merged', () => {
  it('and if they proposed different plans for one seed, the run that failed is kept', async () => {
    const directory = await campaign('both', raft, 1);
    const failures = [{ failure: 'crashes', reason: 'n1 crashed' }];
    const sums = { unknown: null, events: 10, operations: 1, virtualMs: 5, coverage: {}, isProposed: true } as const;
    await addSeedResults(directory, [
      { seed: 12, failures, hash: 'b', ...sums },
      { seed: 12, failures: [], hash: 'c', ...sums },
    ]);
    const hashes: string[] = [];
    await sortSeedResults(directory, raft, ({ hash }) => hashes.push(hash));
    expect(hashes.join('')).toBe('abaaaaaaaa');
  });

  it('into one that has the seeds of all', async () => {
    const shards = [1, 2, 3].map((index) => ({ ...raft, shard: { index, of: 3 } }));
    const directories = await Promise.all(shards.map((asked, i) => campaign(`shard-${i}`, asked, 60 + i)));
    const { record, timing } = await readToMerge(directories);
    expect(record.asked).toEqual(raft);
    expect(timing).toMatchObject({ seconds: 62, jobs: 6, busySeconds: 366 });
    directories.push(await campaign('shard-without-time', { ...raft, lastSeed: 10 }, 0));
    await rm(join(directories.at(-1) ?? '', 'results.jsonl'));
    const merged = join(store, 'merged');
    await mkdir(merged);
    await joinSeedResults(directories, merged);
    const seeds: number[] = [];
    await sortSeedResults(merged, record.asked, ({ seed }) => seeds.push(seed));
    expect(seeds.toSorted((a, b) => a - b)).toEqual([...seedsOf(raft)]);
  });

  it('unless their options differ', async () => {
    const one = await campaign('one', raft, 1);
    const other = await campaign('other', { ...raft, mutant: 'no-session', firstSeed: 21, lastSeed: 30 }, 1);
    await expect(readToMerge([one, other])).rejects.toThrow("can't be merged: they differ in mutant");
  });

  it('unless a later version of Clew wrote one in another format', async () => {
    const later = await campaign('later', raft, 1);
    await writeJson(campaignFile(later, 'campaign'), {
      ...campaignStatistics([]).record(raft, nothingShrunk, ''),
      version: 2,
    });
    await expect(readToMerge([later])).rejects.toThrow('its version is 2');
  });
});
