/** A client's connections, one for each node, opened on first use. */

import type { NodeId } from '../definitions/protocol.ts';
import type { Cluster, Connection } from '../cluster/cluster.ts';

export interface Connections {
  to(node: NodeId): Connection;
  /** Closes the connection and aborts its request; the next request opens a new one. */
  drop(node: NodeId): void;
  close(): void;
}

export function connectionsOf(cluster: Pick<Cluster, 'connect'>): Connections {
  const open = new Map<NodeId, Connection>();
  const drop = (node: NodeId): void => {
    open.get(node)?.close();
    open.delete(node);
  };
  return {
    to(node) {
      return open.getOrInsertComputed(node, () => cluster.connect(node));
    },
    drop,
    close: () => [...open.keys()].forEach(drop),
  };
}
