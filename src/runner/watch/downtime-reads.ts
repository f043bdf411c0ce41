/** Counts the reads that succeed at a node while it is down, which shows that another node serves them. A comparison of replicas by such reads would prove nothing. */

import type { NodeId } from '../../definitions/protocol.ts';
import type { Operation } from '../../history/operation.ts';
import { isModulePath } from '../resolve/module-path.ts';
import type { RunSetup } from './run-setup.ts';
import type { Watcher } from './watcher.ts';

export interface DowntimeReads extends Watcher {
  /** Whether reads at the node succeeded while it was down, and none failed then. Null if the run does not show that. */
  readonly isServedElsewhere: (node: NodeId) => boolean | null;
}

/** A real cluster may report a start a moment after the server's first responses. */
const readsMin = 3;

/** Whether Clew can learn what a node holds only from the ordinary reads of the user's client. */
function comparesByReads({ plan, underTest: { system }, cluster }: RunSetup): boolean {
  if (system.systemKind !== 'servers' || !isModulePath(plan.system) || plan.nodes.length < 2) return false;
  // The nodes of a service keep their data in the servers that it needs.
  const isService = system.needs !== undefined || system.promises !== undefined;
  return !isService && system.replicaDigest === undefined && cluster.clients?.methods.has('final') !== true;
}

export function downtimeReadsWatch(run: RunSetup): DowntimeReads {
  /** For each node that is down, the clients whose read there began during this downtime. */
  const pending = new Map<NodeId, Set<Operation['process']>>();
  const served = new Map<NodeId, number>();
  const failed = new Set<NodeId>();
  return {
    isServedElsewhere(node) {
      if (!comparesByReads(run)) return null;
      if (failed.has(node)) return false;
      return (served.get(node) ?? 0) >= readsMin ? true : null;
    },
    onNodeEvent({ node, kind }) {
      if (kind === 'exit') pending.set(node, new Set());
      else if (kind === 'start') pending.delete(node);
    },
    onOperation({ process, type, f, node = '' }) {
      if (f !== 'read' || pending.size === 0) return;
      if (type === 'invoke') {
        pending.get(node)?.add(process);
        return;
      }
      const [called, clients] = [...pending].find(([, waiting]) => waiting.has(process)) ?? [];
      clients?.delete(process);
      // With the method `host`, the completion names the node that has really responded.
      if (called !== node) return;
      if (type === 'ok') served.set(node, (served.get(node) ?? 0) + 1);
      else failed.add(node);
    },
  };
}
