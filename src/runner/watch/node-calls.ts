/** Follows the calls at each node, by which a test measures the kills and pauses of the user's own commands. */

import type { NodeCalls } from '../../../nemesis/fault.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { Operation } from '../../history/operation.ts';
import type { Watcher } from './watcher.ts';
import type { RunSetup } from './run-setup.ts';

export interface NodeCallsWatch extends Watcher {
  readonly callsAt: (node: NodeId) => NodeCalls;
}

const none: NodeCalls = { invokedMs: -Infinity, servedMs: -Infinity, failedMs: -Infinity };

/** Null if the run has no such fault, or does not measure it. */
export function nodeCallsWatch({ underTest, rules, supports, cluster }: RunSetup): NodeCallsWatch | null {
  if (!rules.measuresFaults || !supports.observeService || underTest.faults.every(({ actsAs }) => actsAs === undefined))
    return null;
  const { refusals = [] } = underTest.workload;
  const byNode = new Map<NodeId, NodeCalls>();
  const invoked = new Map<Operation['process'], number>();
  const callsAt = (node: NodeId): NodeCalls => byNode.get(node) ?? none;
  return {
    callsAt,
    onOperation({ process, type, node, error = '' }) {
      if (process === 'nemesis' || node === undefined) return;
      const nowMs = cluster.clock.now();
      const before = callsAt(node);
      if (type === 'invoke') {
        invoked.set(process, nowMs);
        byNode.set(node, { ...before, invokedMs: nowMs });
        return;
      }
      // A refusal such as the mismatch of a compare-and-set is a response.
      const isServed = type === 'ok' || (type === 'fail' && refusals.includes(error));
      const servedMs = Math.max(before.servedMs, invoked.get(process) ?? -Infinity);
      invoked.delete(process);
      byNode.set(node, isServed ? { ...before, servedMs } : { ...before, failedMs: nowMs });
    },
  };
}
