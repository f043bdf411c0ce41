/**
 * Decomposes a stack's history from the bottom up. It handles the values that are certainly inside for a while.
 *
 * A component is a maximal range of gaps in each of which some value is certainly inside. In any linearization the
 * stack is never empty within a component, so one value lies at the bottom throughout. Its push was invoked before the
 * component's first moment (the first completion of a push), and its pop completed after the last moment (the last
 * invocation of a pop). Any such value works: put its push before a linearization of the others, and its pop after.
 * Without it, the rest falls into smaller, disjoint components. (This is the scheme of Lee & Mathur, "Efficient
 * decrease-and-conquer linearizability monitoring", OOPSLA 2025, implemented here with two trees over the moments.)
 * A value that was peeked at can be the bottom only if each of its peeks has a gap in which no other value is inside.
 *
 * `spots` are the moments at which a push completed or a pop was invoked, in order, so values are certainly inside
 * between spots. `inside` counts them from each spot to the next. The values are also in a tree, sorted by the
 * completion of their push. By node, over the remaining values, `low` is the earliest invocation of a push and `high`
 * the latest completion of a pop. The time is O(n log n), unless very many pushes are open at once.
 */

import { countBelow } from '../../../src/core/arrays.ts';
import { byMoment, peeksByValue, type Contents, type Peek } from './containers/contents.ts';
import { leastTree, type LeastTree } from './containers/least.ts';

export interface Bottoms {
  /** A linearization, with pushes as `2 * v` and pops as `2 * v + 1`. */
  readonly steps: Int32Array;
  /** By step: the gap in which it happens, never decreasing. */
  readonly gaps: Int32Array;
}

/** A component in which no value can have been at the bottom: each conflicts with another one. */
export interface Conflict {
  /** Its gaps. */
  readonly from: number;
  readonly until: number;
  /** Its remaining values. */
  readonly values: Int32Array;
  /** Among the values whose push was invoked early enough, the one that was popped last. */
  readonly lowest: number;
  /** The peeks at `lowest` during which other values are certainly inside. */
  readonly covered: readonly Peek[];
}

export type Taken = { readonly kind: 'order'; readonly order: Bottoms } | ({ readonly kind: 'conflict' } & Conflict);

const NONE = 0x7fffffff;

/**
 * `onConflict` may return values to drop from the component, so that the search continues. If it returns none, the
 * search ends with this conflict.
 */
export function takeApart(
  contents: Contents,
  values: Int32Array,
  onConflict: (component: Conflict) => readonly number[] = () => [],
): Taken {
  const { insertFrom, insertBy, removeBy } = contents;
  const count = values.length;
  const ordered = byMoment(values, insertBy, contents.end);
  const spots = spotsOf(contents, ordered);
  const { moments, pushesBefore, first, last, placeOf } = spots;
  const inside = leastTree(spots.inside);

  let width = 1;
  while (width < count) width *= 2;
  const low = new Int32Array(2 * width).fill(NONE);
  const high = new Int32Array(2 * width).fill(-1);
  for (let i = 0; i < count; i++) {
    low[width + i] = insertFrom[ordered[i] as number] as number;
    high[width + i] = removeBy[ordered[i] as number] as number;
  }
  const update = (node: number): void => {
    low[node] = Math.min(low[2 * node] as number, low[2 * node + 1] as number);
    high[node] = Math.max(high[2 * node] as number, high[2 * node + 1] as number);
  };
  for (let node = width - 1; node > 0; node--) update(node);
  /**
   * The first index in [from, until) of a value that was pushed before `before` and popped after `after`, or -1. It
   * searches the subtree `node`, which covers `span` indices from `start`.
   */
  const search = (
    node: number,
    start: number,
    span: number,
    from: number,
    until: number,
    before: number,
    after: number,
  ): number => {
    if (start >= until || start + span <= from) return -1;
    if ((low[node] as number) >= before || (high[node] as number) <= after) return -1;
    if (span === 1) return start;
    const half = span >>> 1;
    const found = search(2 * node, start, half, from, until, before, after);
    return found >= 0 ? found : search(2 * node + 1, start + half, half, from, until, before, after);
  };
  const leaveOut = (index: number): void => {
    low[width + index] = NONE;
    high[width + index] = -1;
    for (let node = (width + index) >>> 1; node > 0; node >>>= 1) update(node);
    inside.add(first[index] as number, last[index] as number, -1);
  };
  const peeksOf = peeksByValue(contents.peeks);
  const isCovered = (peek: Peek): boolean => othersCover(peek, insertBy, spots, inside);
  const conflictIn = (from: number, until: number): Conflict => {
    const [start, stop] = [pushesBefore[from] as number, pushesBefore[until] as number];
    let lowest = -1;
    for (let index = start; index >= 0;) {
      const after = lowest < 0 ? -1 : (removeBy[lowest] as number);
      index = search(1, 0, width, start, stop, moments[from] as number, after);
      if (index >= 0) lowest = ordered[index] as number;
    }
    const left = ordered.subarray(start, stop).filter((_, i) => (high[width + start + i] as number) >= 0);
    const covered = peeksOf.get(lowest)?.filter(isCovered) ?? [];
    return { from: moments[from] as number, until: moments[until] as number, values: left, lowest, covered };
  };

  const steps = new Int32Array(2 * count);
  const gaps = new Int32Array(2 * count);
  let done = 0;
  /** The work stack: `[from, until]` is a component, and `[-1 - v, gap]` is the pop of `v`. */
  const work: number[] = [];
  addComponents(work, inside, 0, moments.length);
  while (work.length > 0) {
    const until = work.pop() as number;
    const from = work.pop() as number;
    if (from < 0) {
      steps[done] = 2 * (-1 - from) + 1;
      gaps[done++] = until;
      continue;
    }
    const [begin, end] = [moments[from] as number, moments[until] as number];
    let index = (pushesBefore[from] as number) - 1;
    do index = search(1, 0, width, index + 1, pushesBefore[until] as number, begin, end);
    while (index >= 0 && peeksOf.get(ordered[index] as number)?.some(isCovered) === true);
    if (index >= 0) {
      const v = ordered[index] as number;
      leaveOut(index);
      steps[done] = 2 * v;
      gaps[done++] = begin - 1;
      work.push(-1 - v, end);
    } else {
      const component = conflictIn(from, until);
      const leftOut = onConflict(component);
      if (leftOut.length === 0) return { kind: 'conflict', ...component };
      for (const v of leftOut) leaveOut(placeOf[insertBy[v] as number] as number);
    }
    addComponents(work, inside, from, until);
  }
  return { kind: 'order', order: { steps: steps.subarray(0, done), gaps: gaps.subarray(0, done) } };
}

