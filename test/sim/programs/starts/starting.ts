/** What a service finds in its working directory, both in the simulator and as a real process. */

import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Cluster, ServerOptions } from '../../../../src/cluster/cluster.ts';
import type { Platform, ServerMachines } from '../../../../src/cluster/machines/platform.ts';
import { serverCluster } from '../../../../src/cluster/servers/cluster.ts';
import { neededBy, type ServerSystem } from '../../../../src/definitions/server.ts';

export type PlatformOf = (options: ServerOptions) => Platform<ServerMachines>;

const app = fileURLToPath(new URL('./app', import.meta.url));

const reportTimeoutMs = 60_000;

/** The first time. */
export const first = {
  in: 'app',
  env: 'GREETING=hello from .env',
  config: '{ "from": "package" }',
  views: ['page.html'],
  data: null,
  old: 'old',
  own: "the node's",
  late: null,
};
/** After that, on the same node. */
export const next = { ...first, config: 'changed', views: ['new.html', 'page.html'], data: '1', old: null };

/** The replies that `near.js` receives. */
export const heardNearby = ['+PONG', 'HTTP/1.1 200 OK', '+PONG', 'HTTP/1.1 200 OK', 'ECONNREFUSED'];

/** Each start of n1 reports the files that it found. `between` runs after the first start. */
export async function findings(
  system: ServerSystem,
  platform: PlatformOf,
  between: (cluster: Cluster) => Promise<unknown> = (cluster) => cluster.faults.kill('n1'),
): Promise<readonly unknown[]> {
  // Clients import their own copy.
  const file = system.needs === undefined ? './starts.clew.ts' : './near.clew.ts';
  const module = fileURLToPath(new URL(file, import.meta.url));
  const deployment = { system, module, mutant: null, settings: {} };
  const options = {
    deployment,
    runId: `starts-${process.pid}`,
    nodes: ['n1', ...neededBy(system)],
    seed: 1,
    directory: null,
  };
  const cluster = serverCluster(options, platform(options));
  const found: unknown[] = [];
  cluster.onEvent(({ kind, name }) => {
    if (kind === 'log' && name.startsWith('found ')) found.push(JSON.parse(name.slice(6)));
  });
  const reports = async (count: number): Promise<void> => {
    for (let waited = 0; found.length < count && waited < reportTimeoutMs; waited += 50) await cluster.clock.sleep(50);
  };
  try {
    await cluster.drive(async () => {
      await cluster.start();
      await reports(1);
      await between(cluster);
      await cluster.faults.start('n1');
      await reports(2);
    });
  } finally {
    await cluster.stop();
  }
  return found;
}

/** What is really there. */
export const inPackage = () => [
  readdirSync(app).toSorted(),
  readdirSync(`${app}/views`),
  readFileSync(`${app}/config.json`, 'utf8'),
];
