/** Every way in which a server starts again, on any cluster. Each has to get the steps and the polls of a first start. */

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Cluster, ServerOptions } from '../../../src/cluster/cluster.ts';
import type { Platform, ServerMachines } from '../../../src/cluster/machines/platform.ts';
import { serverCluster } from '../../../src/cluster/servers/cluster.ts';
import type { ServerSystem } from '../../../src/definitions/server.ts';

export const starts = join(import.meta.dirname, 'starts.clew.ts');
const nodes = ['n1', 'n2', 'n3'];

interface StartPath {
  /** The node starts with an empty disk, and so needs `afterStart` again. */
  readonly isWiped?: true;
  /** Takes n2 down, and begins its start. */
  restart(cluster: Cluster): Promise<unknown>;
}

const ask = async (cluster: Cluster, f: string, key = 'x') => cluster.connect('n2').request({ f, key }, 2000);

const whileDown =
  (act: (cluster: Cluster) => Promise<unknown> | undefined) =>
  async (cluster: Cluster): Promise<void> => {
    await cluster.faults.kill('n2');
    expect(cluster.starts?.stateOf('n2')).toEqual({ is: 'down' });
    await act(cluster);
    await cluster.faults.start('n2');
  };

const startPaths: Readonly<Record<string, StartPath>> = {
  'a kill': { restart: whileDown(() => undefined) },
  'a power cut': { restart: whileDown(({ faults }) => faults.losePower?.('n2')) },
  'a shutdown': {
    async restart({ faults }) {
      await faults.shutDown?.('n2', 2000);
      // The first process of a container ignores the signal.
      await faults.kill('n2');
      await faults.start('n2');
    },
  },
  'an upgrade': { restart: whileDown(({ faults }) => Promise.resolve(faults.versions?.set('n2', 'new'))) },
  'an exit that the definition expects': { restart: (cluster) => ask(cluster, 'exit', '3') },
  'a crash in a campaign': {
    async restart(cluster) {
      cluster.onEvent(({ kind }) => {
        if (kind === 'crash') cluster.restart?.('n2', 100);
      });
      await ask(cluster, 'exit', '1');
    },
  },
  'a wipe': {
    isWiped: true,
    restart: whileDown(({ faults }) => faults.damageFiles?.('n2', { kind: 'wipe', files: 'all', bits: 0, seed: 1 })),
  },
  'a join': {
    isWiped: true,
    async restart({ faults }) {
      await faults.ask?.('n1', { f: 'members', value: ['n1', 'n3'] });
      expect(faults.hasLeft?.('n2')).toBe(true);
      await faults.gather?.(20_000);
    },
  },
};

export function startsOfServers(name: string, platform: (options: ServerOptions) => Platform<ServerMachines>): void {
  async function withCluster(work: (cluster: Cluster) => Promise<void>): Promise<void> {
    const { system } = (await import(starts)) as { system: ServerSystem };
    const deployment = { system, module: starts, mutant: null, settings: {} };
    const options = { deployment, runId: `starts-${process.pid}`, nodes, seed: 1, directory: null };
    const cluster = serverCluster(options, platform(options));
    try {
      await cluster.drive(async () => {
        await cluster.start();
        await work(cluster);
      });
    } finally {
      await cluster.stop();
    }
  }

  /** It only looks at the state, so the cluster has to poll by itself. */
  async function untilReadyAgain(cluster: Cluster, hasStarted: () => boolean): Promise<void> {
    for (let waitedMs = 0; waitedMs < 30_000; waitedMs += 50) {
      if (hasStarted() && cluster.starts?.stateOf('n2').is === 'ready') return;
      await cluster.clock.sleep(50);
    }
    expect(cluster.starts?.stateOf('n2')).toBe('ready after a new start');
  }

  describe(`a server that starts again, ${name}`, () => {
    it.each(Object.entries(startPaths))('is unlocked, registered and polled after %s', (_, { restart, isWiped }) =>
      withCluster(async (cluster) => {
        let count = 0;
        cluster.onEvent(({ node, kind }) => {
          if (node === 'n2' && kind === 'start') count++;
        });
        await restart(cluster);
        await untilReadyAgain(cluster, () => count === 1);
        expect(await ask(cluster, 'registered')).toMatchObject({ type: 'ok', value: true });
        if (isWiped !== true) return;
        await startPaths['a power cut']?.restart(cluster);
        await untilReadyAgain(cluster, () => count === 2);
        expect(await ask(cluster, 'registered')).toMatchObject({ type: 'ok', value: true });
      }),
    );
  });
}
