/**
 * `node keep-run.ts CHECKOUT CAMPAIGN SEED FOLDER`, in the campaign's project, repeats a run and stores it with its logs
 * and its report. It uses the code of CHECKOUT, which made the campaign and may be as old as 0.5.0.
 */

import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type * as Keeping from '../../src/search/fuzz/store/keep-smallest.ts';
import type * as Strategy from '../../src/search/fuzz/plan/strategy.ts';
import type { CampaignRecord } from '../../src/store/campaign.ts';
import type { SeedResult } from '../../src/store/seed-results.ts';
import { importFrom } from '../lib/checkout.ts';
import { jsonLines } from './campaign.ts';

const [checkout = '', campaign = '', seedText, folder = ''] = process.argv.slice(2);
const { keepSmallest } = (await importFrom(checkout, 'src/search/fuzz/store/keep-smallest.ts')) as typeof Keeping;
const { drawFor, withProposed } = (await importFrom(checkout, 'src/search/fuzz/plan/strategy.ts')) as typeof Strategy;

const seed = Number(seedText);
const { asked } = JSON.parse(readFileSync(join(campaign, 'campaign.json'), 'utf8')) as CampaignRecord;
const original = jsonLines<SeedResult>(join(campaign, 'results.jsonl')).find((run) => run.seed === seed);
if (original === undefined) throw new Error(`${campaign} has no run of seed ${seed}`);
const draw = withProposed(await drawFor(asked), original.plan && { [seed]: original.plan });
await rm(folder, { recursive: true, force: true });
const { failures } = await keepSmallest(draw(seed), folder);

const missing = original.failures.filter(({ failure }) => !failures.some((again) => again.failure === failure));
const warnings = missing.map(({ failure }) => `Seed ${seed} did not fail again with ${failure}.\n`);
// Simulated programs may have left handles open.
process.stderr.write(warnings.join(''), () => process.exit());