/** Whether some other remaining value is certainly inside in each gap of the peek. */
function othersCover({ value, from, by }: Peek, insertBy: Int32Array, spots: Spots, inside: LeastTree): boolean {
  const { moments, first, last, placeOf } = spots;
  const index = placeOf[insertBy[value] as number] as number;
  const [start, stop] = [countBelow(moments, from + 1) - 1, countBelow(moments, by)];
  if (start < 0 || inside.leastIn(start, stop) === 0) return false;
  // Between these spots, the value itself is counted.
  return inside.leastIn(Math.max(start, first[index] as number), Math.min(stop, last[index] as number)) > 1;
}

/** Pushes the components between two spots onto `work`, the earliest on top. */
function addComponents(work: number[], inside: LeastTree, from: number, until: number): void {
  const pile = work.length;
  for (let at = from; at < until;) {
    const gap = inside.firstAtMost(at, until, 0);
    const stop = gap < 0 ? until : gap;
    if (stop > at) work.push(at, stop);
    at = stop + 1;
  }
  reversePairs(work, pile);
}

/** Reverses the order of the pairs from `start` on. */
function reversePairs(list: number[], start: number): void {
  for (let i = start, j = list.length - 2; i < j; i += 2, j -= 2) {
    const [a, b] = [list[i] as number, list[i + 1] as number];
    list[i] = list[j] as number;
    list[i + 1] = list[j + 1] as number;
    list[j] = a;
    list[j + 1] = b;
  }
}

interface Spots {
  readonly moments: Int32Array;
  /** By spot: values certainly inside. */
  readonly inside: Int32Array;
  /** By spot: how many pushes had returned before. */
  readonly pushesBefore: Int32Array;
  /** By value, in the completion order of the pushes: the spots between which it is certainly inside. */
  readonly first: Int32Array;
  readonly last: Int32Array;
  /** By moment at which a push completed: the index of its value in that order. */
  readonly placeOf: Int32Array;
}

function spotsOf({ insertBy, removeFrom, end }: Contents, ordered: Int32Array): Spots {
  const marks = new Uint8Array(end + 2);
  const placeOf = new Int32Array(end + 2);
  ordered.forEach((v, index) => {
    marks[insertBy[v] as number] = 1;
    marks[removeFrom[v] as number] = 1;
    placeOf[insertBy[v] as number] = index;
  });
  const spotOf = new Int32Array(end + 2);
  let count = 0;
  for (let moment = 0; moment < end + 2; moment++) {
    spotOf[moment] = count;
    count += marks[moment] as number;
  }
  const moments = new Int32Array(count);
  for (let moment = 0; moment < end + 2; moment++) if (marks[moment] === 1) moments[spotOf[moment] as number] = moment;
  const first = ordered.map((v) => spotOf[insertBy[v] as number] as number);
  const last = ordered.map((v) => spotOf[removeFrom[v] as number] as number);
  const inside = new Int32Array(count);
  const pushesBefore = new Int32Array(count + 1);
  for (const spot of first) {
    inside[spot] = (inside[spot] as number) + 1;
    pushesBefore[spot + 1] = 1;
  }
  for (const spot of last) inside[spot] = (inside[spot] as number) - 1;
  for (let spot = 1; spot < count; spot++) inside[spot] = (inside[spot] as number) + (inside[spot - 1] as number);
  for (let spot = 1; spot <= count; spot++) {
    pushesBefore[spot] = (pushesBefore[spot] as number) + (pushesBefore[spot - 1] as number);
  }
  return { moments, inside, pushesBefore, first, last, placeOf };
}
