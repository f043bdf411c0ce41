/**
 * Decides FIFO queues with distinct values.
 *
 * One value overtakes another if it was certainly enqueued later and certainly dequeued earlier. A history in which
 * each dequeue has its enqueue is linearizable exactly if no value overtakes another, and each dequeue that found the
 * queue empty contains a gap in which no value was certainly inside (Henzinger, Sezgin and Vafeiadis, "Aspect-oriented
 * linearizability proofs", CONCUR 2013; Bouajjani et al., "On reducing linearizability to state reachability", ICALP
 * 2015). Checking pairs is enough, because "certainly earlier" is an interval order on both enqueues and dequeues, and
 * a longer cycle of such orders always contains a shorter one.
 *
 * Dequeues of unknown outcome: a value without a known dequeue must have been taken by one of them before any value
 * that was certainly enqueued later was dequeued, and before the queue was found empty. These deadlines are the only
 * constraints; see `assignUnknown`.
 *
 * Peeks: a value is at the head from its first peek to its dequeue, so it also overtakes if a peek saw it too early. The
 * history is linearizable if `throughput` finds an order of the values. If dequeues of unknown outcome took values that
 * were peeked at, their order is guessed, and the method gives no answer if the guess fails.
 *
 * The verdict takes linear time. The witness, peeks and dequeues of unknown outcome take O(n log n).
 */

import { elementsOf, type Sequence } from '../../models/sequence.ts';
import { queueCalls } from '../../models/vocabulary.ts';
import type { Method, MethodAnswer } from '../method.ts';
import { byMoment, numbersBelow, contentsCore, type Contents } from './containers/contents.ts';
import { heap } from '../general/heap.ts';
import { emptyGaps, knownPresence } from './containers/presence.ts';
import { decideContainer } from './containers/sizes.ts';
import { withPeeks } from './containers/observers.ts';
import { assignUnknown, NO_DEADLINE, withRemovals } from './containers/unknown-removals.ts';

export const fifoQueueOvertaking: Method = {
  name: 'fifo-queue-overtaking',
  decide(model, part) {
    // Models of this family have this type of state.
    const initial = elementsOf(model.init as Sequence);
    return decideContainer(part, {
      isInsertion: (f) => queueCalls.of(f) === 'enqueue',
      initial,
      decide: (contents, operations) => withPeeks(decide(contents), operations, contents, 'oldest'),
    });
  },
};

function decide(contents: Contents): MethodAnswer {
  const { size, insertBy, removal, removeFrom, seenBy, keptUntil, peeks, unknown, unknownFrom } = contents;
  const overtaker = firstSeenOfLater(contents);
  const deadline = new Int32Array(size).fill(NO_DEADLINE);
  for (let v = 0; v < size; v++) {
    const other = overtaker[insertBy[v] as number] as number;
    if (other < 0) continue;
    const until = seenBy[other] as number;
    const from =
      removal[v] === -1 ? Math.max(unknownFrom[0] ?? until, keptUntil[v] as number) : (removeFrom[v] as number);
    if (until <= from) return { kind: 'invalid', core: contentsCore(contents, [v, other]) };
    if (removal[v] === -1) deadline[v] = until - 1;
  }

  const rivals = peeks.length === 0 ? null : compareHeads(contents, deadline);
  if (rivals !== null) return { kind: 'invalid', core: contentsCore(contents, rivals) };

  let known = contents;
  if (unknown.length > 0) {
    const inside = knownPresence(contents);
    const assigned = assignUnknown(contents, deadline, inside, guessDeadlines(contents, deadline));
    if (assigned === null) return { kind: 'invalid' };
    known = withRemovals(contents, assigned);
  }
  const gaps = emptyGaps(known, contents);
  if ('kind' in gaps) return gaps;
  if (peeks.length > 0 && throughput(known) === null) return unknown.length === 0 ? { kind: 'invalid' } : unclear;
  return { kind: 'valid', witness: () => queueOrder(known, gaps) };
}

const unclear: MethodAnswer = {
  kind: 'inapplicable',
  why: 'some dequeues have an unknown outcome, and it is unclear which elements they took',
};

/**
 * A value that was seen at the head before another value could leave has to be gone when that one is seen. Returns two
 * values for which this fails, or null. Lowers the `deadline` of those without a known dequeue.
 */
function compareHeads(contents: Contents, deadline: Int32Array): readonly [number, number] | null {
  const { size, end, removal, removeFrom, keptUntil, seenBy, unknownFrom } = contents;
  const leavesFrom = (v: number): number =>
    removal[v] === -1 ? Math.max(keptUntil[v] as number, unknownFrom[0] ?? end + 1) : (removeFrom[v] as number);
  const seen = byMoment(numbersBelow(size), seenBy, end).filter((v) => (seenBy[v] as number) < end);
  // The first two values of `seen` that are still inside when `v` is seen; one of them is not `v`.
  let first = 0;
  let second = 0;
  for (const v of seen) {
    const mayBeGone = (i: number): boolean => i < seen.length && leavesFrom(seen[i] as number) < (seenBy[v] as number);
    while (mayBeGone(first)) first++;
    while (second <= first || mayBeGone(second)) second++;
    const other = seen[seen[first] === v ? second : first];
    if (other === undefined) continue;
    if ((seenBy[other] as number) < leavesFrom(v)) return [v, other];
    if (removal[v] === -1) deadline[v] = Math.min(deadline[v] as number, (seenBy[other] as number) - 1);
  }
  return null;
}

