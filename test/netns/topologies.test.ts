import { resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import type { NodeEvent } from '../../src/cluster/cluster.ts';
import { netnsPlatform } from '../../src/cluster/netns/platform.ts';
import { serverCluster } from '../../src/cluster/servers/cluster.ts';
import { restartProbe } from '../../src/core/roles.ts';
import { startsAt, startUpgrade } from '../cluster/topologies.ts';
import { system } from '../servers/versions/roles.ts';

const module = resolve(import.meta.dirname, '../servers/versions/roles.ts');
const nodes = ['broker1', 'broker2', 'controller1'];
const deployment = { system, module, mutant: null, settings: {} };
const options = { deployment, runId: `roles-${process.pid}`, nodes, seed: 1, directory: null, losesPower: false };
const cluster = serverCluster(options, netnsPlatform({ ...options, runsServers: true }));
const events: NodeEvent[] = [];
const patiently = { timeout: 120_000 };

beforeAll(() => {
  cluster.onEvent((event) => events.push(event));
  return cluster.start();
});
afterAll(() => cluster.stop());

it('roles start in the order of the definition, and each has its own program and status', async () => {
  expect(events.find(({ kind }) => kind === 'start')?.node).toBe('controller1');
  const probesAt = async (node: string) => (await cluster.faults.observe(node))?.probes;
  await expect.poll(() => probesAt('controller1'), patiently).toMatchObject({ version: 'controller', role: 'leader' });
  await expect
    .poll(() => probesAt('broker2'), patiently)
    .toMatchObject({ version: '1', leads: ['broker2'], role: 'leader' });
  await expect
    .poll(() => nemesisTarget(cluster.faults).leaders({ preferred: 'broker2' }), patiently)
    .toEqual(['broker2']);
});

it('an upgrade keeps the data, leaves the cluster mixed, and is rolled back', async () => {
  const fault = await startUpgrade(cluster, system, 'one', ['broker2', 'broker1']);
  expect(await fault.observe()).toMatchObject({ effect: 'observed' });
  await expect.poll(() => startsAt(cluster, 'broker2'), patiently).toBe('1 2');
  await expect.poll(() => startsAt(cluster, 'broker1'), patiently).toBe('1');
  await fault.undo();
  await expect.poll(() => startsAt(cluster, 'broker2'), patiently).toBe('1 2 1');
});

it('a server that exits on purpose is restarted, and any other exit is a crash', async () => {
  const exit = (code: number) =>
    cluster
      .connect('broker1')
      .request({ f: 'write', key: 'x', value: code }, 60_000)
      .catch(() => null);
  const crashes = () => events.filter(({ kind }) => kind === 'crash').map(({ name }) => name);
  await exit(3);
  await expect.poll(() => startsAt(cluster, 'broker1'), patiently).toBe('1 1');
  expect(events.filter(({ name }) => name === restartProbe)).toMatchObject([{ node: 'broker1', detail: 'code 3' }]);
  expect(crashes()).toEqual([]);
  await exit(4);
  await expect.poll(crashes, patiently).toEqual([expect.stringContaining('ended by itself with code 4')]);
});
