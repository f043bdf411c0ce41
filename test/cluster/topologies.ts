/** What the tests of roles, upgrades and restarts share. */

import { faultKindsOf } from '../../nemesis/index.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import type { Cluster } from '../../src/cluster/cluster.ts';
import type { Json, NodeId } from '../../src/definitions/protocol.ts';
import type { ServerSystem } from '../../src/definitions/server.ts';

/** The versions that have run on the node's data; null if it does not respond. */
export async function startsAt(cluster: Cluster, node: NodeId): Promise<Json> {
  const connection = cluster.connect(node);
  const response = await connection.request({ f: 'read', key: 'x' }, 5000).catch(() => null);
  connection.close();
  return response?.type === 'ok' ? (response.value ?? null) : null;
}

export function startUpgrade(cluster: Cluster, system: ServerSystem, shape: string, order: readonly NodeId[]) {
  const upgrade = faultKindsOf({ ...system, recoversWithinS: 120 }).find(({ name }) => name === 'upgrade');
  if (upgrade === undefined) throw new Error(`${system.name} has no upgrade`);
  return upgrade.apply({ shape, order }, nemesisTarget(cluster.faults));
}
