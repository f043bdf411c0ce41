// @module-tag long

import { expect, it } from 'vitest';
import type { Cluster } from '../../../src/cluster/cluster.ts';
import { simulatedWorld } from '../../../src/sim/capabilities.ts';
import type { SimulatorKnobs } from '../../../src/sim/engine/knobs.ts';
import { drawKnobs, traitsOf } from '../../../src/sim/engine/draw-knobs.ts';
import { system, withStore } from '../os/store/with-store.ts';

const seen = async ({ faults }: Cluster) => {
  const observation = await faults.observe('n1');
  if (observation === null) throw new Error('n1 does not answer');
  return observation;
};
const within = async (cluster: Cluster, look: () => Promise<number>, ms = 2000): Promise<number> => {
  const before = await look();
  await cluster.clock.sleep(ms);
  return (await look()) - before;
};

/** A trait, and a measurement that it increases. */
const traits: Readonly<Record<string, readonly [SimulatorKnobs, (cluster: Cluster) => Promise<number>]>> = {
  'slow processes': [{ process: { handlerUs: [5000] } }, async (cluster) => (await seen(cluster)).lateMs ?? 0],
  'slow disks': [{ disk: { syncUs: [60_000] } }, async (cluster) => (await seen(cluster)).disk?.lastSyncMs ?? 0],
  'slow syncs': [
    { disk: { slowPerMille: 1000, slowUs: [60_000] } },
    async (cluster) => (await seen(cluster)).disk?.lastSyncMs ?? 0,
  ],
  'clocks at other rates': [
    { clock: { rates: [1.5] } },
    (cluster) => within(cluster, async () => (await seen(cluster)).monotonicMs ?? 0),
  ],
  // The store pings the other nodes again after a while.
  'late timers': [
    { process: { lateTimerPerMille: 1000, lateTimerUs: [200_000] } },
    async (cluster) => 1 / (await within(cluster, async () => (await seen(cluster)).disk?.syncs ?? 0)),
  ],
  'slow clients': [
    { client: { slowPerMille: 1000, slowUs: [100_000] } },
    async (cluster) => {
      const sinceMs = cluster.clock.now();
      await cluster.connect('n1').request({ f: 'read', key: 'k' }, 5000);
      return cluster.clock.now() - sinceMs;
    },
  ],
  'a wide network': [{ network: { latencyUs: [90_000] } }, async (cluster) => (await seen(cluster)).rttMs['n2'] ?? 0],
};

it.each(Object.entries(traits))('services run in worlds with %s', async (_name, [simulator, measure]) => {
  const plain = await withStore(measure);
  expect(await withStore(measure, { simulator })).toBeGreaterThan(1.3 * plain);
});

it("worlds of services have no traits that can't affect them", () => {
  const traits = new Set(
    Array.from({ length: 200 }, (_, seed) => traitsOf(simulatedWorld(system, drawKnobs(seed)))).flat(),
  );
  expect(traits).toContain('torn records');
  for (const hidden of ['duplicated messages', 'reordered messages', 'rare protocol paths']) {
    expect(traits).not.toContain(hidden);
  }
});
