/** The `client` fault. The interpreter's tests cover how a run continues after a client dies. */

import { expect, it } from 'vitest';
import { client } from '../../nemesis/faults/client.ts';
import type { ClientDeath } from '../../nemesis/fault.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import { random } from '../../src/core/random.ts';
import { fakeCluster } from './fake-cluster.ts';

/** The fault for 2 s on so many clients, every second of which is busy; which threads it killed, and what it says of that. */
async function inflict(shape: string, clients: number) {
  const cluster = fakeCluster(3);
  const killed: number[] = [];
  const killClient = (thread: number): Promise<ClientDeath | null> => {
    if (thread >= clients) return Promise.resolve(null);
    killed.push(thread);
    return Promise.resolve({ process: thread, successor: thread + clients, wasBusy: thread % 2 === 0 });
  };
  const target = nemesisTarget(cluster, undefined, { clients, killClient });
  const evidence = await cluster.clock.drive(async () => {
    const fault = await client.apply(client.draw(random(1), cluster.nodes, shape), target);
    await cluster.clock.sleep(2000);
    const observed = await fault.observe();
    await fault.undo();
    return observed;
  });
  const before = killed.length;
  await cluster.clock.drive(() => cluster.clock.sleep(2000));
  expect(killed).toHaveLength(before);
  return { killed, evidence };
}

it('the client fault kills some clients once, or one after another until it ends', async () => {
  const some = await inflict('some', 8);
  expect(new Set(some.killed).size).toBe(some.killed.length);
  expect(some.killed.length).toBeLessThanOrEqual(5);
  expect(some.evidence.effect).toBe('observed');
  expect(some.evidence.detail).toMatch(/^\d clients? died, \d in an operation/);
  const storm = await inflict('storm', 8);
  expect(storm.killed.length).toBeGreaterThan(3);
  expect(storm.evidence.effect).toBe('observed');
});

it('the client fault has no effect if there are no clients', async () => {
  expect((await inflict('storm', 0)).evidence.effect).toBe('absent');
});
