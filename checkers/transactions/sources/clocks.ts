/**
 * Reachability among events, from vector clocks. Their entries are chains of transactions that session order or real
 * time already orders.
 */

import { predecessors, type Edges, type Events } from './precedence.ts';
import type { Problem } from './problem.ts';
import type { Rules } from './rules.ts';

export interface Clocks {
  /** -1 for an event that is on no chain: one of unknown outcome, or one too many. */
  chainOf(event: number): number;
  /** Whether the edges lead from `a` to `b`, or both are the same. Always false if `a` is on no chain. */
  reaches(a: number, b: number): boolean;
  /** Computes the clocks from a topological order. Returns the edges without most of those that follow from others. */
  update(order: Int32Array, edges: Edges): Edges;
}

const chainsMax = 128;
/** The clocks have at most this many entries. */
const entriesMax = 40_000_000;

export function clocksOf({ transactions }: Problem, { order: required }: Rules, events: Events): Clocks {
  const { count, starts, commits, previous } = events;
  const most = Math.min(chainsMax, Math.floor(entriesMax / count));
  const chain = new Int32Array(count).fill(-1);
  /** By chain: when its last transaction completed. */
  const ends: number[] = [];
  transactions.forEach(({ outcome, earliestStart, completed }, t) => {
    if (outcome !== 'ok') return;
    const before = previous[t] as number;
    let own = before < 0 ? -1 : (chain[commits(before)] as number);
    const end = transactions[before]?.completed ?? -1;
    // Within a tick of the clock, a transaction continues the chain of its session.
    if (required === 'real-time' && !(end >= earliestStart && ends[own] === end))
      own = ends.findIndex((other) => other < earliestStart);
    if (own < 0 && ends.length < most) own = ends.length;
    if (own >= 0) ends[own] = completed;
    chain[starts(t)] = chain[commits(t)] = own;
  });
  const width = ends.length;
  /** By event and chain: the last event of the chain that reaches it, or -1. Events increase along a chain. */
  const clock = new Int32Array(count * width);
  const reaches = (a: number, b: number): boolean => {
    const c = chain[a] as number;
    return c >= 0 && (clock[b * width + c] as number) >= a;
  };
  return {
    chainOf: (event: number): number => chain[event] as number,
    reaches,
    update(order: Int32Array, edges: Edges): Edges {
      const { start, items } = predecessors(count, edges);
      const place = new Int32Array(count);
      order.forEach((event, i) => (place[event] = i));
      const kept: Edges = { from: [], to: [] };
      clock.fill(-1);
      for (const event of order) {
        const tails = items.subarray(start[event], start[event + 1]);
        for (let i = 0; i < tails.length; i++) tails[i] = place[tails[i] as number] as number;
        tails.sort();
        for (let i = tails.length - 1; i >= 0; i--) {
          const tail = order[tails[i] as number] as number;
          if (reaches(tail, event)) continue;
          kept.from.push(tail);
          kept.to.push(event);
          for (let c = 0, at = event * width, from = tail * width; c < width; c++, at++, from++) {
            if ((clock[from] as number) > (clock[at] as number)) clock[at] = clock[from] as number;
          }
        }
        if ((chain[event] as number) >= 0) clock[event * width + (chain[event] as number)] = event;
      }
      return kept;
    },
  };
}
