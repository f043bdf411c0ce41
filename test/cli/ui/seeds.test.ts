import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { RequestedCampaign } from '../../../src/store/campaign.ts';
import { seedGridOf } from '../../../src/cli/ui/seeds.ts';
import { temporaryFolders } from './stores.ts';

const newFolder = temporaryFolders();

const line = (seed: number, failure: string | null = null, unknown: string | null = null): string =>
  `${JSON.stringify({ seed, failures: failure === null ? [] : [{ failure, reason: 'why' }], unknown, hash: '' })}\n`;

async function gridOf(text: string, asked: Partial<RequestedCampaign>) {
  const folder = await newFolder();
  await writeFile(join(folder, 'results.jsonl'), text);
  return seedGridOf(folder, asked as RequestedCampaign);
}

it('the grid has a square for each seed, including those that were not run', async () => {
  const text = `${line(5)}${line(7, 'linearizable')}${line(6, null, 'no time')}{"seed":8,"fail`;
  const { perCell, cells } = await gridOf(text, { firstSeed: 5, lastSeed: 9 });
  expect(perCell).toBe(1);
  expect(cells.map(({ seed, runs, failed, undecided, failure }) => [seed, runs, failed, undecided, failure])).toEqual([
    [5, 1, 0, 0, null],
    [6, 1, 0, 1, null],
    [7, 1, 1, 0, 'linearizable'],
    [8, 0, 0, 0, null],
    [9, 0, 0, 0, null],
  ]);
});

it('a square with many seeds names the one that failed', async () => {
  const text = Array.from({ length: 3000 }, (_, i) => line(2 + 3 * i, i === 2501 ? 'lost' : null)).join('');
  const { perCell, cells } = await gridOf(text, { firstSeed: 1, lastSeed: 9000, shard: { index: 2, of: 3 } });
  expect([perCell, cells.length]).toEqual([2, 1500]);
  expect(cells.every(({ runs }) => runs === 2)).toBe(true);
  expect(cells.filter(({ failed }) => failed > 0)).toMatchObject([{ seed: 2 + 3 * 2501, failure: 'lost', failed: 1 }]);
  expect(cells[10]?.seed).toBe(2 + 3 * 20);
});
