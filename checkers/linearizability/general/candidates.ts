/** Lists the open mutators that can be linearized next in a frame, one for each class. */

import { doubled } from '../../../src/core/arrays.ts';
import type { Frames } from './frames.ts';
import type { Effort, Setting } from './setting.ts';
import { isSeen } from './timeline.ts';

export interface Candidates {
  /**
   * Lists the candidates of a frame: first those after which the returning operation is possible, each group in
   * completion order. The returning operation itself is excluded. Returns false if it is time to check for a pause,
   * which happens when very many operations are open; the next call continues the listing.
   */
  list(frame: number): boolean;
  /** The position at which the candidate with this number returns; -1 if there are no more. */
  returning(candidate: number): number;
  /** Must be called when the frame is reused for another configuration. */
  forget(frame: number): void;
  bytes(): number;
}

export function candidates<State>(
  { timeline, transitions, tries, marks }: Setting<State>,
  frames: Frames,
  effort: Effort,
): Candidates {
  const { cls, returns, isReady, mutators } = timeline;
  const end = cls.length;
  const { after, allows } = transitions;
  /** The frame whose candidates are listed (-1: none), and how many words of its bit set of open mutators are done. */
  let listed = -1;
  let words = 0;
  let listing = 0;
  /**
   * Sort keys: how far after the frame's position each candidate returns, plus `end` if the returning operation is
   * impossible after it.
   */
  let list = new Int32Array(64);
  let length = 0;

  return {
    list(frame) {
      if (listed !== frame) {
        listed = frame;
        length = 0;
        words = 0;
        listing = ++marks.listings;
      }
      const at = frames.positions[frame] as number;
      if (at === end || words === mutators.words) return true;
      const state = frames.states[frame] as number;
      const before = frames.befores[frame] as number;
      const forced = cls[at] as number;
      const open = mutators.open[at] as number;
      const done = frames.dones[frame] as number;
      const seen = frames.seens[frame] as number;
      const isForcedSeen = isSeen(timeline, seen, at);
      while (words < mutators.words) {
        let left = tries.at(open, mutators.depth, words) & ~tries.at(done, mutators.depth, words);
        while (left !== 0) {
          const bit = left & -left;
          left ^= bit;
          effort.looks++;
          const returning = mutators.returnIn((words << 5) + 31 - Math.clz32(bit), at);
          const its = cls[returning] as number;
          const isItSeen = isSeen(timeline, seen, returning);
          if (its === forced && isItSeen === isForcedSeen) continue;
          if (isReady !== null && !isReady(returns[returning] as number, at, done, seen)) continue;
          const next = after(state, its);
          if (next < 0 || (isItSeen && next === state) || (before >= 0 && after(before, its) === next)) continue;
          const rank = allows(next, forced) ? returning - at : returning - at + end;
          const mark = isItSeen ? 2 * its + 1 : 2 * its;
          if (marks.listedIn[mark] === listing) {
            const other = marks.listedAt[mark] as number;
            if (rank < (list[other] as number)) list[other] = rank;
            continue;
          }
          marks.listedIn[mark] = listing;
          marks.listedAt[mark] = length;
          if (length === list.length) list = doubled(list);
          list[length++] = rank;
        }
        words++;
        if (words < mutators.words && effort.isDue()) return false;
      }
      sort(list, length);
      return true;
    },
    returning(candidate) {
      if (candidate >= length) return -1;
      const rank = list[candidate] as number;
      return (frames.positions[listed] as number) + (rank < end ? rank : rank - end);
    },
    forget(frame) {
      if (listed === frame) listed = -1;
    },
    bytes: () => list.byteLength,
  };
}

/** Sorts in place, by insertion for short lists. */
function sort(list: Int32Array, length: number): void {
  if (length > 64) {
    list.subarray(0, length).sort();
    return;
  }
  for (let i = 1; i < length; i++) {
    const one = list[i] as number;
    let at = i;
    for (; at > 0 && (list[at - 1] as number) > one; at--) list[at] = list[at - 1] as number;
    list[at] = one;
  }
}
