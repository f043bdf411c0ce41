import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Edge } from '../../src/cluster/faults.ts';
import { edgeKey } from '../../nemesis/topology.ts';

/**
 * For each node, the nodes that it still receives from when `edges` are cut, including itself, in the order of `nodes`.
 */
export function incomingPeers(
  nodes: readonly NodeId[],
  edges: readonly Edge[],
): Readonly<Record<NodeId, readonly NodeId[]>> {
  const silent = new Set(edges.map(edgeKey));
  return Object.fromEntries(nodes.map((to) => [to, nodes.filter((from) => !silent.has(edgeKey([from, to])))]));
}
