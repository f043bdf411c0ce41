/**
 * Adds the peeks to a run of a priority queue. Each goes into its last gap in which no smaller value is inside. Its value
 * may then have to be inserted earlier than in the run. That blocks nothing, because a smaller value is inside from that
 * gap until the peek completes.
 */

import type { Contents } from './containers/contents.ts';
import { leastTree } from './containers/least.ts';

/** What a run records for its peeks. */
export interface RunLog {
  /** Just before each moment: the smallest rank inside, and how many operations the order has. */
  readonly smallest: Int32Array;
  readonly placed: Int32Array;
  /** By value that was removed: the index of its removal in the order. */
  readonly removedAt: Map<number, number>;
}

export function orderWithPeeks(
  contents: Contents,
  ranks: Int32Array,
  order: Int32Array,
  log: RunLog | null,
): Int32Array {
  if (log === null) return order;
  const { end, peeks, insertion } = contents;
  // Reversed and negated, since the tree finds the first element that is small enough.
  const tree = leastTree(log.smallest.map((rank) => -rank).reverse());
  const points = peeks.map(({ place, value, from, by }) => {
    const rank = ranks[value] as number;
    const moment = end - 1 - tree.firstAtMost(end - 1 - by, end - 1 - from, -rank);
    const removal = log.removedAt.get(value) ?? Infinity;
    const index = log.placed[moment] as number;
    return { place, value, rank, moment, index: Math.min(index, removal) };
  });
  points.sort((a, b) => a.index - b.index || a.moment - b.moment || b.rank - a.rank);
  // A set keeps each insertion where it is added first.
  const result = new Set<number>();
  let next = 0;
  for (const { place, value, index } of points) {
    while (next < index) result.add(order[next++] as number);
    if (insertion[value] !== -1) result.add(insertion[value] as number);
    result.add(place);
  }
  for (const place of order.subarray(next)) result.add(place);
  return Int32Array.from(result);
}
