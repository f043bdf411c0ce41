/** Counts the reads that succeed at a node while it is down, which shows that another node serves them. A comparison of replicas by such reads would prove nothing. */

import type { NodeId } from '../../definitions/protocol.ts';
import type { Operation } from '../../history/operation.ts';
import { isModulePath } from '../resolve/module-path.ts';
import type { RunSetup } from './run-setup.ts';
import type { Watcher } from './watcher.ts';

export interface DowntimeReads extends Watcher {
  /** Whether reads at the node succeeded while it was down, and none failed then. Null if the run does not show that. */
  readonly isServedElsewhere: (node: NodeId) => boolean | null;
  /** Whether they kept succeeding in one downtime. In another they may fail, because the node that serves them is down too. */
  readonly wasBypassed: (node: NodeId) => boolean;
}

/** A real cluster may report a start a moment after the server's first responses. */
const readsMin = 3;
const spanMinMs = 1000;

/** Whether the ordinary reads of the user's client are meant for one node of several. A client with `final` may choose its server. */
function readsAtNode({ plan, underTest: { system }, cluster }: RunSetup): boolean {
  if (system.systemKind !== 'servers' || !isModulePath(plan.system) || plan.nodes.length < 2) return false;
  // The nodes of a service keep their data in the servers that it needs.
  const isService = system.needs !== undefined || system.promises !== undefined;
  return !isService && cluster.clients?.methods.has('final') !== true;
}

interface Downtime {
  /** The clients whose read began during it. */
  readonly pending: Set<Operation['process']>;
  /** The reads that have succeeded, until one fails. */
  reads: number;
  firstMs?: number;
  hasFailure: boolean;
}

export function downtimeReadsWatch(run: RunSetup): DowntimeReads {
  const { system, workload } = run.underTest;
  const down = new Map<NodeId, Downtime>();
  const served = new Map<NodeId, number>();
  const failed = new Set<NodeId>();
  const bypassed = new Set<NodeId>();
  return {
    isServedElsewhere(node) {
      if (!readsAtNode(run) || system.replicaDigest !== undefined) return null;
      if (failed.has(node)) return false;
      return (served.get(node) ?? 0) >= readsMin ? true : null;
    },
    wasBypassed: (node) => readsAtNode(run) && bypassed.has(node),
    onNodeEvent({ node, kind }) {
      if (kind === 'exit') down.set(node, { pending: new Set(), reads: 0, hasFailure: false });
      else if (kind === 'start') down.delete(node);
    },
    onOperation(operation) {
      const { process, type, f, node = '' } = operation;
      if (process === 'nemesis' || down.size === 0) return;
      if (type === 'invoke') {
        if (f === 'read' || workload.reads?.isRead(operation) === true) down.get(node)?.pending.add(process);
        return;
      }
      const [called, downtime] = [...down].find(([, { pending }]) => pending.has(process)) ?? [];
      downtime?.pending.delete(process);
      // With the method `host`, the completion names the node that has really responded.
      if (downtime === undefined || called !== node) return;
      if (f === 'read' && type === 'ok') served.set(node, (served.get(node) ?? 0) + 1);
      else if (f === 'read') failed.add(node);
      downtime.hasFailure ||= type !== 'ok';
      if (downtime.hasFailure) return;
      const nowMs = run.cluster.clock.now();
      downtime.firstMs ??= nowMs;
      if (++downtime.reads >= readsMin && nowMs - downtime.firstMs >= spanMinMs) bypassed.add(node);
    },
  };
}