/** Guesses that values without a known dequeue left in the order in which they were seen. */
function guessDeadlines({ size, end, removal, seenBy, peeks }: Contents, deadline: Int32Array): Int32Array {
  if (peeks.length === 0) return deadline;
  const guessed = deadline.slice();
  const left = byMoment(numbersBelow(size), seenBy, end).filter(
    (v) => removal[v] === -1 && (seenBy[v] as number) < end,
  );
  for (let i = 1; i < left.length; i++) guessed[left[i - 1] as number] = (seenBy[left[i] as number] as number) - 1;
  return guessed;
}

/** By moment: among the values enqueued after it, the one that a dequeue or a peek returned first, or -1. */
function firstSeenOfLater({ size, end, insertFrom, seenBy }: Contents): Int32Array {
  const first = new Int32Array(end + 1).fill(-1);
  for (let v = 0; v < size; v++) if ((seenBy[v] as number) < end) first[insertFrom[v] as number] = v;
  for (let moment = end - 1; moment >= 0; moment--) {
    const later = first[moment + 1] as number;
    if (later < 0) continue;
    const own = first[moment] as number;
    if (own < 0 || (seenBy[later] as number) < (seenBy[own] as number)) first[moment] = later;
  }
  return first;
}

// Builds the witness for a queue. Values pass through the queue in one order, and their enqueues and dequeues are
// linearized in that order, each as early as possible.
//
// The gaps in which the queue is found empty cut the history into segments. A value belongs to the first segment in
// which it may have been dequeued. Within the earliest remaining segment, the next value is one whose enqueue and
// dequeue were invoked before any other remaining enqueue or dequeue, respectively, completed.

/**
 * `gaps[i]` is where the removal `empty[i]` finds the queue empty, in increasing order. Throws an Error if one value
 * overtakes another.
 */
export function queueOrder(contents: Contents, gaps: Int32Array): Int32Array {
  const { size, insertion, removal, removeFrom, insertFrom, empty } = contents;
  const order = throughput(contents);
  if (order === null) throw new Error('some value overtakes another');
  const cuts = Array.from(gaps, (gap, i) => ({ gap, place: empty[i] as number }));
  const places: number[] = [];
  /** By index in `order`: the gap in which the value is enqueued. */
  const enqueuedIn = new Int32Array(size);
  let enqueuedAt = 0;
  let dequeuedAt = 0;
  let dequeued = 0;
  /** Dequeues those of the first `enqueued` values that can be dequeued before `gap`. */
  const dequeue = (enqueued: number, gap: number): void => {
    for (; dequeued < enqueued; dequeued++) {
      const v = order[dequeued] as number;
      const at = Math.max(dequeuedAt, removeFrom[v] as number, enqueuedIn[dequeued] as number);
      if (removal[v] === -1 || at >= gap) return;
      dequeuedAt = at;
      places.push(removal[v] as number);
    }
  };
  let cut = 0;
  const findEmpty = (enqueued: number, until: number): void => {
    for (let next = cuts[cut]; next !== undefined && next.gap < until; next = cuts[++cut]) {
      dequeue(enqueued, next.gap + 1);
      enqueuedAt = Math.max(enqueuedAt, next.gap);
      places.push(next.place);
    }
  };
  order.forEach((v, i) => {
    findEmpty(i, removeFrom[v] as number);
    enqueuedAt = Math.max(enqueuedAt, insertFrom[v] as number);
    enqueuedIn[i] = enqueuedAt;
    dequeue(i, enqueuedAt);
    if (insertion[v] !== -1) places.push(insertion[v] as number);
  });
  findEmpty(size, Infinity);
  dequeue(size, Infinity);
  return Int32Array.from(places);
}

/** The order in which the values pass through the queue; null if there is none. */
function throughput({ size, end, insertFrom, insertBy, removeFrom, seenBy }: Contents): Int32Array | null {
  const all = numbersBelow(size);
  const byInsertBy = byMoment(all, insertBy, end);
  const bySeenBy = byMoment(all, seenBy, end);
  /**
   * The values that can be enqueued next. The one that can be dequeued first is on top; it is in the earliest segment.
   */
  const candidates = heap((a, b) => (removeFrom[a] as number) - (removeFrom[b] as number));
  const gone = new Uint8Array(size);
  const order = new Int32Array(size);
  let invoked = 0;
  let inserted = 0;
  let first = 0;
  let second = 0;
  for (let i = 0; i < size; i++) {
    while (gone[byInsertBy[inserted] as number] === 1) inserted++;
    while (gone[bySeenBy[first] as number] === 1) first++;
    const earliestReturn = insertBy[byInsertBy[inserted] as number] as number;
    for (; invoked < size; invoked++) {
      // Values are in the order of the invocations of their insertions.
      if ((insertFrom[invoked] as number) >= earliestReturn) break;
      candidates.add(invoked);
    }
    while (candidates.top() >= 0 && gone[candidates.top()] === 1) candidates.take();
    const seenFirst = bySeenBy[first] as number;
    let v = candidates.top();
    if (v < 0) return null;
    if ((removeFrom[v] as number) >= (seenBy[seenFirst] as number)) {
      // Only the value that was seen first can be next: its own peeks may precede its dequeue.
      v = seenFirst;
      while (second <= first || gone[bySeenBy[second] ?? size] === 1) second++;
      if (v >= invoked || (removeFrom[v] as number) >= (seenBy[bySeenBy[second] ?? size] ?? Infinity)) return null;
    }
    gone[v] = 1;
    order[i] = v;
  }
  return order;
}
