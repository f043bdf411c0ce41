/**
 * Limits kills to `FaultBudget.amnesia` for systems without durable state. A killed node loses its state and recovers
 * it from its peers after the restart. Until then it reports the role `recovering`.
 */

import type { Capabilities } from '../../src/cluster/faults.ts';
import { count } from '../../src/history/format.ts';
import type { FaultBudget, NodeId } from '../../src/definitions/protocol.ts';

export interface MemoryBudget {
  /** Returns those of `nodes` that may be killed now, in the same order, and counts them as having lost their state. */
  spend(nodes: readonly NodeId[]): readonly NodeId[];
  /** Records a node's probe, to detect when it has recovered. */
  onProbe(node: NodeId, name: string, detail: unknown): void;
}

/** Without `amnesia` in the budget, any number of nodes may be killed. */
export function memoryBudget({ amnesia }: Partial<FaultBudget> = {}, nodes = 0): MemoryBudget {
  const most = amnesia?.(nodes) ?? Infinity;
  const without = new Map<NodeId, 'killed' | 'recovering'>();
  return {
    spend: (wanted) =>
      wanted.filter((node) => {
        if (!without.has(node) && without.size >= most) return false;
        without.set(node, 'killed');
        return true;
      }),
    onProbe(node, name, detail) {
      if (name !== 'role' || !without.has(node)) return;
      if (detail === 'recovering') without.set(node, 'recovering');
      else if (without.get(node) === 'recovering') without.delete(node);
    },
  };
}

/** Removes the `kill` capability if the cluster is too small to recover the state of a killed node. */
export function capabilitiesWithin(
  capabilities: Capabilities,
  { amnesia }: Partial<FaultBudget> = {},
  nodes = 0,
): Capabilities {
  if (amnesia?.(nodes) !== 0) return capabilities;
  return { ...capabilities, kill: `${count(nodes, 'node')} can't recover the state of a killed node` };
}
