/**
 * Compares the first start of a cluster of Linux programs with that of a later seed, which shares it. It prints the median
 * CPU times of Clew and the programs until the nodes are ready, and fails if skipping a start changes a run's hash.
 *
 * npm run bench -- linux-starts mariadb ['{"setting": "value"}'] [--rounds 5]
 */

import { parseArgs } from 'node:util';
import type { RunPlan } from '../src/store/plan.ts';
import { subjectOf } from '../src/runner/resolve/extensions.ts';
import { resolveFuzz } from '../src/search/fuzz/resolve/campaign-options.ts';
import { simulate } from '../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../src/search/fuzz/plan/strategy.ts';
import { forgetStarts } from '../src/sim/linux/warm-start.ts';
import { thread } from '../src/sim/os/isolation/thread.ts';
import { median } from './lib/performance-page.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '5' } },
});
const [system = 'mariadb', settingsText = '{}'] = positionals;
const settings = JSON.parse(settingsText) as RunPlan['settings'];
const { asked } = await resolveFuzz({ system, settings, faults: ['none'], trials: 'none' });
const plan: RunPlan = {
  ...(await drawFor(asked))(1),
  startSeed: 1,
  progress: null,
  course: { kind: 'listed', operations: [], faults: [], healMs: [] },
};
const subject = await subjectOf(plan);

function cpuMs(): number {
  const usage = process.cpuUsage();
  return (usage.user + usage.system) / 1000 + thread.programsCpuMs;
}

async function start(seed: number) {
  const before = cpuMs();
  const { hash } = await simulate({ ...plan, seed }, subject, { replicas: 'skip' });
  return { hash, ms: cpuMs() - before };
}

// It also loads and compiles Clew, which is no part of a start.
const expected = await start(2);
const times = { first: [] as number[], later: [] as number[] };
for (let round = 0; round < Number(values.rounds); round++) {
  forgetStarts();
  times.first.push((await start(1)).ms);
  const later = await start(2);
  times.later.push(later.ms);
  if (later.hash !== expected.hash) throw new Error('the runs have different hashes');
}
for (const [name, list] of Object.entries(times)) console.log(`${name}: ${median(list).toFixed(0)} CPU ms`);
console.log(`later ÷ first: ${(median(times.later) / median(times.first)).toFixed(2)}, with the hash ${expected.hash}`);
