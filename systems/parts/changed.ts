/** Helpers for `Invariant.changes`, which lets an invariant skip events that change nothing that it reads. */

import type { ClusterState, NodeId } from '../../src/definitions/protocol.ts';
import type { ReplicaState } from './same-order.ts';

/** Returns 1 if `numberOf` a node's state differs from its value after the node's previous event, else 0. */
export const changed =
  <State extends object>(numberOf: (state: State) => number) =>
  (nodes: ClusterState<State>): ((node: NodeId) => number) => {
    const seen = new Map<NodeId, number>();
    return (id) => {
      const state = nodes.node(id);
      const number = state === null ? -1 : numberOf(state);
      const isNew = seen.get(id) !== number;
      seen.set(id, number);
      return isNew ? 1 : 0;
    };
  };

/** The replica has applied a command, which most events don't cause. */
export const applied = changed(({ deliveries }: Pick<ReplicaState, 'deliveries'>) => deliveries.count);
