/** The scenarios, settings, rules and time limits that a plan gets from its policy and its definition. */

import { describe, expect, it } from 'vitest';
import { familyMixes } from '../../../src/runner/plan/family-mixes.ts';
import { isIdleHold, traitorsOf } from '../../../src/runner/plan/planned-faults.ts';
import { scenariosOf } from '../../../src/runner/plan/resolve-scenarios.ts';
import { resolveScenarios } from '../../../src/runner/plan/resolve-scenarios.ts';
import { campaignRules, testRules } from '../../../src/runner/plan/rules.ts';
import { scenarioMixes, withClockSkew, type ScenarioMix } from '../../../nemesis/scenarios/mixes.ts';
import { timeoutsOf } from '../../../src/runner/plan/timeouts.ts';
import { drawVariations } from '../../../src/runner/plan/variations.ts';
import { scriptedPlan, scriptedSystemUnderTest } from '../scripted-cluster.ts';
import { scenarioPlan } from '../scripts.ts';
import { reactions } from '../../../src/store/rules.ts';

describe('the scenarios of a run', () => {
  const resolve = (mix: ScenarioMix, off: string[] = [], target = {}) =>
    resolveScenarios({ off }, mix, { seed: 1, canDirectLoad: true, hasRoles: false, mayOverrun: true, ...target });
  const { leader } = familyMixes;

  it.each([
    ['firstScenarios', 'first'],
    ['firstScenarios', 'essentials'],
    ['extraSteps', 'extraSteps'],
    ['conditions', 'conditions'],
    ['conditions', 'firstConditions'],
  ] as const)('without the layer %s have no "%s"', (layer, field) => {
    expect([resolve(leader)[field].length > 0, resolve(leader, [layer])[field]]).toEqual([true, []]);
  });

  it('keep their first ones if they have no others', () => {
    expect(resolve(scenarioMixes.longOutages, ['firstScenarios'])).toMatchObject({
      first: ['longOutages'],
      random: [],
    });
  });

  it('have only the conditions of their mix if they draw no extra steps', () => {
    expect(resolve(scenarioMixes.stalledSyncs, ['swarm'])).toMatchObject({
      extraSteps: [],
      conditions: ['stalledSyncs'],
      essentials: [],
    });
  });

  it('leave out the steps that the swarm has not enabled', () => {
    const never = { ...leader, enabledProbability: 0 };
    expect([resolve(never).extraSteps, resolve(never, ['swarm']).extraSteps]).toEqual([[], resolve(leader).extraSteps]);
  });

  it('may begin with a crash, which hits all roles of a system that has several', () => {
    const firstOf = (crashFirstProbability: number, hasRoles: boolean) =>
      resolve({ ...scenarioMixes.sites, crashFirstProbability }, [], { hasRoles }).first;
    expect([firstOf(1, false), firstOf(1, true), firstOf(0, false)]).toEqual([
      ['majorityCrash'],
      ['crashOfAllRoles'],
      [],
    ]);
  });

  it('stop programs at sites only if their mix and the policy allow that', () => {
    const plans = [resolve(scenarioMixes.sites), resolve(scenarioMixes.sites, ['sites']), resolve(leader)];
    expect(plans.map(({ triedSites }) => triedSites)).toEqual([[], undefined, undefined]);
  });

  it('let replicas lag only for a workload whose sessions move', () => {
    const plans = [resolve(leader, [], { hasMovingSessions: true }), resolve(leader)];
    expect(plans.map(({ random }) => random.includes('laggingReplicas'))).toEqual([true, false]);
  });

  it('of a campaign end on time, and get jumps of clocks only beside other extra steps', () => {
    expect(resolve(withClockSkew(scenarioMixes.failovers)).ending).toEqual({ mayOverrun: false });
    const mixes = [scenarioMixes.failovers, scenarioMixes.storms].map(withClockSkew);
    expect(mixes.map(({ random }) => random.includes('staleLease'))).toEqual([true, false]);
  });
});

it.each<[object, object, object | null]>([
  [{}, {}, null],
  [
    { scenarios: scenarioPlan(['storm'], { random: ['storm', 'restart'] }) },
    { opening: ['muteNode'], avoid: ['storm'] },
    { first: ['muteNode'], random: ['restart'] },
  ],
])('a plan has its scenarios in the order that it asks for: %j', (course, plan, expected) => {
  expect({ scenarios: scenariosOf(scriptedPlan({ course, plan })) }).toMatchObject({ scenarios: expected });
});

