/**
 * The model of a double-ended queue, or of several under different keys. It is initially empty.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `push-front`, `push-back` | the element, which can't be null | `ok` |
 * | `pop-front`, `pop-back` | null | `ok`: the element, or null if it was empty |
 * | `peek-front`, `peek-back` | null | the same, but the element stays |
 *
 * `vocabulary.ts` has their other names. A failed pop carries no information. One of unknown outcome may have removed the
 * element at its end, if there was one.
 */

import { canonical, formatValue, isList, type Json } from '../../src/core/json.ts';
import { added, bagElements, bagHash, equalBags, greatestOf, leastOf, removed, type Bag, type Element } from './bag.ts';
import {
  containerDoubt,
  describeContainerOperation,
  explainContainer,
  neededInContainer,
  type ContainerVocabulary,
} from './container.ts';
import { declarations } from './declarations.ts';
import { bundled, byKey, impossible, type Model, type ModelOperation } from './model.ts';
import { dequeCalls } from './vocabulary.ts';

/** The elements have consecutive ranks, from the front to the back. */
export interface Deque {
  readonly elements: Bag;
}

type Action = 'push' | 'pop' | 'peek';
type End = 'front' | 'back';

const meanings = {
  'push-front': ['push', 'front'],
  'push-back': ['push', 'back'],
  'pop-front': ['pop', 'front'],
  'pop-back': ['pop', 'back'],
  'peek-front': ['peek', 'front'],
  'peek-back': ['peek', 'back'],
} as const satisfies Record<string, readonly [Action, End]>;

const actionOf = (f: string): Action => meanings[dequeCalls.known(f)][0];
const isPeek = ({ f }: ModelOperation): boolean => actionOf(f) === 'peek';

/** For what holds of every container, the ends make no difference. */
const vocabulary: ContainerVocabulary<Action> = {
  calls: { known: actionOf },
  insert: 'push',
  remove: 'pop',
  inserted: 'pushed',
  removed: 'popped',
};

const elementAt = (elements: Bag, end: End): Element | null => (end === 'front' ? leastOf : greatestOf)(elements);

function pushed({ elements }: Deque, end: End, value: Json): Deque {
  const neighbour = elementAt(elements, end);
  const rank = neighbour === null ? 0 : neighbour.rank + (end === 'front' ? -1 : 1);
  // A bag hashes only the texts. With the rank in them, its hash depends on the order.
  return { elements: added(elements, { rank, text: `${rank} ${canonical(value)}`, value }) };
}

function step(deque: Deque, { f, input, output, outcome }: ModelOperation): Deque | typeof impossible {
  const [action, end] = meanings[dequeCalls.known(f)];
  if (action === 'push') return pushed(deque, end, input);
  const element = elementAt(deque.elements, end);
  if (outcome === 'ok' && canonical(element?.value ?? null) !== canonical(output)) return impossible;
  return element === null || action === 'peek' ? deque : { elements: removed(deque.elements, element) };
}

function describeOperation(operation: ModelOperation): string {
  const { f, key, output } = operation;
  const [action, end] = meanings[dequeCalls.known(f)];
  const where = `at the ${end}${key === null ? '' : ` of ${key}`}`;
  if (action === 'peek') return `saw ${output === null ? 'nothing' : formatValue(output)} ${where}`;
  return `${describeContainerOperation(vocabulary, { ...operation, key: null })} ${where}`;
}

function dequeFrom(initial: readonly Json[]): Model<Deque> {
  return bundled({
    name: 'deque',
    init: initial.reduce<Deque>((before, value) => pushed(before, 'back', value), { elements: null }),
    objection: declarations.deque.objection,
    doubt: (operation) => containerDoubt(vocabulary, operation),
    observes: (operation) =>
      isPeek(operation) || (actionOf(operation.f) === 'pop' && operation.outcome === 'ok' && operation.output === null),
    step,
    // A peek may see an element that no pop returns.
    neededAmong: (operations) =>
      operations.some(isPeek) ? () => true : neededInContainer(vocabulary, operations, initial),
    partition: byKey,
    from: (json) => (isList(json) && !json.includes(null) ? dequeFrom(json) : 'a list of elements, the front first'),
    equal: (a, b) => equalBags(a.elements, b.elements),
    hash: ({ elements }) => bagHash(elements),
    describe: ({ elements }) => formatValue(bagElements(elements)),
    describeOperation,
    explain(failed, others) {
      if (isPeek(failed)) return null;
      const updates = others.filter((other) => !isPeek(other));
      return explainContainer(vocabulary, initial, failed, updates, null);
    },
  });
}

export const deque: Model<Deque> = dequeFrom([]);
