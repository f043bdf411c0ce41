import { readFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { afterAll, describe, expect, test, vi } from 'vitest';

import type { Cluster, NodeEvent } from '../../src/cluster/cluster.ts';
import { runLabel } from '../../src/cluster/docker/owner.ts';
import { serverCluster } from '../../src/cluster/servers/cluster.ts';
import { system } from '../servers/store-image.ts';
import { docker, inventory } from './inventory.ts';
import { probeCluster } from './probe-cluster.ts';
import { inContainers } from './probed-engine.ts';
import { probeEngine } from '../../src/cluster/docker/probe.ts';

const logs = mkdtempSync(join(tmpdir(), 'clew-docker-'));
afterAll(() => {
  rmSync(logs, { recursive: true });
});

const id = (name: string) => `${name}-${process.pid}`;

/** Many containers for each node, which the engine takes a while to make. */
function serversOf(runId: string): Cluster {
  const module = fileURLToPath(new URL('../servers/store-image.ts', import.meta.url));
  const many = { ...system, run: () => Array.from({ length: 25 }, () => ({ command: ['/bin/node', 'store.mjs'] })) };
  const deployment = { system: many, module, mutant: null, settings: {} };
  const options = { deployment, runId, nodes: ['n1', 'n2'], seed: 1, directory: null };
  return serverCluster(options, inContainers(options));
}

describe('a cluster that is stopped', () => {
  test.each([true, false])(
    'leaves nothing but the complete log of every node, if it can lose power: %s',
    async (losesPower) => {
      const runId = id(`leaves-${losesPower}`);
      const directory = join(logs, runId);
      const before = await inventory(runId);
      const cluster = probeCluster(runId, 3, { directory, losesPower });
      const events: NodeEvent[] = [];
      cluster.onEvent((event) => events.push(event));
      await cluster.start();
      const during = await inventory(runId);
      // Three containers with volumes or disks, a network, a table: the comparison below sees what there is.
      expect(during.filter((line) => !before.includes(line)).length).toBeGreaterThanOrEqual(7);
      await cluster.faults.kill('n1');
      await cluster.faults.start('n1');
      // A burst just before the end, all of which must be heard.
      const line = cluster.connect('n2');
      for (let i = 0; i < 200; i++) await line.request({ f: 'probe', key: 'burst', value: i }, 5_000);
      line.close();
      await cluster.stop();
      await cluster.stop();
      expect(await inventory(runId)).toEqual(before);

      const logged = (node: string) =>
        readFileSync(join(directory, node, 'log.jsonl'), 'utf8')
          .trim()
          .split('\n')
          .map((text) => JSON.parse(text) as NodeEvent);
      const lifeOf = (node: string) =>
        logged(node)
          .map(({ kind }) => kind)
          .filter((kind) => kind === 'start' || kind === 'exit');
      expect(lifeOf('n1')).toEqual(['start', 'exit', 'start', 'exit']);
      expect(lifeOf('n3')).toEqual(['start', 'exit']);
      const burst = logged('n2').filter(({ name }) => name === 'burst');
      expect(burst.map(({ detail }) => detail)).toEqual(Array.from({ length: 200 }, (_, i) => i));
      expect(events.filter(({ node }) => node === 'n2')).toEqual(logged('n2'));
    },
  );

  test.each([
    ['nodes', '-n', (runId: string) => probeCluster(runId, 6)],
    ['servers', '-server-', serversOf],
  ])('while it creates its %s creates nothing more and leaves nothing', async (_what, name, clusterFor) => {
    const runId = id(`interrupted${name.length}`);
    const before = await inventory(runId);
    const cluster = clusterFor(runId);
    const started = cluster.start().then(
      () => 'started',
      () => 'failed',
    );
    // In the middle: one container is there, others are just being made.
    const filters = { label: [`${runLabel}=${runId}`], name: [name] };
    while ((await docker.listContainers({ all: true, filters })).length === 0);
    await cluster.stop();
    await started;
    expect(await inventory(runId)).toEqual(before);
  });

  test('before it was started has nothing to do', async () => {
    await probeCluster(id('never'), 1).stop();
  });
});

describe('a cluster that can not start', () => {
  test('quotes the output of a node that exits at once, and leaves nothing', async () => {
    const runId = id('dies');
    const before = await inventory(runId);
    const cluster = probeCluster(runId, 2, { mutant: 'no-such-mutant' });
    await expect(cluster.start()).rejects.toThrow(/^n\d ended with code 71; its last words: .*no-such-mutant/);
    await cluster.stop();
    expect(await inventory(runId)).toEqual(before);
  });

  test('says so when no engine is running', async () => {
    vi.stubEnv('DOCKER_HOST', 'unix:///nowhere.sock');
    await expect(probeEngine()).rejects.toThrow(
      /^no Docker engine answers at unix:\/\/\/nowhere.sock \(DOCKER_HOST\): start it/,
    );
    vi.unstubAllEnvs();
  });
});
