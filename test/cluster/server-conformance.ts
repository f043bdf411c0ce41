/** The conformance tests for clusters of servers: the same machine faults as for protocols. */

import { afterAll, beforeAll, describe, expect } from 'vitest';

import type { Cluster, NodeEvent, ServerOptions } from '../../src/cluster/cluster.ts';
import type { Platform, ServerMachines } from '../../src/cluster/machines/platform.ts';
import { serverCluster } from '../../src/cluster/servers/cluster.ts';
import type { NodeId, Request } from '../../src/definitions/protocol.ts';
import type { ServerSystem } from '../../src/definitions/server.ts';
import { lookAt, machineConformance } from './machine-conformance.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';

const answersWithinMs = 1_000;

/** `module` exports `system`, a store whose nodes know nothing of each other with the setting `copies=own`. */
export function serverConformance(
  name: string,
  { system, module }: { readonly system: ServerSystem; readonly module: string },
  platform: (options: ServerOptions) => Platform<ServerMachines>,
): void {
  describe(`a ${name} cluster`, () => {
    const events: NodeEvent[] = [];
    let cluster: Cluster;
    const looking = lookAt(() => cluster);

    beforeAll(async () => {
      const deployment = { system, module, mutant: null, settings: { copies: 'own' } };
      const runId = `conforms-${name.toLowerCase().replaceAll(/\W+/g, '-')}-${process.pid}`;
      const options = { deployment, runId, nodes: ['n1', 'n2', 'n3'], seed: 1, directory: null };
      cluster = serverCluster(options, platform(options));
      cluster.onEvent((event) => events.push(event));
      await cluster.drive(() => cluster.start());
    });
    afterAll(() => cluster.stop());

    /** A server that has just started serves a moment later. */
    const ask = (node: NodeId, request: Request) =>
      looking.eventually(
        () =>
          cluster
            .connect(node)
            .request(request, answersWithinMs)
            .catch(() => null),
        (response) => response?.type === 'ok',
      );
    machineConformance({
      ...looking,
      events,
      cluster: () => cluster,
      write: (node, value) => ask(node, { f: 'write', key: 'kept', value }),
      async kept(node) {
        const response = await ask(node, { f: 'read', key: 'kept' });
        return response?.type === 'ok' ? (response.value ?? null) : null;
      },
    });
    looking.check('shuts a node down without a crash, and starts it again', async () => {
      const { incarnation } = await looking.observation('n2');
      const from = events.length;
      const start = await nemesisTarget(cluster.faults).holdDead('n2', 5000);
      const ends = events.slice(from).filter(({ kind }) => kind === 'exit' || kind === 'crash');
      expect(ends).toMatchObject([{ node: 'n2', kind: 'exit', name: expect.stringMatching(/code 0$/) as string }]);
      await start();
      await ask('n2', { f: 'read', key: 'kept' });
      expect((await looking.observation('n2')).incarnation).not.toBe(incarnation);
    });
    looking.check('kills a node whose program has not been spawned yet', async () => {
      const { faults } = cluster;
      await faults.kill('n2');
      await Promise.all([faults.start('n2'), faults.kill('n2')]);
      expect(faults.isUp?.('n2')).toBe(false);
      await faults.start('n2');
      await ask('n2', { f: 'read', key: 'kept' });
    });
  });
}
