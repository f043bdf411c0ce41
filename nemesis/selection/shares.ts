/** Fault budgets for systems that count mining power or stake instead of nodes. */

import type { FaultBudget, NodeId } from '../../src/definitions/protocol.ts';

type Powers = readonly number[] | undefined;

/** The share of the total power that these nodes have together; 0 if the system has no notion of power. */
export function shareOf(some: readonly NodeId[], nodes: readonly NodeId[], power: Powers): number {
  if (power === undefined) return 0;
  const sum = (among: readonly NodeId[]): number =>
    among.reduce((all, node) => all + (power[nodes.indexOf(node)] ?? 0), 0);
  return sum(some) / sum(nodes);
}

/**
 * Greedily picks nodes from `some` while their power, together with that of `taken`, stays below `share`. Returns all
 * of them if the system has no notion of power.
 */
export function within(
  share: number,
  some: readonly NodeId[],
  nodes: readonly NodeId[],
  power: Powers,
  taken: readonly NodeId[] = [],
): readonly NodeId[] {
  if (power === undefined) return some;
  const chosen: NodeId[] = [];
  for (const node of some) if (shareOf([...taken, ...chosen, node], nodes, power) < share) chosen.push(node);
  return chosen;
}

/** Whether a system with this budget tolerates these nodes being Byzantine. */
export function survivesTraitors(
  { traitors, hostile = 0, power }: Partial<FaultBudget> = {},
  some: readonly NodeId[],
  nodes: readonly NodeId[],
): boolean {
  if (some.length === 0) return true;
  if (traitors !== undefined) return some.length <= traitors(nodes.length);
  return shareOf(some, nodes, power?.(nodes.length)) < hostile;
}
