/**
 * Forces each way of reaching the nodes and their bridge in turn. The conformance suite covers the cluster's behaviour.
 */

import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';

import type { Cluster } from '../../src/cluster/cluster.ts';
import { runLabel } from '../../src/cluster/docker/owner.ts';
import { imageOf } from '../../src/cluster/docker/image.ts';
import { openEngine } from '../../src/cluster/docker/engine.ts';
import { docker, inventory } from './inventory.ts';
import { probeCluster } from './probe-cluster.ts';
import { probeEngine } from '../../src/cluster/docker/probe.ts';

const ownImage = async (): Promise<Record<string, string>> => {
  const programs = new Map([
    ['/bin/sh', '/bin/sh'],
    ['/sbin/nft', '/usr/sbin/nft'],
  ]);
  return { CLEW_SIDECAR_IMAGE: await imageOf(await openEngine(), 'sidecar', programs) };
};

describe.each([
  ['on this machine', async () => ({}), { sidecar: false, relay: false }],
  ['in a sidecar', async () => ({ CLEW_DOCKER_SIDECAR: '1' }), { sidecar: true, relay: false }],
  ['in a sidecar of an image that was named', ownImage, { sidecar: true, relay: false }],
  ['as from macOS', async () => ({ CLEW_DOCKER_APART: '1' }), { sidecar: true, relay: true }],
] as const)('nft %s', (mode, environmentOf, expected) => {
  const runId = `mode-${mode.replaceAll(/[^a-z]/g, '')}-${process.pid}`;
  let cluster: Cluster;
  let before: string[];

  beforeAll(async () => {
    for (const [name, value] of Object.entries<string>(await environmentOf())) vi.stubEnv(name, value);
    before = await inventory(runId);
    cluster = probeCluster(runId, 3, {}, await probeEngine());
    await cluster.start();
  });
  afterAll(async () => {
    await cluster.stop();
    vi.unstubAllEnvs();
    expect(await inventory(runId)).toEqual(before);
  });

  test('is the mode that was requested', async () => {
    const containers = await docker.listContainers({ filters: { label: [`${runLabel}=${runId}`] } });
    const sidecars = containers.filter(({ HostConfig }) => HostConfig.NetworkMode === 'host');
    expect(sidecars.length).toBe(!expected.sidecar && process.getuid?.() === 0 ? 0 : 1);
    const relays = containers.filter(({ Names }) => Names[0]?.endsWith('-relay'));
    expect(relays.length).toBe(expected.relay ? 1 : 0);
  });

  test('cuts one way, at once, and heals', async () => {
    const { faults, clock } = cluster;
    const heard = async (listener: string, speaker: string) =>
      (await faults.observe(listener))?.heardMs[speaker] ?? Infinity;
    const eventually = async (holds: () => Promise<boolean>) => {
      const deadline = clock.now() + 20_000;
      while (!(await holds())) {
        if (clock.now() > deadline) throw new Error('not within 20 s');
        await clock.sleep(20);
      }
    };
    await eventually(async () => (await heard('n2', 'n1')) < 400 && (await heard('n1', 'n2')) < 400);
    expect(await faults.dropped()).toBe(0);
    await faults.cut([['n1', 'n2']]);
    await clock.sleep(900);
    expect(await heard('n2', 'n1')).toBeGreaterThan(600);
    await eventually(async () => (await heard('n3', 'n1')) < 600 && (await heard('n1', 'n3')) < 600);
    expect(await faults.dropped()).toBeGreaterThan(0);
    await faults.cut([]);
    await eventually(async () => (await heard('n2', 'n1')) < 400);
  });

  test('is fast: the best of several complete partitions takes less than 15 ms', async () => {
    const { nodes, faults, clock } = cluster;
    const all = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => [from, to] as const));
    const times: number[] = [];
    // A busy machine interrupts most of them.
    while (times.length < 8 || (Math.min(...times) >= 15 && times.length < 100)) {
      const start = clock.now();
      await faults.cut(all);
      times.push(clock.now() - start);
      await faults.cut([]);
    }
    expect(Math.min(...times)).toBeLessThan(15);
  });

  test('refuses invalid faults, and keeps working', async () => {
    await expect(cluster.faults.cut([['n1', 'nobody']])).rejects.toThrow(/no node "nobody"/);
    await expect(cluster.faults.shape([{ edges: [['n1', 'n2']], loss: 2 }])).rejects.toThrow(/2 is not a fraction/);
    await cluster.faults.cut([]);
  });

  test('restarts a node at the same address', async () => {
    await cluster.faults.kill('n1');
    await cluster.faults.start('n1');
    expect(await cluster.faults.observe('n1')).not.toBeNull();
  });
});
