import { expect, it } from 'vitest';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { planOfSeed, profileOf } from '../../../src/search/fuzz/plan/plan-of-seed.ts';
import { campaignPolicy } from '../../../src/search/fuzz/plan/campaign-policy.ts';
import { traitorsOf } from '../../../src/runner/plan/planned-faults.ts';
import { currentPlanVersion } from '../../../src/store/plan-version.ts';
import { normalize } from '../../../src/definitions/definition.ts';
import { systemNamed } from './plans.ts';

const options = { systemArgument: 'raft', system: normalize(systemNamed('raft')), mutant: null };
const names = Array.from({ length: 3600 }, (_, i) => profileOf(drawSetup(options, i + 1)).name);

it('a campaign on a cluster begins with reactive faults, and one on a single node does not', () => {
  expect(planOfSeed(options, 1).course).toHaveProperty('reactive');
  expect(planOfSeed({ ...options, nodes: 1 }, 1).course).not.toHaveProperty('reactive');
});

it.each([1, 2, 3, 4, 5, 12])('each of %i shards gets every profile by its share', (shards) => {
  const applying = [
    'failovers',
    'storms',
    'fiveNodeStorms',
    'connectedMinorities',
    'stalledSyncs',
    'interruptions',
    'fiveNodeInterruptions',
    'mixed',
    'unusualClients',
    'long',
    'singleFault',
  ] as const;
  const total = applying.reduce((sum, name) => sum + campaignPolicy.profiles[name].share, 0);
  for (let shard = 0; shard < shards; shard++) {
    const own = names.filter((_, i) => i % shards === shard);
    for (const name of applying) {
      const expected = (own.length * campaignPolicy.profiles[name].share) / total;
      expect(Math.abs(own.filter((one) => one === name).length - expected)).toBeLessThan(5 * Math.sqrt(expected));
    }
  }
});

it('most seeds share the start of Linux programs, and some search for races in it', () => {
  const native = { ...options, hasLinuxPrograms: true };
  const startSeeds = [1, 2, 5, 49, 51].map((seed) => planOfSeed(native, seed).startSeed);
  expect(startSeeds).toEqual([1, 1, undefined, 1, 2]);
  expect(planOfSeed(native, 2).version).toBe(currentPlanVersion);
  expect(planOfSeed(options, 2)).not.toHaveProperty('startSeed');
});

it('only systems with twins get their profile, in the smallest cluster and with frequent rare paths', () => {
  expect(names).not.toContain('twins');
  const pbft = { ...options, systemArgument: 'pbft', system: normalize(systemNamed('pbft')) };
  const seeds = Array.from({ length: 60 }, (_, i) => i + 1);
  const plans = seeds
    .filter((seed) => profileOf(drawSetup(pbft, seed)).name === 'twins')
    .map((seed) => planOfSeed(pbft, seed));
  expect(plans.length).toBeGreaterThan(0);
  for (const plan of plans) {
    expect(plan.nodes).toHaveLength(4);
    expect(Object.values(traitorsOf(plan))).toEqual(['twins']);
    expect(plan.simulator.buggify?.live).toBe(1);
  }
});
