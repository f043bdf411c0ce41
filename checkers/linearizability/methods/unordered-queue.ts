/**
 * Decides unordered queues with distinct values.
 *
 * Values don't constrain each other, so only two things can be wrong. A value may be dequeued twice, or without or before
 * its enqueue, which `readContents` finds. Or a dequeue may find the queue empty although some value is certainly inside in
 * each of its gaps (`presence.ts`). A dequeue of unknown outcome matters only for the latter, since it can take one value
 * that would otherwise stay (`unknown-removals.ts`).
 *
 * The verdict takes linear time. The witness and dequeues of unknown outcome take O(n log n).
 */

import { countBelow } from '../../../src/core/arrays.ts';
import { bagElements, type Bag } from '../../models/bag.ts';
import { queueCalls } from '../../models/vocabulary.ts';
import type { Method, MethodAnswer } from '../method.ts';
import type { Contents } from './containers/contents.ts';
import { emptyGaps, knownPresence } from './containers/presence.ts';
import { decideContainer } from './containers/sizes.ts';
import { assignUnknown, NO_DEADLINE, withRemovals } from './containers/unknown-removals.ts';

export const unorderedQueuePresence: Method = {
  name: 'unordered-queue-presence',
  decide(model, part) {
    // Models of this family have this type of state.
    const [initial = null, ...later] = model.init as readonly Bag[];
    if (later.length > 0) return { kind: 'inapplicable', why: 'the initial contents are not certain' };
    return decideContainer(part, {
      isInsertion: (f) => queueCalls.of(f) === 'enqueue',
      initial: bagElements(initial),
      decide: (contents) => decide(contents, part.count),
    });
  },
};

function decide(contents: Contents, operations: number): MethodAnswer {
  let known = contents;
  if (contents.unknown.length > 0) {
    const assigned = assignUnknown(contents, new Int32Array(contents.size).fill(NO_DEADLINE), knownPresence(contents));
    if (assigned === null) return { kind: 'invalid' };
    known = withRemovals(contents, assigned);
  }
  const gaps = emptyGaps(known, contents);
  if ('kind' in gaps) return gaps;
  return { kind: 'valid', witness: () => orderOf(known, contents.removal, gaps, operations) };
}

/** The order of the operations within one gap. */
const phases = { enqueue: 0, peek: 1, dequeue: 2, empty: 3, enqueueAfterEmpty: 4, peekAfterEmpty: 5 } as const;
const phaseCount = 6;

/**
 * The gaps in which the queue is found empty cut the history into segments. A value belongs to the first segment in which
 * it can be dequeued, and its operations take effect there as early as possible. `knownRemoval` lacks the dequeues of unknown
 * outcome. These come at the end of the segment, so that the replay need not remember them for long.
 */
function orderOf(contents: Contents, knownRemoval: Int32Array, gaps: Int32Array, operations: number): Int32Array {
  const { size, insertion, removal, insertFrom, removeFrom, empty, peeks } = contents;
  const cuts = gaps.toSorted();
  const keys: number[] = [];
  const add = (place: number, gap: number, phase: number): void =>
    void keys.push((gap * phaseCount + phase) * operations + place);
  /** By value: the last gap before its segment in which the queue is empty, or -1. */
  const cutBefore = new Int32Array(size);
  for (let v = 0; v < size; v++) {
    const segment = countBelow(cuts, removeFrom[v] as number);
    const cut = (cutBefore[v] = segment === 0 ? -1 : (cuts[segment - 1] as number));
    const from = insertFrom[v] as number;
    if (insertion[v] !== -1)
      add(insertion[v] as number, Math.max(from, cut), from > cut ? phases.enqueue : phases.enqueueAfterEmpty);
    const dequeuedIn = knownRemoval[v] === -1 ? cuts[segment] : removeFrom[v];
    if (removal[v] !== -1 && dequeuedIn !== undefined) add(removal[v] as number, dequeuedIn, phases.dequeue);
  }
  for (const { place, value, from } of peeks) {
    const cut = cutBefore[value] as number;
    add(place, Math.max(from, cut), from > cut ? phases.peek : phases.peekAfterEmpty);
  }
  for (const [i, place] of empty.entries()) add(place, gaps[i] as number, phases.empty);
  // A float64 sorts natively, and holds the gap, the phase and the place exactly.
  return Int32Array.from(Float64Array.from(keys).sort(), (key) => key % operations);
}
