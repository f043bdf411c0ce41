/** @module-tag long */

import { expect, it, onTestFinished } from 'vitest';
import { opening, scenarios, weights, type Scenario } from '../../nemesis/scenarios/library.ts';
import { resolveFuzz, type FuzzOptions } from '../../src/search/fuzz/campaign-options.ts';
import { drawSetup } from '../../src/search/fuzz/draw-setup.ts';
import { profiles, type ProfileName } from '../../src/search/fuzz/profiles.ts';
import { swarmOptionsOf } from '../../src/search/fuzz/strategy.ts';
import { formatPlan, type RunPlan } from '../../src/store/plan.ts';
import { planFrom } from '../../src/store/read-plan.ts';
import { run } from '../runner/races/runs.ts';

const ids = { system: './test/verdicts/ids.clew.mjs', faults: ['kill', 'pause', 'partition', 'packet', 'compact'] };

async function planOf(profile: ProfileName, options: FuzzOptions, course: object = {}): Promise<RunPlan> {
  const setup = drawSetup(await swarmOptionsOf((await resolveFuzz(options)).asked), 1);
  const plan = profiles[profile].draw(setup, true);
  return planFrom(JSON.parse(formatPlan({ ...plan, course: { ...plan.course, ...course } })), 'the plan');
}

/** Until the end of the test, every row of the library is this scenario. Returns how often it has been played. */
function playOnly(scenario: Scenario): () => number {
  const before = { ...scenarios };
  let played = 0;
  const counted: Scenario = { ...scenario, run: (stage) => scenario.run(stage).finally(() => played++) };
  for (const name of Object.keys(scenarios)) Object.assign(scenarios, { [name]: counted });
  onTestFinished(() => void Object.assign(scenarios, before));
  return () => played;
}

it('some kind of run plays each scenario', () => {
  expect(new Set([...opening, ...Object.values(weights).flatMap(Object.keys)])).toEqual(
    new Set(Object.keys(scenarios)),
  );
});

const sites = { tried: [], failovers: true };
const allowed = Object.fromEntries(['n1', 'n2', 'n3'].map((node) => [node, ids.faults]));
const loads = {
  directed: { trials: { count: 1, violations: 1, moves: [], faults: allowed, sites } },
  steady: { trials: undefined, rate: 10, asked: ids.faults, reactive: { untilMs: 2500, sites } },
};
const withoutSites = Object.keys(weights.failoversAtCalls) as (keyof typeof scenarios)[];

it.each(withoutSites.flatMap((name) => [[name, 'directed'] as const, [name, 'steady'] as const]))(
  '%s passes on a correct cluster without sites, under a %s load, and ends its faults',
  async (name, load) => {
    const drawn = await planOf('failoversAtSites', ids);
    const played = playOnly(scenarios[name]);
    const outcome = await run({ ...drawn, concurrency: 12, course: { ...drawn.course, ...loads[load] } } as RunPlan);
    expect(outcome).toMatchObject({ failures: [], unknown: null });
    expect(played()).toBeGreaterThan(0);
    expect(outcome.injected()).not.toEqual([]);
    expect(outcome.injected().filter(({ untilMs }) => untilMs === null)).toEqual([]);
  },
);

it('a long outage takes each node out in turn, and is listed in a schedule of version 4', async () => {
  const plan = await planOf('longOutages', ids, { reactive: { untilMs: 120_000, outageMs: 10_000 } });
  const outcome = await run(plan);
  const outages = outcome.injected().filter(({ atMs, untilMs }) => Math.round((untilMs ?? 0) - atMs) >= 10_000);
  expect(outages.map((fault) => 'node' in fault && fault.node).sort()).toEqual(plan.nodes);
  expect(outcome.lastedMs).toBeLessThan(60_000);
  expect([plan.version, outcome.listed().version]).toEqual([5, 4]);
});
