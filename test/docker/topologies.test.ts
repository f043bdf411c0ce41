import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { openEngine } from '../../src/cluster/docker/engine.ts';
import { nodeImage } from '../../src/cluster/docker/image.ts';
import { serverCluster } from '../../src/cluster/servers/cluster.ts';
import { startsAt, startUpgrade } from '../cluster/topologies.ts';
import { system as members } from '../servers/versions/members.ts';
import { inContainers } from './probed-engine.ts';

const module = resolve(import.meta.dirname, '../servers/versions/members.ts');
const patiently = { timeout: 120_000 };

it('a container keeps its data in an upgrade to another image, and joins again without it', async ({
  onTestFinished,
}) => {
  const engine = await openEngine();
  const { docker } = engine;
  const { image, node } = await nodeImage(engine);
  const runId = `versions-${process.pid}`;
  const template = await docker.createContainer({ Image: image, Cmd: [node], Env: ['VERSION=2'] });
  await template.commit({ repo: `clew-${runId}`, tag: 'new' }).finally(() => template.remove());
  const upgrade = { image: `clew-${runId}:new` };
  const system = { ...members, image, upgrade };
  const deployment = { system, module, mutant: null, settings: { node } };
  const options = { deployment, runId, nodes: ['n1', 'n2'], seed: 1, directory: null, losesPower: false };
  const cluster = serverCluster(options, inContainers(options));
  onTestFinished(async () => {
    await cluster.stop();
    await docker.getImage(upgrade.image).remove();
    const { Volumes } = await docker.listVolumes({ filters: { name: [runId] } });
    expect([Volumes].flat().filter(Boolean)).toEqual([]);
  });
  await cluster.start();

  const fault = await startUpgrade(cluster, system, 'one', ['n1', 'n2']);
  expect(await fault.observe()).toMatchObject({ effect: 'observed' });
  await fault.undo();
  await expect.poll(() => startsAt(cluster, 'n1'), patiently).toBe('1 2');

  expect(await cluster.faults.ask?.('n1', { f: 'change-members', value: ['n1'] })).toEqual({
    type: 'ok',
    value: ['n1'],
  });
  await cluster.faults.gather?.(patiently.timeout);
  await expect.poll(() => startsAt(cluster, 'n2'), patiently).toBe('joined');
});
