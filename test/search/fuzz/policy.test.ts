import { describe, expect, it } from 'vitest';
import { conditions } from '../../../nemesis/scenarios/conditions.ts';
import { scenarios } from '../../../nemesis/scenarios/library.ts';
import { key, pickByName } from '../../../src/core/random.ts';
import { layers } from '../../../src/runner/plan/policy.ts';
import { scenariosOf } from '../../../src/runner/plan/resolve-scenarios.ts';
import { extraSteps, scenarioMixes } from '../../../nemesis/scenarios/mixes.ts';
import { loadAnySystem } from '../../../src/runner/resolve/extensions.ts';
import { runSeed } from '../../../src/search/fuzz/execute/work.ts';
import { campaignPolicy, withChanges } from '../../../src/search/fuzz/plan/campaign-policy.ts';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { strategiesFor } from '../../../src/search/fuzz/plan/learning.ts';
import { planOfSeed, profileOf } from '../../../src/search/fuzz/plan/plan-of-seed.ts';
import { profiles } from '../../../src/search/fuzz/plan/profiles.ts';
import { proposals } from '../../../src/search/fuzz/plan/proposals.ts';
import { drawFor } from '../../../src/search/fuzz/plan/strategy.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { seedsOf, type RequestedCampaign, type CampaignRecord } from '../../../src/store/campaign.ts';
import { sumOfObservations } from '../../../src/store/observations.ts';
import { flagsForSeed, mergedOpenings, placeInOpening } from '../../../src/store/opening.ts';
import { formatPlan, plannedFaults, withScenarioChanges, type RunPlan } from '../../../src/store/plan.ts';
import { planFrom } from '../../../src/store/read-plan.ts';
import type { SeedResult } from '../../../src/store/seed-results.ts';
import { swarmOptions } from './plans.ts';

const { system } = await loadAnySystem('etcd');
const etcd = { system, systemArgument: 'etcd', mutant: null, hasSites: true, isNativeGo: true };
const range = (first: number, count: number): number[] => Array.from({ length: count }, (_, i) => first + i);
const without = (...off: string[]) => ({ ...etcd, policy: withChanges(campaignPolicy, { off }) });
const namesIn = (plan: RunPlan): string => JSON.stringify([scenariosOf(plan), plannedFaults(plan)]);

/** The plans of a campaign whose runs have these results. */
function campaign(options: typeof etcd, runs: number, resultOf: (plan: RunPlan) => Partial<SeedResult>): RunPlan[] {
  const draw = (seed: number): RunPlan => planOfSeed(options, seed);
  const all = proposals({ firstSeed: 1, lastSeed: runs } as RequestedCampaign, draw, strategiesFor(options, draw));
  return range(1, runs).map((seed) => {
    all.propose(seed);
    const plan = { ...draw(seed), ...all.planOf(seed) };
    all.finished({ seed, failures: [], unknown: null, ...resultOf(plan) } as SeedResult);
    return plan;
  });
}

describe('choices by name', () => {
  it('rows that never apply change no hash', async () => {
    const options = swarmOptions('raft', null, {
      nodes: 3,
      policy: withChanges(campaignPolicy, { off: ['opening'], shares: { failovers: 50 } }),
    });
    const draw = (seed: number): RunPlan => planOfSeed(options, seed);
    const seeds = range(1, 200).filter((seed) => scenariosOf(draw(seed))?.conditions.includes('slowDisks'));
    const run = () => runSeed(draw, seeds[0] ?? NaN);
    const before = await run();
    const rows: [object, unknown][] = [
      [conditions, { ...conditions.slowDisks, needs: 'nothing' }],
      [scenarios, { ...scenarios.restart, minNodes: 99 }],
      [profiles, { appliesTo: () => false }],
    ];
    // At the front, where it would shift all later draws of a shared stream.
    for (const [table, unused] of rows) {
      const others = { ...table };
      for (const name of Object.keys(table)) Reflect.deleteProperty(table, name);
      Object.assign(table, { unused }, others);
    }
    const lists = [extraSteps, scenarioMixes.failovers.random] as string[][];
    for (const list of lists) list.unshift('unused');
    const after = await run().finally(() => {
      for (const [table] of rows) Reflect.deleteProperty(table, 'unused');
      for (const list of lists) list.shift();
    });
    expect(Object.values(before.plays ?? {}).some((times) => times > 0)).toBe(true);
    expect([after.hash, after.plays]).toEqual([before.hash, before.plays]);
  });

  it('a new row changes only the choices that it wins, and gets its share of them', () => {
    const rows = Object.entries({ added: 2, a: 1, b: 5, never: 0 }).map(([name, weight]) => ({ name, weight }));
    const picks = range(1, 4000).map((i) => [rows.slice(1), rows].map((some) => pickByName(some, key(i))?.name));
    const changed = picks.filter(([before, after]) => before !== after);
    expect(new Set(changed.map(([, after]) => after))).toEqual(new Set(['added']));
    expect(changed.length / picks.length).toBeCloseTo(2 / 8, 1);
    expect(picks.flat()).not.toContain('never');
  });
});

