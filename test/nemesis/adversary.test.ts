/** An adversary that schedules message delivery, against a protocol that tolerates it and one that does not. */

import { describe, expect, it } from 'vitest';
import { adversary } from '../../nemesis/faults/adversary.ts';
import { survivedFaults } from '../../nemesis/index.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import { simulatedCluster } from '../../src/sim/engine/cluster.ts';
import { realProcesses } from '../../src/cluster/faults.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import type { System } from '../../src/definitions/protocol.ts';
import { system as benOr } from '../../systems/agreement/ben-or/system.ts';
import { mixedPlanOf, systemUnderTestOf } from '../search/fuzz/plans.ts';
import { searchSeeds, hasFailed } from '../seeds.ts';

/** A run with the adversary at work for 2 s. */
async function underAdversary(mutant: string | null, settings: Readonly<Record<string, string>>, seed: number) {
  const { course, ...plan } = mixedPlanOf(benOr.name, mutant, seed);
  if (course.kind !== 'drawn') throw new Error('a campaign draws a course');
  const scheming = { id: 0, kind: 'adversary', plan: { shape: 'scheduler' }, atMs: 100, forMs: 2000 };
  const alone = { ...course, rate: 50, lasting: [], schedule: [scheming] };
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const whole = { ...plan, nodes, concurrency: 10, settings, simulator: {}, progress: null, course: alone };
  return simulate(whole, systemUnderTestOf(whole));
}

const seeds = { first: 3, count: 30 };

describe('an adversary that delays messages', () => {
  it.each(['own', 'common'])('can only slow down randomised consensus: %s coin', async (coin) => {
    const mostRounds = async (seed: number): Promise<number> => {
      const { failures, figures } = await underAdversary(null, { coin }, seed);
      expect(failures).toEqual([]);
      return Math.max(...(figures.get('rounds')?.keys() ?? []));
    };
    await searchSeeds(seeds, mostRounds, (rounds) => rounds > 2);
  });

  it('prevents a decision forever if it knows the coins in advance', async () => {
    const { failures } = await searchSeeds(
      seeds,
      (seed) => underAdversary('coins-by-turns', { coin: 'common' }, seed),
      hasFailed,
    );
    expect(failures.map(({ reason }) => reason).join()).toMatch(/no decision on k\d+ after 60 rounds/);
  });
});

/** Nodes that greet each other; the adversary delays greetings, and nothing else. */
const greeters: System<string> = {
  name: 'greeters',
  description: 'say hello',
  workloads: [],
  survives: ['adversary'],
  adversary: () => ({
    sent(_from, _to, message, release) {
      if (message !== 'hello') release();
    },
  }),
  create(env) {
    const heard: string[] = [];
    return {
      start: () => env.setTimer('greet', 100),
      onTimer() {
        for (const peer of env.peers) for (const word of ['hello', 'bye']) env.send(peer, word);
      },
      onMessage: (_from, message) => heard.push(message),
      onRequest: () => undefined,
      onSynced: () => undefined,
      inspect: () => heard,
    };
  },
  mutants: [],
};

it('every message is delivered eventually: when the fault ends, or after half a second', async () => {
  const afterMs = async (forMs: number, thenMs: number): Promise<object | null> => {
    const cluster = simulatedCluster({
      deployment: { system: greeters, module: '', mutant: null, settings: {} },
      runId: 'test',
      nodes: ['n1', 'n2'],
      seed: 1,
      directory: null,
      // Neither node may greet before the other has started.
      simulator: { process: { startUs: [15_000] } },
    });
    return cluster.drive(async () => {
      await cluster.start();
      const scheming = await adversary.apply({ shape: 'scheduler' }, nemesisTarget(cluster.faults));
      await cluster.clock.sleep(forMs);
      expect(await scheming.observe()).toEqual({ effect: 'observed', detail: '2 messages had to wait' });
      if (thenMs > 0) {
        expect(cluster.state.node('n1')).toEqual(['bye']);
        await scheming.undo();
        await cluster.clock.sleep(thenMs);
      }
      return cluster.state.node('n1');
    });
  };
  expect(await afterMs(200, 50)).toEqual(['bye', 'hello']);
  expect(await afterMs(700, 0)).toEqual(['bye', 'hello']);
});

it('the adversary fault needs a system that defines one, and a cluster that can read messages', () => {
  expect(survivedFaults(benOr as unknown as System).map(({ name }) => name)).toContain('adversary');
  expect(survivedFaults({ name: 'plain', survives: ['adversary'] } as unknown as System)).toEqual([]);
  expect(adversary.shapes(['n1', 'n2'], { ...realProcesses } as never)).toEqual([]);
});
