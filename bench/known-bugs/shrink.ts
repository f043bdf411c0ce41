/**
 * `node shrink.ts CAMPAIGN SEED CLASS`, in the campaign's project, shrinks that failure as a campaign would, stores the
 * run in `CAMPAIGN/shrunk`, and prints the result as JSON. `fuzz` would also shrink the seed's other failures.
 */

import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';
import { keepSmallest } from '../../src/search/fuzz/store/keep-smallest.ts';
import { withProposed } from '../../src/search/fuzz/plan/strategy.ts';
import { drawFor, shrinkSeed } from '../../src/search/fuzz/execute/work.ts';
import type { CampaignRecord } from '../../src/store/campaign.ts';
import type { SeedResult } from '../../src/store/seed-results.ts';
import { jsonLines, type Shrunk } from './campaign.ts';

const [directory = '', seedText, failure = ''] = process.argv.slice(2);
const seed = Number(seedText);
const { asked } = JSON.parse(readFileSync(join(directory, 'campaign.json'), 'utf8')) as CampaignRecord;
const proposed = jsonLines<SeedResult>(join(directory, 'results.jsonl')).find((run) => run.seed === seed)?.plan;
const draw = withProposed(await drawFor(asked), proposed && { [seed]: proposed });
const { shrinkMs } = await resolveFuzz({ system: asked.system });
const outcome = await shrinkSeed(draw, seed, failure, shrinkMs ?? 0, () => undefined);
if (outcome.shrunk === null) throw new Error(outcome.why);

const { plan, runs, isMinimal, tookMs = 0 } = outcome.shrunk;
await rm(join(directory, 'shrunk'), { recursive: true, force: true });
const { problem } = await keepSmallest(plan, join(directory, 'shrunk'));
if (problem !== null) throw new Error(problem);
const { operations, faults } = plan.course;
const shrunk: Shrunk = { operations: operations.length, faults, isMinimal, runs, cpuSeconds: tookMs / 1000 };
// Simulated programs may have left handles open.
process.stdout.write(`${JSON.stringify(shrunk)}\n`, () => process.exit());
