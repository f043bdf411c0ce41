/** Limits the kills and power cuts of servers to the definition's `crashesAtOnce`. */

import type { NodeGroup } from '../../src/definitions/groups.ts';
import { crashLimitOf, type OperatorFields } from '../../src/definitions/operator.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';

export function crashLimit(system: OperatorFields, groups: readonly NodeGroup[], isBack: (node: NodeId) => boolean) {
  /** Their crash is allowed but has yet to happen, as during a clean shutdown. */
  const reserved = new Set<NodeId>();
  const isDown = (node: NodeId): boolean => reserved.has(node) || !isBack(node);
  return {
    /** Returns those of `wanted` that may crash now, and counts them as down. */
    spend: (wanted: readonly NodeId[]): readonly NodeId[] =>
      wanted.filter((node) => {
        const { nodes } = groups.find((group) => group.nodes.includes(node)) ?? {};
        if (nodes === undefined) return true;
        const othersDown = nodes.filter((other) => other !== node && isDown(other));
        if (!reserved.has(node) && othersDown.length >= crashLimitOf(system, nodes)) return false;
        reserved.add(node);
        return true;
      }),
    onStart: (node: NodeId): void => void reserved.delete(node),
  };
}
