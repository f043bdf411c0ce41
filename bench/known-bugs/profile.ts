/**
 * `node profile.ts CAMPAIGN SEED`, in the campaign's project, prints the run profile of the seed and the moves or faults
 * that its plan allows. It is a process of its own, because it loads the definition with the checkout that is measured.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { drawSetup } from '../../src/search/fuzz/plan/draw-setup.ts';
import { planOfSeed, profileOf } from '../../src/search/fuzz/plan/plan-of-seed.ts';
import { swarmOptionsOf } from '../../src/search/fuzz/plan/strategy.ts';
import type { CampaignRecord } from '../../src/store/campaign.ts';
import type { RunPlan } from '../../src/store/plan.ts';
import type { SeedResult } from '../../src/store/seed-results.ts';
import { jsonLines } from './campaign.ts';

function describeCourse(course: RunPlan['course']): string {
  if (course.kind !== 'drawn') return 'listed faults';
  if (course.scenarios?.triedSites !== undefined) return 'faults at sites';
  if (course.trials !== undefined) return `moves: ${course.trials.moves.join(', ') || 'none'}`;
  return `faults: ${[...new Set(course.schedule.map(({ kind }) => kind))].sort().join(', ') || 'none'}`;
}

const directory = process.argv[2] ?? '';
const seed = Number(process.argv[3]);
const { asked } = JSON.parse(readFileSync(join(directory, 'campaign.json'), 'utf8')) as CampaignRecord;
const options = await swarmOptionsOf(asked);
const proposed = jsonLines<SeedResult>(join(directory, 'results.jsonl')).find((run) => run.seed === seed)?.plan;
const { name } = profileOf(drawSetup(options, seed));
const { course } = proposed ?? planOfSeed(options, seed);
console.log(`${proposed === undefined ? name : `proposed in place of ${name}`}; ${describeCourse(course)}`);
