/** Detects faults that only hit nodes which were already down. Such a fault proves nothing. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import { fieldsOf, isList, type Json } from '../../src/core/json.ts';
import type { Evidence, NemesisTarget } from '../fault.ts';
import { untilObserved } from './measure.ts';

/** A busy node may respond late. */
const timeoutMs = 300;

/** Whether the node's process exists. A paused process counts as up. */
async function isUp(target: NemesisTarget, node: NodeId): Promise<boolean> {
  const { status } = target.state(node);
  if (status === 'dead' || status === 'lost') return false;
  // `target.state` does not reflect processes that exited by themselves.
  const known = target.isUp?.(node);
  if (known !== undefined || status === 'paused') return known ?? true;
  return (await untilObserved(target, node, timeoutMs)) !== null;
}

export async function downNodes(target: NemesisTarget): Promise<ReadonlySet<NodeId>> {
  const up = await Promise.all(target.nodes.map((node) => isUp(target, node)));
  return new Set(target.nodes.filter((_, i) => up[i] !== true));
}

/**
 * Returns "missed" evidence if the fault targeted only nodes in `down`, or only links of such nodes; otherwise null.
 * `done` is the fault's record of what it did. If it names no nodes, the fault targets all of them.
 */
export function missed(done: Json, down: ReadonlySet<Json>, nodes: readonly NodeId[]): Evidence | null {
  const { edges, nodes: named } = fieldsOf(done);
  const evidence = (detail: string): Evidence => ({ effect: 'unknown', detail, isMissed: true });
  if (edges !== undefined && isList(edges) && edges.length > 0) {
    const isDead = edges.every((edge) => isList(edge) && edge.some((end) => down.has(end)));
    return isDead ? evidence('every affected link had a node that was already down when the fault began') : null;
  }
  const aimedAt = named !== undefined && isList(named) ? named.map(String) : nodes;
  if (aimedAt.length === 0 || !aimedAt.every((node) => down.has(node))) return null;
  return evidence(`${aimedAt.join(', ')} ${aimedAt.length === 1 ? 'was' : 'were'} down before it began`);
}
