/**
 * The model of a queue that returns its elements in any order (a bag), or of several under different keys. It is
 * initially empty.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `enqueue` (`enq`, `offer`, `add`, `push`) | the element, which can't be null | `ok` |
 * | `dequeue` (`deq`, `poll`, `take`, `pop`) | null | `ok`: an element, or null if it was empty |
 *
 * A failed dequeue carries no information. One of unknown outcome may have removed any element that was there.
 */

import { isList, formatValue, type Json } from '../../src/core/json.ts';
import { added, bagHash, countOf, elementOf, equalBags, removed, sizeOf, bagElements, type Bag } from './bag.ts';
import {
  containerDoubt,
  describeContainerOperation,
  foundEmpty,
  isInsert,
  neededInContainer,
  type ContainerVocabulary,
  explainContainer,
} from './container.ts';
import { bundled, byKey, impossible, type Model, type ModelOperation } from './model.ts';
import { declarations } from './declarations.ts';
import { queueCalls } from './vocabulary.ts';

const vocabulary: ContainerVocabulary = {
  calls: queueCalls,
  insert: 'enqueue',
  remove: 'dequeue',
  inserted: 'enqueued',
  removed: 'dequeued',
};

/**
 * The elements, in groups from the oldest to the newest. Between two groups, a dequeue of unknown outcome has taken one
 * element of the groups before it. Listing the bags that this may leave would take exponential space.
 *
 * Any element may still be there: the first `n` groups always have more than `n` elements, except for the last group. So by
 * Hall's theorem, those dequeues can have taken others.
 */
export type Groups = readonly Bag[];

export const sizeOfGroups = (groups: Groups): number =>
  groups.reduce((size, group) => size + sizeOf(group), 1 - groups.length);

export const enqueued = (groups: Groups, value: Json): Groups =>
  groups.with(-1, added(groups.at(-1) ?? null, elementOf(value)));

/** Drops the first groups if the dequeues of unknown outcome must have taken all their elements. */
function withoutTaken(groups: Groups): Groups {
  let taken = 0;
  for (let n = 1, elements = 0; n < groups.length; n++) {
    elements += sizeOf(groups[n - 1] ?? null);
    if (elements === n) taken = n;
  }
  return taken === 0 ? groups : groups.slice(taken);
}

function dequeued(groups: Groups, value: Json): Groups | typeof impossible {
  const element = elementOf(value);
  // Of equal elements, the newest is of least use to the dequeues of unknown outcome.
  const index = groups.findLastIndex((group) => countOf(group, element) > 0);
  return index < 0 ? impossible : withoutTaken(groups.with(index, removed(groups[index] ?? null, element)));
}

function describeGroups(groups: Groups): string {
  const elements = formatValue(groups.flatMap(bagElements));
  return groups.length === 1 ? elements : `${elements} without ${groups.length - 1} of them`;
}

function queueFrom(init: Bag): Model<Groups> {
  return bundled({
    name: 'unordered-queue',
    init: [init],
    objection: declarations['unordered-queue'].objection,
    doubt: (operation) => containerDoubt(vocabulary, operation),
    observes: (operation) => foundEmpty(vocabulary, operation),
    step(groups, operation) {
      const { input, output, outcome } = operation;
      if (isInsert(vocabulary, operation)) return enqueued(groups, input);
      const isEmpty = groups.length === 1 && groups[0] === null;
      if (outcome === 'info') return isEmpty ? groups : withoutTaken([...groups, null]);
      if (output === null) return isEmpty ? groups : impossible;
      return dequeued(groups, output);
    },
    neededAmong: (operations) => neededInBag(operations, init),
    partition: byKey,
    family: 'unordered-queue',
    from: (json) =>
      isList(json) && !json.includes(null)
        ? queueFrom(json.reduce<Bag>((bag, value) => added(bag, elementOf(value)), null))
        : 'a list of elements',
    equal: (a, b) => a.length === b.length && a.every((group, i) => equalBags(group, b[i] ?? null)),
    hash: (groups) => groups.reduce((hash, group) => (Math.imul(hash, 31) + bagHash(group)) | 0, groups.length),
    describe: describeGroups,
    describeOperation: (operation) => describeContainerOperation(vocabulary, operation),
    explain: (failed, others) => explainContainer(vocabulary, bagElements(init), failed, others, null),
  });
}

/**
 * Adds one rule to those of all containers. Removing an element can only help a dequeue that found the queue empty. If
 * there is none, dequeues of unknown outcome need not be tried.
 */
function neededInBag(operations: readonly ModelOperation[], init: Bag): (pending: ModelOperation) => boolean {
  const isNeeded = neededInContainer(vocabulary, operations, bagElements(init));
  const isFoundEmpty = operations.some((operation) => foundEmpty(vocabulary, operation));
  return (pending) => (isFoundEmpty || isInsert(vocabulary, pending)) && isNeeded(pending);
}

export const unorderedQueue: Model<Groups> = queueFrom(null);
