/** Aggregates the results of a campaign's seeds, possibly millions, into the cells of a grid. */

import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import type { SeedCell, SeedGrid } from '../../../reports/ui/seeds.ts';
import { attempt } from '../../core/errors.ts';
import { campaignFile, seedCount, type RequestedCampaign } from '../../store/campaign.ts';
import { hasPlainFile } from '../../store/layout.ts';
import type { SeedResult } from '../../store/seed-results.ts';

const cellsMax = 2_000;

/** Matches the line of a passing seed, which most are. This is much faster than parsing it. */
const kept = /^\{"seed":(\d+),"failures":\[\],"unknown":null,/;

export async function seedGridOf(directory: string, requested: RequestedCampaign): Promise<SeedGrid> {
  const { firstSeed, shard = { index: 1, of: 1 } } = requested;
  const total = seedCount(requested);
  const perCell = Math.max(1, Math.ceil(total / cellsMax));
  const first = firstSeed + shard.index - 1;
  const cells = Array.from({ length: Math.ceil(total / perCell) }, (_, i) => ({
    runs: 0,
    failed: 0,
    undecided: 0,
    failure: null as string | null,
    seed: first + i * perCell * shard.of,
  })) satisfies readonly SeedCell[];
  const path = campaignFile(directory, 'results');
  if (!(await hasPlainFile(directory, path))) return { perCell, cells };
  for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Infinity })) {
    const [, plain] = kept.exec(line) ?? [];
    const result = plain === undefined ? attempt(() => JSON.parse(line) as Partial<SeedResult>, {}) : null;
    const seed = Number(plain ?? result?.seed);
    const cell = cells[Math.floor((seed - first) / shard.of / perCell)];
    if (cell === undefined) continue;
    cell.runs++;
    const failure = result?.failures?.[0]?.failure;
    if (failure === undefined) {
      if (typeof result?.unknown === 'string') cell.undecided++;
      continue;
    }
    if (cell.failed++ === 0) [cell.failure, cell.seed] = [failure, seed];
  }
  return { perCell, cells };
}
