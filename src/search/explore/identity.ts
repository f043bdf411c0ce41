/**
 * Verifies that states which the search merged really are equal. It rebuilds a merged state along both paths and
 * applies the same next events: what the node sends, responds and stores must be equal.
 */

import { crashes, isSlow } from './events.ts';
import type { NodeTable } from './node-table.ts';

export interface Comparison {
  readonly compared: number;
  /** Describes a pair that differs; null if all were equal. */
  readonly difference: string | null;
}

/** Compares about `most` merged states, evenly sampled. */
export function compareMerged(table: NodeTable, most: number): Comparison {
  const { merged, underTest } = table;
  let compared = 0;
  for (let i = 0; i < merged.length; i += Math.max(1, Math.floor(merged.length / most))) {
    const way = merged[i];
    if (way === undefined) break;
    const into = table.state(way.into);
    for (const event of into.next.keys()) {
      if (crashes(event)) continue;
      const there = table.revive(into);
      const here = table.revive(way.parent);
      here.take(table.input(way.event), isSlow(way.event));
      const [known, other] = [there, here].map((node) =>
        table.said(node.take(table.input(event), isSlow(event)), node.durable()),
      );
      compared++;
      if (known === other) continue;
      const node = underTest.nodes[into.position] ?? '';
      return { compared, difference: `${node} did ${known ?? ''} in one case and ${other ?? ''} in the other` };
    }
  }
  return { compared, difference: null };
}