describe('switches', () => {
  const failing = (): Partial<SeedResult> => ({
    failures: [{ failure: 'replicas-agree', reason: '', after: ['deposedLeader'] }],
    sites: { calls: [1], functions: [], tried: [1] },
  });
  const usual = campaign(etcd, 40, failing);

  it.each(Object.keys(layers))(
    'a campaign without the layer %s has other plans, and they are valid',
    { tags: ['long'] },
    (layer) => {
      const plans = campaign(without(layer), 40, failing);
      expect(JSON.stringify(plans) === JSON.stringify(usual)).toBe(false);
      for (const plan of plans) planFrom(JSON.parse(formatPlan(plan)), 'the plan');
    },
  );

  it.each(['deposedLeader', 'holdThread', 'slowDisks', 'partition'])(
    'no run has %s if it is off',
    { tags: ['long'] },
    (name) => {
      const has = (options: typeof etcd) =>
        range(1, 80).some((seed) => namesIn(planOfSeed(options, seed)).includes(`"${name}"`));
      expect([has(etcd), has(without(name))]).toEqual([true, false]);
    },
  );

  it('a misspelt name is an error', async () => {
    await expect(resolveFuzz({ system: 'raft', policy: { off: ['stering'] } })).rejects.toThrow(/"off".*steering/);
  });
});

describe('the opening', () => {
  const openingFrom = (firstSeed: number) =>
    range(firstSeed, 10).map((seed) => {
      const options = { ...etcd, firstSeed };
      const { settings, workload, startFault } = planOfSeed(options, seed);
      return { ...profileOf(drawSetup(options, seed)), settings, workload, hasStartFault: startFault !== undefined };
    });

  it.each([1001, 4])('is the same from seed %i as from seed 1', (firstSeed) => {
    expect(openingFrom(firstSeed)).toEqual(openingFrom(1));
    expect(openingFrom(1).every(({ isOpening }) => isOpening)).toBe(true);
  });

  it.each([
    [1, 5],
    [1001, 1001],
    [1001, 1005],
    [1001, 1090],
    [0, 25],
  ])('from seed %i, the printed flags repeat seed %i alone', async (first, seed) => {
    const { requested } = await resolveFuzz({ system: 'raft', seeds: `${first}..2000` });
    const [, seeds = '', , shard] = flagsForSeed(requested, seed).split(' ');
    const alone = await resolveFuzz({ system: 'raft', seeds, ...(shard !== undefined && { shard }) });
    expect([...seedsOf(alone.requested)]).toEqual([seed]);
    expect((await drawFor(alone.requested))(seed)).toEqual((await drawFor(requested))(seed));
  });

  it('stays with the runs of each merged range, and with the failing run where ranges overlap', () => {
    const record = (firstSeed: number, ...seeds: number[]) =>
      ({ asked: { firstSeed }, failures: [{ seeds }] }) as unknown as CampaignRecord;
    const merged = mergedOpenings([record(1, 103), record(101, 102, 103)], 1);
    expect([2, 90, 102, 103].map((seed) => placeInOpening(merged, seed))).toEqual([1, Infinity, 1, Infinity]);
  });

  it('goes on in one later run if a failure cuts it short', () => {
    const failures = [{ failure: 'crashes', reason: '' }];
    const plays = { interruptedCatchUp: 1, breakConnection: 0, oneWayCut: 0 };
    const firstOf = (plan: RunPlan) => scenariosOf(plan)?.first ?? [];
    const plans = campaign(etcd, 60, (plan) => (firstOf(plan)[0] === 'interruptedCatchUp' ? { failures, plays } : {}));
    const [, ...later] = plans.map(firstOf).filter((names) => names.includes('breakConnection'));
    expect(later.map((names) => names.slice(0, 2))).toEqual([['breakConnection', 'oneWayCut']]);
  });
});

