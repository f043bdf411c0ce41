/** @module-tag long */

import { expect, it } from 'vitest';
import { essentials, scenarios } from '../../nemesis/scenarios/library.ts';
import { resolveFuzz, type FuzzOptions } from '../../src/search/fuzz/resolve/campaign-options.ts';
import { drawSetup } from '../../src/search/fuzz/plan/draw-setup.ts';
import { planOfSeed } from '../../src/search/fuzz/plan/plan-of-seed.ts';
import { campaignPolicy, type ProfileName } from '../../src/search/fuzz/plan/campaign-policy.ts';
import { profiles } from '../../src/search/fuzz/plan/profiles.ts';
import { swarmOptionsOf } from '../../src/search/fuzz/plan/strategy.ts';
import { currentPlanVersion } from '../../src/store/plan-version.ts';
import { formatPlan, withScenarioChanges, type RunPlan } from '../../src/store/plan.ts';
import { planFrom } from '../../src/store/read-plan.ts';
import { run } from '../runner/check/races/runs.ts';
import { loadAnySystem, systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { familyMixes } from '../../src/runner/plan/family-mixes.ts';
import { scenariosOf } from '../../src/runner/plan/resolve-scenarios.ts';
import { extraSteps, scenarioMixes, type ScenarioMix } from '../../nemesis/scenarios/mixes.ts';
import { withoutCheck } from '../../src/runner/plan/rules.ts';

const ids = {
  system: './test/verdicts/ids.clew.mjs',
  faults: ['kill', 'pause', 'partition', 'packet', 'compact', 'clock', 'connection'],
};

async function planOf(profile: ProfileName, options: FuzzOptions, course: object = {}): Promise<RunPlan> {
  const setup = drawSetup(await swarmOptionsOf((await resolveFuzz(options)).requested), 1);
  const plan = withScenarioChanges(profiles[profile].draw(setup, true), { firstConditions: [] });
  return planFrom(JSON.parse(formatPlan({ ...plan, course: { ...plan.course, ...course } })), 'the plan');
}

it('some kind of run plays each scenario', () => {
  expect(
    new Set([
      ...essentials.map(([name]) => name),
      ...extraSteps,
      ...Object.values<ScenarioMix>({ ...scenarioMixes, ...familyMixes }).flatMap(({ first, random }) => [
        ...first,
        ...random,
      ]),
    ]),
  ).toEqual(new Set(Object.keys(scenarios)));
});

const allowed = Object.fromEntries(['n1', 'n2', 'n3'].map((node) => [node, ids.faults]));
/** Under a steady load, each group has a run of its own. */
const groups = [
  'deposedLeader majorityCrash divergingLogs bareMajority lateMessages slowSync slowNode clockJump command',
  'laggardLeads crashInElection interruptedCommand deafLeader farBehind partialCut oneWayCut crashInRecovery',
  'delayMessages breakConnection suspend flappingLinks restart cleanRestart crashAfterCommand rollingRestart',
  'interruptedCatchUp muteNode sharedVoter connectedMinority storm',
  'clockJumpsUnderLoad staleLease writesOnBothSides movingSessions coordinatorCrash',
  'blackholeConnection crashesInSyncs',
  'interruptedElection interruptedNewLeader interruptedRecovery',
].map((names) => names.split(' '));

// A directed run ends after a few restarts, which one scenario may use up.
const directed = groups.flat().map((name) => [[name], 'directed'] as [string[], 'directed']);
const steady = groups.map((names) => [names, 'steady'] as const);

it.each([...directed, ...steady])(
  '%s pass on a correct cluster without sites, under a %s load, and each injects and ends its faults',
  async (names, load) => {
    const course =
      load === 'directed'
        ? { trials: { count: names.length, violations: 1, moves: [], faults: allowed } }
        : { nemesis: 'scenarios', trials: undefined, rate: 5, asked: ids.faults, reactive: { untilMs: 80_000 } };
    const avoid = Object.keys(scenarios).filter((name) => !names.includes(name));
    const drawn = await planOf('failoversAtSites', ids);
    const plan = { ...drawn, concurrency: 12, opening: names, avoid, course: { ...drawn.course, ...course } };
    const { failures, unknown, played, injected } = await run(withScenarioChanges(plan as RunPlan, { load }));
    expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
    expect(played.slice(0, names.length).map(({ name }) => name)).toEqual(names);
    expect(played.filter(({ name }) => avoid.includes(name))).toEqual([]);
    for (const [i, name] of names.entries()) {
      const endMs = played[i + 1]?.atMs ?? Infinity;
      const own = injected().filter(({ atMs }) => atMs >= (played[i]?.atMs ?? 0) && atMs < endMs);
      expect(own, name).not.toEqual([]);
      // Clients keep their connections to a follower that falls behind.
      if (name === 'farBehind') expect(own.filter((one) => 'hits' in one && !('from' in one))).toEqual([]);
      expect(
        own.filter(({ untilMs }) => untilMs === null || untilMs > endMs),
        name,
      ).toEqual([]);
    }
  },
);

it('scenarios about elections wait for the first status, which may come after the first response', async () => {
  const course = { trials: { count: 1, violations: 1, moves: [], faults: allowed } };
  const plan = { ...(await planOf('failoversAtSites', ids, course)), opening: ['interruptedElection'] };
  for (let seed = 1; seed <= 10; seed++)
    expect((await run({ ...plan, seed })).played[0]?.name, `seed ${seed}`).toBe('interruptedElection');
});

it('a plain run has only basic scenarios', async () => {
  // Restarts would end the run early.
  const faults = Object.fromEntries(Object.keys(allowed).map((node) => [node, ['pause', 'partition']]));
  const course = { trials: { count: 8, violations: 1, moves: [], faults } };
  const plan = await planOf('plainFailovers', ids, course);
  const { failures, played } = await run({ ...plan, concurrency: 12 });
  expect([plan.version, failures, played.length]).toEqual([currentPlanVersion, [], 8]);
  expect(scenarioMixes.plainFailovers.random).toEqual(expect.arrayContaining(played.map(({ name }) => name)));
});

it('a long outage cuts off and then pauses each node in turn, and is listed with its rules', async () => {
  const plan = withoutCheck(await planOf('longOutages', ids, { reactive: { untilMs: 120_000 } }), 'final-restart');
  const outcome = await run(withScenarioChanges(plan, { outageMs: 10_000 }));
  const outages = outcome.injected().filter(({ atMs, untilMs }) => Math.round((untilMs ?? 0) - atMs) >= 10_000);
  expect(outages.map((fault) => ('node' in fault ? fault.node : fault.kind))).toEqual(
    plan.nodes.flatMap((node) => ['partition', node]),
  );
  expect(outcome.lastedMs).toBeLessThan(100_000);
  expect(outcome.listed().rules).toEqual(plan.rules);
});

it('a run whose start has a fault says so in the log of the node, and lists it in its schedule', async () => {
  const course = { trials: { count: 1, violations: 1, moves: [], faults: {} } };
  const startFault = { kind: 'pause', node: 'n2', atMs: 100, forMs: 3000 } as const;
  // All nodes start at once, since the fault would spare a node that has not started yet.
  const simulator = { process: { startUs: [15_000] } };
  const plan = { ...(await planOf('failoversAtSites', ids, course)), simulator, startFault };
  const lines: string[] = [];
  const outcome = await simulate(plan, await systemUnderTestOf(plan), { onEvent: ({ name }) => void lines.push(name) });
  expect(outcome.failures).toEqual([]);
  expect(outcome.startMs).toBeGreaterThan(3100);
  expect(lines).toContain('n2 is paused for 3000 ms while the cluster forms');
  expect(planFrom(JSON.parse(formatPlan(outcome.listed())), 'the plan')).toMatchObject({
    version: currentPlanVersion,
    startFault,
  });
});

it('the opening of a cluster has five nodes, a fault in the start, the rare steps and each fault', async () => {
  const { system } = await loadAnySystem('etcd');
  const options = { system, systemArgument: 'etcd', mutant: null, hasSites: true, isNativeGo: true };
  const plans = Array.from({ length: campaignPolicy.opening.nativeCluster?.length ?? 0 }, (_, i) =>
    planOfSeed(options, i + 1),
  );
  const scheduled = plans.flatMap(({ course }) => (course.kind === 'drawn' && !course.reactive ? course.schedule : []));
  expect(plans.some((plan) => plan.nodes.length === 5 && scenariosOf(plan)?.checksReplicas === true)).toBe(true);
  expect(plans.some(({ startFault }) => startFault !== undefined)).toBe(true);
  expect(plans.flatMap((plan) => scenariosOf(plan)?.first ?? [])).toEqual(
    expect.arrayContaining(['changeMembers', 'interruptedCatchUp']),
  );
  expect(scheduled.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['clock', 'packet', 'connection', 'transfer']),
  );
});
