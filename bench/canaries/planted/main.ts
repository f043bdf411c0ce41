/**
 * `node main.ts SCENARIO [SEEDS]`, in an installed case, plays one of scenarios.ts with each seed until a run fails. It is
 * the only scenario of a run that has the checks of a campaign. The runs are stored in `store/SCENARIO`.
 */

import { mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { RunPlan } from '../../../src/store/plan.ts';
import { jsonLines } from '../../known-bugs/campaign.ts';
import { isTheBug } from '../../known-bugs/cases.ts';
import { probeId, type Hit } from '../canary.ts';
import { canaryCases } from '../cases/index.ts';
import { directedScenarios } from './scenarios.ts';

const [name = '', seeds = '6'] = process.argv.slice(2);
const run = directedScenarios[name];
if (run === undefined) throw new Error(`Choose a scenario from ${Object.keys(directedScenarios).join(', ')}.`);
const store = resolve('store', name);
const hitsFile = join(store, 'hits.jsonl');
rmSync(store, { recursive: true, force: true });
mkdirSync(store, { recursive: true });

// The counter extends the simulator while that is loaded.
await import(`../counter.ts?hits=${encodeURIComponent(hitsFile)}`);
const { scenarios } = await import('../../../nemesis/scenarios/library.ts');
const { drawFor } = await import('../../../src/search/fuzz/plan/strategy.ts');
const { silentObserver } = await import('../../../src/runner/execute/run-events.ts');
const { systemUnderTestOf } = await import('../../../src/runner/resolve/extensions.ts');
const { executeAndStore } = await import('../../../src/runner/store/execute-and-store.ts');

Object.assign(scenarios, { [name]: { run, needs: [], minNodes: 3 } });
const lastSeed = 100;
const draw = await drawFor({
  system: resolve('system.clew.mjs'),
  mutant: null,
  workload: null,
  nodes: 3,
  faults: null,
  beyondBudget: false,
  settings: {},
  firstSeed: 1,
  lastSeed,
});

/** A campaign's first plan with failovers under a directed load, on a quiet network, and with only this scenario. */
function directedPlan(): RunPlan {
  for (let seed = 1; seed <= lastSeed; seed++) {
    const { course, ...plan } = draw(seed);
    if (course.kind !== 'drawn' || course.nemesis !== 'trials' || course.scenarios?.checksReplicas !== true) continue;
    return {
      ...plan,
      simulator: { os: { statusMs: 500, rareGoCollections: true } },
      course: { ...course, scenarios: { ...course.scenarios, first: [name], firstConditions: [], random: [] } },
    };
  }
  throw new Error('No plan has failovers under a directed load.');
}

const plan = directedPlan();
for (let seed = 1; seed <= Number(seeds); seed++) {
  const directory = join(store, String(seed));
  const {
    valid,
    broke,
    failures = [],
  } = await executeAndStore({ ...plan, seed }, await systemUnderTestOf(plan), { directory }, silentObserver);
  if (broke !== null) throw new Error(`The run in ${directory} broke.`, { cause: broke });
  console.log(`${name}, seed ${seed}: ${valid === true ? 'passes' : valid === false ? 'fails' : 'has no verdict'}`);
  for (const { failure, reason } of failures) console.log(`  ${failure}: ${reason}`);
  const probes = jsonLines<Hit>(hitsFile).filter((hit) => hit.seed === seed);
  for (const bug of canaryCases.flatMap(({ bugs }) => bugs))
    if (probes.some(({ probe }) => probe === probeId(bug, 'triggered')))
      console.log(`  ${bug.name} is ${failures.some((one) => isTheBug(bug, one)) ? 'reported' : 'only triggered'}`);
  if (failures.length > 0) break;
}
// Simulated programs may have left handles open.
process.stdout.write('', () => process.exit());
