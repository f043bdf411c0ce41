/** Conformance tests for membership changes of servers, on any cluster. */

import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

import type { FaultKind } from '../../nemesis/fault.ts';
import { faultKindsOf } from '../../nemesis/index.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import type { Cluster, NodeEvent, ServerOptions } from '../../src/cluster/cluster.ts';
import type { Platform, ServerMachines } from '../../src/cluster/machines/platform.ts';
import { serverCluster } from '../../src/cluster/servers/cluster.ts';
import { administered } from '../../src/workloads/protocol-client.ts';
import type { Json, NodeId } from '../../src/definitions/protocol.ts';
import { system } from '../servers/club/club.ts';
import { lookAt } from './machine-conformance.ts';

const module = fileURLToPath(new URL('../servers/club/club.ts', import.meta.url));
const nodes = ['n1', 'n2', 'n3'];
const membership = faultKindsOf(system).find(({ name }) => name === 'membership') as FaultKind;
const change = (members: readonly NodeId[]) => ({ f: 'change-members', value: members });

export function membersOfServers(name: string, platform: (options: ServerOptions) => Platform<ServerMachines>): void {
  async function withClub<Value>(
    rules: string,
    work: (cluster: Cluster, events: readonly NodeEvent[]) => Promise<Value>,
  ): Promise<Value> {
    const deployment = {
      system: { ...system, startsBeforeJoin: rules === 'in-person' },
      module,
      mutant: null,
      settings: { rules },
    };
    const options = { deployment, runId: `club-${rules}-${process.pid}`, nodes, seed: 1, directory: null };
    const cluster = serverCluster(options, platform(options));
    const events: NodeEvent[] = [];
    cluster.onEvent((event) => events.push(event));
    try {
      return await cluster.drive(async () => {
        await cluster.start();
        return work(cluster, events);
      });
    } finally {
      await cluster.stop();
    }
  }
  /** What the node answers to a read; null if it does not answer. */
  async function about(cluster: Cluster, node: NodeId): Promise<Json> {
    const response = await cluster
      .connect(node)
      .request({ f: 'read', key: 'x' }, 1000)
      .catch(() => null);
    return response?.type === 'ok' ? (response.value ?? null) : null;
  }
  const founder = { came: 'founder', starts: 1, rules: 'be kind' };

  describe(`members of servers, ${name}`, () => {
    it('leave, are stopped, and rejoin with an empty directory', () =>
      withClub('kind', async (cluster, events) => {
        const target = nemesisTarget(administered(cluster));
        const fault = await membership.apply(
          {
            shape: 'replace',
            steps: [
              ['n1', 'n2'],
              ['n2', 'n3'],
            ],
          },
          target,
        );
        const { eventually } = lookAt(() => cluster);
        await eventually(
          () => about(cluster, 'n1'),
          (answer) => answer === null,
        );
        expect(await fault.observe()).toEqual({
          effect: 'observed',
          detail: expect.stringMatching(/^changed the members \d times?, in the end to /) as string,
        });
        await fault.undo();
        expect(await Promise.all(nodes.map((node) => about(cluster, node)))).toEqual([
          { ...founder, came: 'n1 came to n2 n3' },
          founder,
          { ...founder, came: 'n3 came to n1 n2' },
        ]);
        const words = events.filter(({ node, name: probe }) => node === 'n2' && probe === 'members');
        expect(words.map(({ detail }) => detail)).toEqual(['n1 n2', 'n1 n2 n3', 'n2 n3', 'n1 n2 n3']);
        // It says goodbye by itself.
        expect(events.filter(({ kind }) => kind === 'crash')).toEqual([]);
      }));

    it('may keep running after they have left, and start before their join', () =>
      withClub('in-person', async (cluster) => {
        const { ask, gather } = cluster.faults;
        const request = { ...change(['n1', 'n2']), keepsRunning: true };
        expect(await ask?.('n1', request)).toEqual({ type: 'ok', value: ['n1', 'n2'] });
        expect(await about(cluster, 'n3')).toEqual(founder);
        await gather?.(10_000);
        expect(await about(cluster, 'n3')).toEqual({ ...founder, came: 'true' });
      }));

    it('stay if the cluster refuses to remove them, which the evidence shows', () =>
      withClub('strict', async (cluster) => {
        const target = nemesisTarget(administered(cluster));
        const fault = await membership.apply({ shape: 'remove', steps: [['n1', 'n2']] }, target);
        const detail = 'the cluster refused to change the members: nobody may leave';
        expect(await fault.observe()).toEqual({ effect: 'unknown', isRefused: true, detail });
        await fault.undo();
        expect(await about(cluster, 'n3')).toEqual(founder);
      }));

    it('are not started by other faults while they are out, and rejoin only when no fault keeps them down', () =>
      withClub('kind', async (cluster) => {
        const { ask, kill, start, pause, resume, gather } = cluster.faults;
        expect(await ask?.('n1', change(['n1', 'n2']))).toEqual({ type: 'ok', value: ['n1', 'n2'] });
        const waits = { type: 'info', error: 'another fault keeps n3 down or paused' };
        expect(nemesisTarget(administered(cluster)).state('n3').status).toBe('dead');
        await pause('n3');
        expect(await ask?.('n1', change(nodes))).toEqual(waits);
        await resume('n3');
        await kill('n3');
        expect(await ask?.('n1', change(nodes))).toEqual(waits);
        await start('n3');
        expect(await about(cluster, 'n3')).toBeNull();
        await gather?.(5000);
        expect(await about(cluster, 'n3')).toEqual({ ...founder, came: 'n3 came to n1 n2' });
        await kill('n3');
        await start('n3');
        const again = await lookAt(() => cluster).eventually(
          () => about(cluster, 'n3'),
          (answer) => answer !== null,
        );
        expect(again).toEqual({ ...founder, came: 'n3 came to n1 n2', starts: 2 });
      }));
  });
}