it('most runs of a cluster have small snapshot thresholds and a drawn network', () => {
  const plans = range(1, 600).map((seed) => planOfSeed(etcd, seed));
  const hasSmall = ({ settings }: RunPlan) => settings['snapshotCount'] === 10 && settings['catchUpEntries'] === 5;
  expect(plans.filter(hasSmall).length).toBeGreaterThan(300);
  expect(plans.filter(({ simulator }) => simulator.network !== undefined).length).toBeGreaterThan(300);
});

it('a minority of the runs of a cluster have large values, and the clock skew of tests if it survives that', () => {
  const plans = range(1, 80).map((seed) => planOfSeed(etcd, seed));
  const isSkewed = (plan: RunPlan) => scenariosOf(plan)?.firstConditions.includes('divergingClocks') === true;
  for (const some of [plans.filter(isSkewed), plans.filter(({ settings }) => settings['bytes'] === 30_000)]) {
    expect(some.length).toBeGreaterThan(0);
    expect(some.length).toBeLessThan(40);
    expect(some).not.toContain(plans[0]);
  }
  expect(plans.filter((plan) => scenariosOf(plan)?.ending.completesSkew === true)).toEqual([]);
  const withTrueClocks = {
    ...etcd,
    system: { ...system, survives: system.survives.filter((name) => name !== 'clock') },
  };
  expect(range(1, 80).filter((seed) => isSkewed(planOfSeed(withTrueClocks, seed)))).toEqual([]);
});

it('a campaign adds up how often each scenario was played', () => {
  const sum = sumOfObservations();
  sum.add({ seed: 1, plays: { muteNode: 0, restart: 2 } });
  sum.add({ seed: 2, plays: { restart: 1 } });
  expect(sum.all().plays).toEqual({ muteNode: 0, restart: 3 });
});

describe('stored plans', () => {
  const plan = planOfSeed(etcd, 1);
  const trials = { count: 5, violations: 1, moves: [], faults: {} };

  it.each([
    [
      { reactive: { untilMs: 9 }, timeLimitS: 9 },
      { firstAreHardest: true, ending: { triesEachKind: true } },
    ],
    [{ reactive: { untilMs: 9, isShuffled: true } }, { load: 'steady', first: [], faults: 'bundled' }],
    [{ reactive: { untilMs: 9, outageMs: 7 } }, { first: ['longOutages'], outageMs: 7 }],
    [{ reactive: { untilMs: 9, sites: { tried: [4] } } }, { load: 'steady', triedSites: [4], checksReplicas: false }],
    [
      { trials: { ...trials, sites: { tried: [], failovers: true, isPlain: true } } },
      { load: 'directed', extraStepOdds: 0, checksReplicas: true },
    ],
  ])('the flags %j of version 5 are translated', (flags, expected) => {
    const course = { kind: 'drawn', rate: 1, mix: {}, schedule: [], lasting: [], ...flags };
    expect(scenariosOf(planFrom({ ...plan, version: 5, course }, 'the plan'))).toMatchObject(expected);
  });

  it.each([{ load: 'directed' }, { random: [1] as never }, { extraStepOdds: 2 }] as const)(
    'scenarios with %j are refused',
    (changes) => {
      expect(() => planFrom(withScenarioChanges(plan, changes), 'the plan')).toThrow(/is not a schedule: .*scenarios/);
    },
  );
});

it('later runs learn which pairs of the observable activities are missing', () => {
  const pairs = { seen: ['catchUp/stall', 'catchUp/partition'], observable: ['catchUp'], hasLeaders: true } as const;
  const lists = campaign(etcd, 60, () => ({ pairs })).flatMap((plan) => scenariosOf(plan)?.emptyPairs?.join() ?? []);
  expect(new Set(lists)).toEqual(new Set(['catchUp/nodeLoss,catchUp/leaderLoss']));
});
