/** What the fields of a compose project mean in a run, with whichever version of compose is installed. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { power } from '../../nemesis/faults/power.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import type { Cluster, NodeEvent } from '../../src/cluster/cluster.ts';
import { powerSupport } from '../../src/cluster/disks.ts';
import { restartProbe } from '../../src/core/roles.ts';
import { resolveOptions } from '../../src/runner/resolve/resolve-test.ts';
import { clusterOf } from '../../src/runner/build/create-cluster.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { buildBusybox } from './busybox.ts';
import { docker } from './inventory.ts';

const folder = temporaryFolder('compose-fields');
const image = `clew-test-box:${process.pid}`;
const patiently = { timeout: 60_000 };
const serve = 'exec httpd -f -p 8000';
const box = (script: string, fields = {}) => ({ image, command: ['sh', '-c', script], ...fields });

beforeAll(() => buildBusybox(join(folder, 'image'), image, 'VOLUME /declared'));
afterAll(() => docker.getImage(image).remove());

async function clusterFrom(name: string, project: object, compose: object, faults = ['kill']) {
  const system = join(folder, `${name}.mjs`);
  writeFileSync(join(folder, `${name}.json`), JSON.stringify(project));
  writeFileSync(
    system,
    `import { defineSystem } from ${JSON.stringify(resolve(import.meta.dirname, '../../src/definitions/define.ts'))};
    export const system = defineSystem({ name: 'box', workloads: ['register'], volume: '/data', port: 8000,
      compose: ${JSON.stringify({ file: `${name}.json`, ...compose })}, client: () => ({}) });`,
  );
  const options = await resolveOptions({ system, faults });
  const run = { runId: `${name}-${process.pid}`, directory: join(folder, name), losesPower: faults.includes('power') };
  return { options, cluster: await clusterOf({ ...options.plan, cluster: 'docker' }, options, run) };
}

describe('a running project', () => {
  const services = {
    web: box(`if [ ! -e /tried ]; then touch /tried; exit 1; fi; ${serve}`, {
      deploy: { replicas: 2 },
      restart: 'on-failure',
      networks: ['default', 'front'],
      ports: ['8000'],
    }),
    store: box('until rm /quit 2>&-; do sleep 0.2; done', {
      volumes: ['store:/named', './bound:/bound'],
      restart: 'unless-stopped',
    }),
    tests: box('echo the test has failed; exit 1', { depends_on: ['web'] }),
  };
  const project = { services, volumes: { store: {} }, networks: { default: { internal: true }, front: {} } };
  const events: NodeEvent[] = [];
  const notices: string[] = [];
  let cluster: Cluster;
  let options: Awaited<ReturnType<typeof resolveOptions>>;
  const shell = async (node: string, script: string) =>
    (await cluster.faults.run?.(node, ['sh', '-c', script]))?.trim();

  beforeAll(async () => {
    ({ cluster, options } = await clusterFrom('running', project, { nodes: ['web'], others: ['store'] }, [
      'kill:web',
      'power',
    ]));
    cluster.onEvent((event) => events.push(event));
    await cluster.start({}, { say: (line) => notices.push(line) });
  }, 240_000);
  afterAll(() => cluster.stop());

  it('has a node for each replica, under the name of their service, and no clients at the others', async () => {
    expect([options.plan.nodes, options.plan.needs]).toEqual([['web-1', 'web-2'], ['store']]);
    const resolved = await shell('store', 'nslookup -type=a web.');
    for (const node of ['web-1', 'web-2']) expect(resolved).toContain(cluster.faults.place?.(node).host);
    await cluster.faults.kill('web-1');
    expect(await shell('store', 'nc web-2 8000 -e echo && echo served')).toBe('served');
    await cluster.faults.start('web-1');
  });

  it('keeps an isolated service on internal networks only', async () => {
    const areInternal = async (node: string) => {
      const { NetworkSettings } = await docker.getContainer(`clew-running-${process.pid}-${node}`).inspect();
      const networks = await Promise.all(
        Object.keys(NetworkSettings.Networks).map((one) => docker.getNetwork(one).inspect()),
      );
      return networks.map(({ Internal }) => Internal);
    };
    expect([await areInternal('store'), await areInternal('web-1')]).toEqual([[true], [true, false]]);
  });

  it('names what it does not apply', () => {
    expect(notices).toContain('compose: not applied: ports of web-1, web-2');
  });

  it.skipIf(powerSupport() !== true)('loses unsynced writes in every kind of volume, and only there', async () => {
    const cut = async (node: string) =>
      (await power.apply({ shape: 'one', nodes: [node] }, nemesisTarget(cluster.faults))).undo();
    const each = (script: string) => `for at in /named /bound /declared /data; do ${script}; done`;
    await shell('store', `${each('echo synced >$at/log; sync $at/log $at')}; ${each('echo lost >>$at/log')}`);
    await cut('store');
    expect((await shell('store', each('cat $at/log')))?.split('\n')).toEqual(Array(4).fill('synced'));
    expect(await cut('web-1')).toEqual({
      effect: 'unknown',
      detail: 'web-1 had no file in a volume, so this was only a kill',
    });
  });

  it('follows restart policies, also before a node is ready', async () => {
    const starts = () => events.filter(({ node, kind }) => node === 'store' && kind === 'start').length;
    const before = starts();
    // The exit may end this command too.
    await shell('store', 'touch /quit').catch(() => undefined);
    await expect.poll(starts, patiently).toBe(before + 1);
    const restarted = events.filter(({ name }) => name === restartProbe).map(({ node }) => node);
    expect(restarted.toSorted()).toEqual(['store', 'web-1', 'web-2']);
  });

  it('reports the failure of a service that is no node, and keeps its output', async () => {
    await cluster.settle?.();
    expect(events.filter(({ kind }) => kind === 'crash')).toMatchObject([
      { name: 'the service tests exited with code 1', detail: 'the test has failed' },
    ]);
    await cluster.stop();
    expect(readFileSync(join(folder, 'running/services/tests.log'), 'utf8')).toBe('the test has failed\n');
  });
});

it('a project that does not start names the service, its exit code and its output', async () => {
  const services = {
    web: box(serve, { depends_on: { migrate: { condition: 'service_completed_successfully' } } }),
    migrate: box('echo no such column; exit 3'),
  };
  const { cluster } = await clusterFrom('broken', { services }, { nodes: ['web'] });
  onTestFinished(() => cluster.stop());
  await expect(cluster.start()).rejects.toThrow(
    /^the compose project did not start: the service migrate exited with code 3: no such column$/,
  );
});
