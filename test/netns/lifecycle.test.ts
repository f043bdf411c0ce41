import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { afterEach, describe, expect, test } from 'vitest';

import type { Cluster, ClusterOptions } from '../../src/cluster/cluster.ts';
import { formatOwner, thisMachine, type Owner } from '../../src/cluster/owner.ts';
import { cleanWorkspaces } from '../../src/cluster/workspace.ts';
import { netnsCluster } from '../../src/cluster/netns/platform.ts';
import { features, netnsSupport, noFeatures } from '../../src/cluster/namespaces.ts';
import { system } from '../cluster/probe-system.ts';
import { processesNaming } from '../cluster/traces.ts';

const module = fileURLToPath(new URL('../cluster/probe-system.ts', import.meta.url));
const options = (overrides: Partial<ClusterOptions> = {}): ClusterOptions => ({
  deployment: { system, module, mutant: null, settings: {} },
  runId: `life-${process.pid}`,
  nodes: ['n1', 'n2', 'n3'],
  seed: 1,
  directory: null,
  ...overrides,
});
const workspaces = (runId: string) => readdirSync(tmpdir()).filter((name) => name.startsWith(`clew-nodes-${runId}-`));
let clusters: Cluster[] = [];
const started = async (overrides: Partial<ClusterOptions> = {}): Promise<Cluster> => {
  const cluster = netnsCluster(options(overrides));
  clusters.push(cluster);
  await cluster.start();
  return cluster;
};
afterEach(async () => {
  await Promise.all(clusters.map((cluster) => cluster.stop()));
  clusters = [];
});

describe('a netns cluster', () => {
  test('is supported on this machine, which all netns tests need', async () => {
    expect(await netnsSupport()).toBe(true);
  });

  test('leaves nothing behind when it is stopped, even with a stopped process in it', async () => {
    const runId = `stop-${process.pid}`;
    const cluster = await started({ runId });
    const [workspace] = workspaces(runId);
    expect(processesNaming(String(workspace)).length).toBeGreaterThanOrEqual(3);
    await cluster.faults.shape([{ edges: [['n1', 'n2']], delayMs: 5 }]);
    await cluster.faults.pause('n2');
    await cluster.stop();
    await cluster.stop();
    expect(workspaces(runId)).toEqual([]);
    expect(processesNaming(String(workspace))).toEqual([]);
  });

  test('writes the output of each node to its own file', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'clew-logs-'));
    const cluster = await started({ directory, nodes: ['n1', 'n2'] });
    const connection = cluster.connect('n2');
    await connection.request({ f: 'probe', key: 'role', value: 'leader' }, 1_000);
    connection.close();
    await cluster.faults.kill('n2');
    await cluster.stop();
    const events = readFileSync(join(directory, 'n2', 'log.jsonl'), 'utf8')
      .trim()
      .split('\n');
    expect(events.map((line) => JSON.parse(line) as unknown)).toMatchObject([
      { node: 'n2', kind: 'start', name: 'probe' },
      { node: 'n2', kind: 'probe', name: 'role', detail: 'leader' },
      { node: 'n2', kind: 'exit', name: 'SIGKILL' },
    ]);
    expect(existsSync(join(directory, 'n1', 'log.jsonl'))).toBe(true);
    rmSync(directory, { recursive: true });
  });

  test("that can't start quotes its node's output, and leaves nothing behind", async () => {
    const runId = `broken-${process.pid}`;
    const deployment = { system, module, mutant: 'nope', settings: {} };
    const cluster = netnsCluster(options({ runId, deployment }));
    clusters.push(cluster);
    await expect(cluster.start()).rejects.toThrow('unknown mutant of probe');
    await cluster.stop();
    expect(workspaces(runId)).toEqual([]);
  });

  test("says why it can't run where it is unsupported", async () => {
    const reason = 'the kernel has none';
    const cluster = netnsCluster(options(), () => noFeatures(reason));
    expect(cluster.faults.capabilities).toMatchObject({ cut: reason, loss: reason, delay: reason, kill: reason });
    await expect(cluster.start()).rejects.toThrow(reason);
    await cluster.stop();
  });

  test('refuses loss and delay where the kernel does not support them', async () => {
    const cluster = netnsCluster(options(), () => ({ ...features(), loss: 'no nft', delay: 'no netem' }));
    clusters.push(cluster);
    await cluster.start();
    await expect(cluster.faults.shape([{ edges: [['n1', 'n2']], loss: 0.1 }])).rejects.toThrow('no nft');
    await expect(cluster.faults.shape([{ edges: [['n1', 'n2']], delayMs: 5 }])).rejects.toThrow('no netem');
    await cluster.faults.shape([]);
  });
});

describe('cleaning', () => {
  const leave = (name: string, owner: Owner | null): string => {
    const directory = join(tmpdir(), `clew-nodes-${name}-${process.pid}`);
    mkdirSync(directory);
    if (owner !== null) writeFileSync(join(directory, 'owner'), formatOwner(owner));
    return directory;
  };

  test('removes the directories of dead processes, and keeps those of live ones', async () => {
    const runId = `alive-${process.pid}`;
    await started({ runId, nodes: ['n1'] });
    const [living] = workspaces(runId);
    const { self } = thisMachine();
    const dead = leave('dead', { ...self, pid: 2 ** 22 + 1 });
    const recycled = leave('recycled', { ...self, startTime: 1 });
    const rebooted = leave('rebooted', { ...self, boot: 'another' });
    const foreign = leave('foreign', { ...self, pid: 2 ** 22 + 1, pidNamespace: '1' });
    const unborn = leave('unborn', null);
    const [stillborn, saved] = [leave('stillborn', null), leave('saved', null)];
    writeFileSync(join(saved, 'rescued.log'), 'of the user');
    for (const old of [stillborn, saved]) utimesSync(old, 0, 0);

    const removed = cleanWorkspaces();
    expect(removed).toEqual(expect.arrayContaining([dead, recycled, rebooted, stillborn]));
    for (const gone of [dead, recycled, rebooted, stillborn]) expect(existsSync(gone)).toBe(false);
    for (const kept of [foreign, unborn, saved, join(tmpdir(), String(living))]) {
      expect(removed).not.toContain(kept);
      expect(existsSync(kept)).toBe(true);
    }
    for (const mine of [foreign, unborn, saved]) rmSync(mine, { recursive: true });
  });
});
