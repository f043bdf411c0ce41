/** A vector clock: an event count for each node (Mattern 1988; Fidge 1988). Immutable; a missing entry counts as 0. */

import type { NodeId } from '../../src/definitions/protocol.ts';

export type VectorTime = Readonly<Record<NodeId, number>>;

export const entry = (vt: VectorTime, node: NodeId): number => vt[node] ?? 0;

/** Whether `a` ≤ `b` in every entry. */
export function within(a: VectorTime, b: VectorTime): boolean {
  return Object.entries(a).every(([node, count]) => count <= entry(b, node));
}

/** The pointwise maximum. */
export function joined(a: VectorTime, b: VectorTime): VectorTime {
  const all: Record<NodeId, number> = { ...a };
  for (const [node, count] of Object.entries(b)) all[node] = Math.max(entry(a, node), count);
  return all;
}

export function withEntry(vt: VectorTime, node: NodeId, count: number): VectorTime {
  return { ...vt, [node]: count };
}

/** Validates an untrusted vector clock: its keys are among `nodes`, and its counts are non-negative integers. */
export function isVectorTime(value: unknown, nodes: readonly NodeId[]): value is VectorTime {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return Object.entries(value).every(
    ([node, count]) => nodes.includes(node) && Number.isSafeInteger(count) && Number(count) >= 0,
  );
}
