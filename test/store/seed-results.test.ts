import { appendFile, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { seedCount, seedsOf, type RequestedCampaign } from '../../src/store/campaign.ts';
import { addSeedResults, sortSeedResults, type SeedResult } from '../../src/store/seed-results.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'clew-results-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

const requested = { firstSeed: 1, lastSeed: 3000 } as RequestedCampaign;
const resultOf = (seed: number, hash = `hash ${seed}`): SeedResult => ({
  seed,
  // Some lines are longer than the pieces in which the file is read, and none begins where a piece does.
  failures: seed % 1000 === 0 ? [{ failure: 'crashes', reason: 'é\u2028'.repeat(400_000) }] : [],
  unknown: null,
  hash,
  events: seed,
  operations: 0,
  virtualMs: 0,
  coverage: {},
});
const seeds = async (): Promise<readonly number[]> =>
  (await readFile(join(directory, 'results.jsonl'), 'utf8'))
    .trimEnd()
    .split('\n')
    .map((line) => (JSON.parse(line) as SeedResult).seed);

describe('the results of a campaign', () => {
  it('are sorted by seed, each once, without truncated lines', { tags: ['long'] }, async () => {
    const all = [...seedsOf(requested)];
    await addSeedResults(
      directory,
      all.filter((seed) => seed % 3 === 2).map((seed) => resultOf(seed)),
    );
    await appendFile(join(directory, 'results.jsonl'), '{"seed":7,"fail\n');
    await addSeedResults(
      directory,
      all.filter((seed) => seed % 3 !== 2 || seed < 9).map((seed) => resultOf(seed)),
    );
    await addSeedResults(directory, [resultOf(3001)]);
    await appendFile(join(directory, 'results.jsonl'), '{"seed":8,"fai');
    const seen = new Set<number>();
    await sortSeedResults(directory, requested, ({ seed }) => seen.add(seed));
    expect(await seeds()).toEqual(all);
    expect(seen.size).toBe(3000);
    const sorted = await readFile(join(directory, 'results.jsonl'));
    await sortSeedResults(directory, requested);
    expect((await readFile(join(directory, 'results.jsonl'))).equals(sorted)).toBe(true);
  });

  it('are rejected if a seed produced two different runs', async () => {
    await addSeedResults(directory, [resultOf(5), resultOf(6), resultOf(5, 'another')]);
    await expect(sortSeedResults(directory, requested)).rejects.toThrow('seed 5 has two results');
  });
});

describe('shards of a campaign', () => {
  it.each([
    [1, 100, 7],
    [5, 9, 5],
    [10, 1000, 1],
  ])('of seeds %i to %i in %i parts have each seed once', (firstSeed, lastSeed, of) => {
    const shards = Array.from({ length: of }, (_, i) => ({ firstSeed, lastSeed, shard: { index: i + 1, of } }));
    const parts = shards.map((shard) => [...seedsOf(shard)]);
    expect(parts.map((part) => part.length)).toEqual(shards.map(seedCount));
    expect(parts.flat().sort((a, b) => a - b)).toEqual([...seedsOf({ firstSeed, lastSeed })]);
  });
});
