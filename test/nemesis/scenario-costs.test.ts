import { expect, it } from 'vitest';
import { ScenarioDriver } from '../../nemesis/scenarios/driver.ts';
import { scenarioCosts } from '../../nemesis/scenarios/odds.ts';
import type { Stage } from '../../nemesis/scenarios/stage.ts';
import { random } from '../../src/core/random.ts';
import { resolveScenarios } from '../../src/runner/plan/resolve-scenarios.ts';
import { scenarioMixes } from '../../src/runner/plan/scenario-mixes.ts';

const nothing = (): Promise<void> => Promise.resolve();
const mix = { ...scenarioMixes.sites, weights: { slowNode: 1, clockJump: 1 } };
const costs: Record<string, number> = { slowNode: scenarioCosts.turn / 5, clockJump: scenarioCosts.turn };

/** Plays two scenarios of equal weight on a cluster that does nothing, and returns the share of the cheap one in the cost. */
async function shareOfCheap(hasCosts: boolean): Promise<number> {
  const played: string[] = [];
  const costOf = (names: readonly string[]): number => names.reduce((sum, name) => sum + (costs[name] ?? 0), 0);
  const inject = () => Promise.resolve(nothing);
  const stage = {
    view: { nodes: ['n1'], leaders: () => [], isAvailable: () => true },
    wait: { isOver: () => false, failoverMs: () => 1 },
    load: { kind: 'directed', untilServed: nothing, run: nothing },
    faults: { allows: () => true, commands: () => [], transient: [], areAllMembers: () => true, inject, start: inject },
    random: random(1, 'scenarios'),
    sites: null,
  } as unknown as Stage;
  await new ScenarioDriver(
    { ...stage, groups: [stage] },
    {
      plan: resolveScenarios({ off: [] }, mix, { seed: 1, canDirectLoad: true, hasRoles: false, mayOverrun: false }),
      seed: 1,
      recoveryMs: 0,
      missingKinds: () => [],
      nowMs: () => 0,
      untilMs: Infinity,
      ...(hasCosts && { cost: () => costOf(played) }),
      schedule: [],
      inject: () => Promise.reject(new Error('nothing is scheduled')),
      untried: () => [],
      onPossible: () => undefined,
      onPlay: (name) => void played.push(name),
      beforeRandom: () => undefined,
      beforeScenario: () => played.length < 5000,
      afterScenario: () => Promise.resolve(true),
    },
  ).run();
  return costOf(played.filter((name) => name === 'slowNode')) / costOf(played);
}

it('scenarios of equal weight get equal shares of the cost, where that is known', async () => {
  expect(await shareOfCheap(true)).toBeCloseTo(1 / 2, 1);
  expect(await shareOfCheap(false)).toBeCloseTo(1 / 6, 1);
});
