/**
 * Checks what a campaign says about the failures that it has missed. The system `canary` is wrong in 1 % of its runs, so a
 * campaign that passes, and then rules out a failure of one run in 100, is wrong. One campaign of twenty may be.
 *
 * `npm run bench -- missed-failures [--campaigns 40] [--first-seed 1]`
 */

import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { describeLength } from '../reports/campaign/length.ts';
import type { CampaignRecord } from '../src/store/campaign.ts';
import { runClew } from './figures/question.ts';
import { positiveInteger } from './lib/sides.ts';
import { sum } from './lib/statistics.ts';

const { campaigns, firstSeed } = new Command('npm run bench -- missed-failures')
  .option('--campaigns <n>', 'how many', positiveInteger, 40)
  .option('--first-seed <n>', 'where the first one starts', positiveInteger, 1)
  .parse()
  .opts<Readonly<Record<'campaigns' | 'firstSeed', number>>>();

/** The fewest that rule out one run in 100. A longer campaign is wrong less often. */
const runs = 299;

async function campaignFrom(seed: number): Promise<CampaignRecord> {
  const store = mkdtempSync(join(tmpdir(), 'clew-bench-missed-'));
  try {
    const options = ['--seeds', `${seed}..${seed + runs - 1}`, '--fail-fast', '--no-shrink', '--jobs', 1];
    const output = await runClew(['fuzz', 'canary', ...options, '--store', store]);
    const [file] = globSync('*/campaign-*/campaign.json', { cwd: store });
    if (file === undefined) throw new Error(`the campaign from seed ${seed} stored nothing: ${output}`);
    return JSON.parse(readFileSync(join(store, file), 'utf8')) as CampaignRecord;
  } finally {
    rmSync(store, { recursive: true, force: true });
  }
}

const records: CampaignRecord[] = [];
for (let i = 0; i < campaigns; i++) {
  const seed = firstSeed + i * runs;
  const record = await campaignFrom(seed);
  console.error(
    `from seed ${seed}: ${record.failed > 0 ? `failed within ${record.runs} runs` : describeLength(record)}`,
  );
  records.push(record);
}
const total = (field: 'runs' | 'failed' | 'unknown'): number => sum(records.map((record) => record[field]));
const missed = records.filter(({ failed }) => failed === 0).length;
console.log(`${missed} of ${campaigns} campaigns of ${runs} runs missed the failure.`);
console.log(`${total('failed')} of their ${total('runs')} runs failed, and ${total('unknown')} had no verdict.`);
