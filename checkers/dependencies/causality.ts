/**
 * The causal order (CO) of a history: its relations, a topological order and vector clocks. Every causal model starts
 * from this.
 */

import { NEVER } from '../../src/history/columns.ts';
import { causalClocks, type Clocks } from './clocks.ts';
import { type Relations, poNext } from './relations.ts';

/** What read committed and read atomic need, which don't follow paths. */
export interface CausalOrder {
  readonly relations: Relations;
  /** If po + rf has cycles, this omits the nodes on or after a cycle. With `cut`, it omits further nodes. */
  readonly topological: TopologicalOrder;
  /** Whether po + rf has a cycle. */
  readonly cyclic: boolean;
}

export interface Causality extends CausalOrder {
  /** The clocks of the nodes in `topological`. */
  readonly clocks: Clocks;
  /** Why the order was truncated, or null. If it was, finding no violation proves nothing. */
  readonly cut: string | null;
}

/** The memory limit for clocks. With many concurrent sessions they take a few hundred bytes per rf edge. */
export const clockBytesMax = 4_000_000_000;

export function causalOrder(relations: Relations): CausalOrder {
  const topological = topologicalOrder(relations);
  return { relations, topological, cyclic: topological.order.length < relations.nodes };
}

/** Truncates the order once the clocks exceed `bytesMax`. A violation found in the truncated order is still real. */
export function causality(relations: Relations, bytesMax = Infinity): Causality {
  const { order, rank } = topologicalOrder(relations);
  const clocks = causalClocks(relations, order, bytesMax);
  for (const node of order.subarray(clocks.count)) rank[node] = -1;
  return {
    relations,
    topological: { order: order.subarray(0, clocks.count), rank },
    clocks,
    cyclic: order.length < relations.nodes,
    cut: clocks.count === order.length ? null : describeCut(relations, clocks, bytesMax),
  };
}

function describeCut({ nodes, sessions }: Relations, { count }: Clocks, bytesMax: number): string {
  const megabytes = Math.round(bytesMax / 1e6);
  return (
    `the causal order of ${nodes} operations in ${sessions} sessions takes more than ${megabytes} MB of memory: ` +
    `the first ${count} of them show no violation (more memory: --memory-budget)`
  );
}

// A topological order of po + rf (Kahn 1962) that stays as close to history order as possible. A write counts at its
// invocation and a read at its completion, so no node has to wait in a plausible history.

export interface TopologicalOrder {
  /** All nodes, except those on or after a cycle of po + rf. */
  readonly order: Int32Array;
  /** By node: its index in `order`, or -1. */
  readonly rank: Int32Array;
}

function topologicalOrder(relations: Relations): TopologicalOrder {
  const { nodes, messageStart, messages, first, session } = relations;
  const order = new Int32Array(nodes);
  const rank = new Int32Array(nodes).fill(-1);
  /** By node: how many of its direct predecessors are not in the order yet. */
  const before = new Int32Array(nodes);
  for (let n = 0; n < nodes; n++) if (n > (first[session[n] as number] as number)) before[n] = 1;
  for (const to of messages) {
    before[to] = (before[to] as number) + 1;
  }
  /** By node: 1 once the scan of the history has reached it. */
  const due = new Uint8Array(nodes);
  let placed = 0;
  const release = (to: number): void => {
    const left = (before[to] as number) - 1;
    before[to] = left;
    if (left > 0 || due[to] === 0) return;
    order[placed++] = to;
  };
  const turns = byEvent(relations);
  for (let turn = 0, passed = 0; turn < turns.length; turn++) {
    const node = turns[turn] as number;
    if (node < 0) continue;
    due[node] = 1;
    if ((before[node] as number) > 0) continue;
    order[placed++] = node;
    for (; passed < placed; passed++) {
      const from = order[passed] as number;
      rank[from] = passed;
      const next = poNext(relations, from);
      if (next >= 0) release(next);
      for (let m = messageStart[from] as number; m < (messageStart[from + 1] as number); m++) {
        release(messages[m] as number);
      }
    }
  }
  return { order: order.subarray(0, placed), rank };
}

/** By position in the history: the node that counts at this position (`eventOf`), or -1. */
function byEvent(relations: Relations): Int32Array {
  const at = new Int32Array(relations.columns.positions).fill(-1);
  for (let n = 0; n < relations.nodes; n++) at[eventOf(relations, n)] = n;
  return at;
}

/**
 * The position in the history at which a node counts. It increases within a session. An rf edge that points backward is
 * either impossible, or connects concurrent operations that both read and write.
 */
export function eventOf({ columns, row, start, isWrite }: Relations, node: number): number {
  const operation = row[node] as number;
  const completed = columns.completed[operation] as number;
  let writes = completed === NEVER;
  for (let access = start[node] as number; access < (start[node + 1] as number); access++)
    writes ||= isWrite[access] === 1;
  return writes ? (columns.invoked[operation] as number) : completed;
}
