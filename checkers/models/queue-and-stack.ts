/** The models of FIFO queues and stacks: sequences whose removals take the element at one end. */

import { equal, isList, formatValue } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';
import {
  containerDoubt,
  describeContainerOperation,
  foundEmpty,
  isInsert,
  neededInContainer,
  type ContainerVocabulary,
  explainContainer,
  type Precedence,
  overtaken,
} from './container.ts';
import { bundled, byKey, impossible, type Model } from './model.ts';
import { declarations } from './declarations.ts';
import {
  appended,
  elementsOf,
  equalSequences,
  sequenceHash,
  sequenceOf,
  type Sequence,
  emptySequence,
  oldestOf,
  withoutOldest,
  newestOf,
  withoutNewest,
} from './sequence.ts';
import { queueCalls, stackCalls } from './vocabulary.ts';

export interface OrderedContainer {
  readonly name: 'fifo-queue' | 'stack';
  readonly vocabulary: ContainerVocabulary;
  /** Describes a valid initial state, for error messages. */
  readonly initial: string;
  /** The element that a removal takes, and the sequence that remains. Only called for a non-empty sequence. */
  readonly next: (state: Sequence) => Json;
  readonly without: (state: Sequence) => Sequence;
  readonly overtaken: Precedence;
}

/** The model of `line` that holds `init` at first. Insertions append. */
function lineModel(line: OrderedContainer, init: Sequence): Model<Sequence> {
  const { name, vocabulary, initial, next, without } = line;
  return bundled({
    name,
    init,
    objection: declarations[name].objection,
    doubt: (operation) => containerDoubt(vocabulary, operation),
    observes: (operation) => foundEmpty(vocabulary, operation),
    step(state, operation) {
      const { input, output, outcome } = operation;
      if (isInsert(vocabulary, operation)) return appended(state, input);
      if (outcome === 'info') return state.length === 0 ? state : without(state);
      if (state.length === 0) return output === null ? state : impossible;
      return equal(next(state), output) ? without(state) : impossible;
    },
    neededAmong: (operations) => neededInContainer(vocabulary, operations, elementsOf(init)),
    partition: byKey,
    family: name,
    from: (json) => (isList(json) && !json.includes(null) ? lineModel(line, sequenceOf(json)) : initial),
    equal: equalSequences,
    hash: sequenceHash,
    describe: (state) => formatValue(elementsOf(state)),
    describeOperation: (operation) => describeContainerOperation(vocabulary, operation),
    explain: (failed, others) => explainContainer(vocabulary, elementsOf(init), failed, others, line.overtaken),
  });
}

const fifoLine: OrderedContainer = {
  name: 'fifo-queue',
  vocabulary: {
    calls: queueCalls,
    insert: 'enqueue',
    remove: 'dequeue',
    inserted: 'enqueued',
    removed: 'dequeued',
  },
  initial: 'a list of elements, the oldest first',
  next: oldestOf,
  without: withoutOldest,
  overtaken: overtaken.byYounger,
};

/**
 * The model of a FIFO queue, or of several under different keys. It is initially empty.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `enqueue` (`enq`, `offer`, `add`, `push`) | the element, which can't be null | `ok` |
 * | `dequeue` (`deq`, `poll`, `take`, `pop`) | null | `ok`: the element, or null if it was empty |
 *
 * A failed dequeue carries no information, because clients also fail for other reasons than an empty queue. One of
 * unknown outcome may have removed the oldest element, if there was one.
 */
export const fifoQueue: Model<Sequence> = lineModel(fifoLine, emptySequence);

const stackLine: OrderedContainer = {
  name: 'stack',
  vocabulary: {
    calls: stackCalls,
    insert: 'push',
    remove: 'pop',
    inserted: 'pushed',
    removed: 'popped',
  },
  initial: 'a list of elements, the top last',
  next: newestOf,
  without: withoutNewest,
  overtaken: overtaken.byOlder,
};

/**
 * The model of a stack, or of several under different keys. It is initially empty.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `push` (`add`) | the element, which can't be null | `ok` |
 * | `pop` (`remove`, `take`) | null | `ok`: the element, or null if it was empty |
 *
 * A failed pop carries no information. One of unknown outcome may have removed the newest element, if there was one.
 */
export const stack: Model<Sequence> = lineModel(stackLine, emptySequence);
