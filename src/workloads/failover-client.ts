/** For calls that have to reach a serving node, although the client's own may be a standby. */

import type { NodeId } from '../definitions/protocol.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Client } from './workload.ts';

/**
 * Repeats a call at the other servers if it certainly did not happen at `home`. The clients of a protocol find its leader
 * by themselves.
 */
export function failoverClient(cluster: Cluster, home: NodeId, open: (node: NodeId) => Client): Client {
  const own = open(home);
  const nodes = cluster.nodes.filter((node) => node !== home && cluster.clients?.canConnectTo?.(node) === true);
  if (nodes.length === 0) return own;
  const others = new Map<NodeId, Client>();
  let isClosed = false;
  return {
    async invoke(operation) {
      const first = await own.invoke(operation);
      for (const node of first.type === 'fail' ? nodes : []) {
        if (isClosed) break;
        const client = others.getOrInsertComputed(node, () => open(node));
        const completion = await client.invoke(operation);
        if (completion.type !== 'fail') return { node, ...completion };
      }
      return first;
    },
    close() {
      isClosed = true;
      for (const client of [own, ...others.values()]) client.close();
    },
  };
}
