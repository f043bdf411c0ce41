/**
 * What simulated runs of a service cost on an installed PostgreSQL and on PGlite, in turns: CPU time of this process, and of the server's
 * processes beside it. The first run of each does not count.
 *
 * `npm run bench -- postgres [rounds]`
 */

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { drawPlan } from '../src/search/fuzz/plan/draw-plan.ts';
import { drawSetup } from '../src/search/fuzz/plan/draw-setup.ts';
import { simulate } from '../src/search/fuzz/execute/simulate.ts';
import { chooseFaults, loadSimulated, loadSubject } from '../src/runner/resolve/extensions.ts';
import type { Settings } from '../systems/protocol.ts';
import { settingsHere } from '../systems/server.ts';
import { median } from './lib/performance-page.ts';

const system = resolve(import.meta.dirname, '../examples/services/tours.clew.ts');
const rounds = Number(process.argv[2] ?? 3);
/** About a thousand operations, and no fault. */
const seeds = [4];
const msPerTick = 10;

/** With that of children that have ended. */
function cpuMs(): number {
  const text = readFileSync('/proc/self/stat', 'latin1');
  const words = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return words.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * msPerTick, 0);
}

async function measure(engine: Readonly<Record<string, string>>) {
  const subject = await loadSubject({ system, mutant: null, workload: null, settings: {} });
  const faults = await chooseFaults(['none'], subject.system);
  const settings: Settings = { ...settingsHere(subject.system, engine), fixed: true };
  await loadSimulated(system, settings);
  const before = cpuMs();
  let operations = 0;
  for (const seed of seeds) {
    const plan = drawPlan(
      drawSetup({ systemArgument: system, system: subject.system, mutant: null, faults, settings }, seed),
    );
    const { history } = await simulate(plan, { ...subject, faults: [] });
    operations += history.filter(({ type }) => type === 'ok').length;
  }
  // Until the end of the last server has been heard of.
  await setTimeout(200);
  return { name: settings['postgres'] as string, ms: (cpuMs() - before) / operations, operations };
}

const all = new Map<string, number[]>();
for (let round = 0; round <= rounds; round++) {
  for (const engine of [{}, { postgres: 'pglite' }]) {
    const { name, ms, operations } = await measure(engine);
    if (round === 0) continue;
    all.set(name, [...(all.get(name) ?? []), ms]);
    console.log(`${name.padEnd(8)} ${ms.toFixed(2)} ms of CPU time for each of ${operations} operations`);
  }
}
for (const [name, costs] of all) console.log(`${name.padEnd(8)} median ${median(costs).toFixed(2)} ms`);