it.each<[object, string]>([
  [{ seed: 2 }, ''],
  [{ seed: 8 }, 'final-restart'],
  [{ seed: 2, badDisk: [] }, 'majority-progress whole-cluster-progress'],
  [{ seed: 2, badDisk: [], progress: {} }, 'majority-progress'],
  [
    { seed: 2, progress: {}, course: { kind: 'drawn', scenarios: scenarioPlan([], { checksReplicas: true }) } },
    'majority-progress final-restart',
  ],
])('only some runs of a campaign have to serve under faults, or end with a restart: %j', (plan, expected) => {
  expect(
    campaignRules(scriptedPlan({ plan }))
      .checks.filter((name) => /progress|restart/.test(name))
      .join(' '),
  ).toBe(expected);
});

it('a test goes on after a violation, unless it is to fail fast', () => {
  expect([testRules({}), testRules({ failFast: true })]).toMatchObject([reactions.continue, reactions.stop]);
});

it.each<[object, number[], string]>([
  [{}, [10, 10, 35, 10], 'failover afterHealing unserved settling start'],
  [{ claims: ['replicas-agree'], startsWithinS: 1 }, [10, 10, 35, 60], 'failover afterHealing unserved settling'],
  [{ recoversWithinS: 2 }, [2, 2, 4, 10], 'settling start'],
  [{ recoversWithinS: 2, promises: {} }, [2, 2, 35, 10], 'settling start'],
  [{ settlesWithinS: 5 }, [10, 5, 35, 5], 'failover unserved start'],
  [{ settlesWithinS: 40 }, [10, 40, 40, 40], 'failover start'],
])('servers get the limits of their definition, and three times each default: %j', (fields, seconds, extended) => {
  const { system } = scriptedSystemUnderTest({ fields });
  const { failoverMs, afterHealingMs, unservedMs, replicasMs, grace } = timeoutsOf(system);
  expect([failoverMs, afterHealingMs, unservedMs, replicasMs].map((ms) => ms / 1000)).toEqual(seconds);
  expect(
    Object.entries(grace)
      .flatMap(([name, factor]) => (factor === 3 ? name : []))
      .join(' '),
  ).toBe(extended);
});

describe('the settings that servers vary', () => {
  const valuesOf = (values: unknown[], places: number[], run = {}) =>
    places.map((place) => {
      const { system } = scriptedSystemUnderTest({ fields: { variations: { every: values } } });
      return drawVariations(system, { policy: { off: [] }, seed: 5 * place, place, fixed: {}, mutant: null, ...run })[
        'every'
      ];
    });
  const later = Array.from({ length: 400 }, (_, i) => 10 + i);
  const shareOf = (values: unknown[], value: unknown) => values.filter((one) => one === value).length / values.length;

  it('have their defaults in the first run, and then each value in turn', () => {
    expect(valuesOf(['a', 'b'], [0, 4, 5, 9])).toEqual(['a', 'a', 'b', 'b']);
    expect(valuesOf([100, 10, 500], [0, 1, 9])).toEqual([100, 10, 500]);
    expect(valuesOf([null, 10], [0, 1])).toEqual([null, 10]);
    expect(valuesOf([100, 0, 500], [1])).toEqual([100]);
    expect(valuesOf(['a', 'b'], [5], { fixed: { every: 'a' } })).toEqual(['a']);
  });

  it('later favour a threshold below the default', () => {
    expect(shareOf(valuesOf([100, 10, 500, 900], later), 10)).toBeGreaterThan(0.6);
    expect(shareOf(valuesOf([100, 10, 500, 900], later, { policy: { off: ['smallThresholds'] } }), 10)).toBeLessThan(
      0.4,
    );
  });
});

it('a listed plan has no hold that stopped nothing, and knows its Byzantine nodes', () => {
  const holds = [{ step: 1 }, { step: 1, before: 'write' }, { site: 'fsync' }, { site: 'fsync', reachedMs: 1 }];
  expect(holds.map((hold) => isIdleHold({ kind: 'hold', untilMs: 1, ...hold } as never))).toEqual([
    true,
    false,
    true,
    false,
  ]);
  const faults = [
    { kind: 'byzantine', node: 'n1', traitor: 'mute' },
    { kind: 'kill', node: 'n2' },
  ];
  expect(traitorsOf({ course: { kind: 'listed', faults } } as never)).toEqual({ n1: 'mute' });
});
