/**
 * A client for workloads that inspect individual nodes. It sends each operation to the node that it names, or else to
 * its own node, and never fails over.
 */

import type { Json, NodeId, Request } from '../definitions/protocol.ts';
import { NoAnswer, type Cluster } from '../cluster/cluster.ts';
import { connectionsOf } from './connections.ts';
import type { Client, Completion } from './workload.ts';

const timeoutMs = 1000;

/** The error of an operation that the node redirected. */
export const sentElsewhere = 'sent elsewhere';

export function nodeClient(cluster: Pick<Cluster, 'connect'>, home: NodeId): Client {
  const connections = connectionsOf(cluster);
  return {
    async invoke({ f, key, value, node = home }): Promise<Completion> {
      const request: Request = { f, ...(key === undefined ? {} : { key }), value: value as Json };
      try {
        const response = await connections.to(node).request(request, timeoutMs);
        if (response.type === 'ok') return { type: 'ok', value: response.value ?? value, node };
        const error = response.type === 'redirect' ? sentElsewhere : response.error;
        return { type: response.type === 'info' ? 'info' : 'fail', value, error, node };
      } catch (thrown) {
        if (!(thrown instanceof NoAnswer)) throw thrown;
        // A read has no effect, so one without a response counts as failed.
        return { type: thrown.sent && f !== 'read' ? 'info' : 'fail', value, error: thrown.message, node };
      }
    },
    close: connections.close,
  };
}
