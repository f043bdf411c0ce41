/**
 * Compares a very short run of Linux programs, such as shrinking makes, with and without a warm start. It prints the median
 * times by the clock, since the CPU time of a process that stays is not passed on.
 *
 * npm run bench -- linux-starts mariadb ['{"setting": "value"}']
 */

import type { RunPlan } from '../src/store/plan.ts';
import { subjectOf } from '../src/runner/resolve/extensions.ts';
import { resolveFuzz } from '../src/search/fuzz/resolve/campaign-options.ts';
import { simulate } from '../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../src/search/fuzz/plan/strategy.ts';
import { forgetStarts } from '../src/sim/linux/warm-start.ts';
import { median } from './lib/performance-page.ts';

const rounds = 5;
const [system = 'mariadb', settingsText = '{}'] = process.argv.slice(2);
const settings = JSON.parse(settingsText) as RunPlan['settings'];
const { asked } = await resolveFuzz({ system, settings, faults: ['none'], trials: 'none' });
const plan: RunPlan = {
  ...(await drawFor(asked))(1),
  progress: null,
  course: { kind: 'drawn', rate: 50, mix: {}, schedule: [], lasting: [], timeLimitS: 0.1 },
};
const subject = await subjectOf(plan);
const hashes = new Set<string>();

async function timedRun(): Promise<number> {
  const before = performance.now();
  hashes.add((await simulate(plan, subject)).hash);
  return performance.now() - before;
}

const times = { cold: [] as number[], warm: [] as number[] };
for (let round = 0; round < rounds; round++) {
  forgetStarts();
  for (const list of Object.values(times)) list.push(await timedRun());
}
for (const [name, list] of Object.entries(times)) console.log(`${name}: ${median(list).toFixed(0)} ms`);
console.log(`cold ÷ warm: ×${(median(times.cold) / median(times.warm)).toFixed(1)}`);
if (hashes.size > 1) throw new Error('the runs have different hashes');
