/** The arguments and results of each bundled model. They give its objections, its conversions and the manual's table. */

import { isFields, isList, type Json } from '../../src/core/json.ts';
import { casPair } from '../../src/history/cas-pair.ts';
import {
  acknowledgement,
  anything,
  boolean,
  converted,
  described,
  either,
  integer,
  list,
  mismatch,
  number,
  numberWhere,
  object,
  orNull,
  satisfying,
  text,
  tuple,
  wrapped,
  type Shape,
  type Signature,
} from '../shapes.ts';
import type { ModelOperation } from './model.ts';
import type { ModelName } from './names.ts';
import {
  counterCalls,
  dequeCalls,
  kvCalls,
  lockCalls,
  priorityQueueCalls,
  queueCalls,
  registerCalls,
  setCalls,
  stackCalls,
  transactionCalls,
  type Calls,
} from './vocabulary.ts';

export interface ModelSignature extends Signature {
  /** A result of another shape is a violation, as long as some result of that operation has this one. */
  readonly checksResult?: true;
}

export interface Declaration {
  readonly signatures: Readonly<Record<string, ModelSignature>>;
  /** By any of the operation's names. */
  readonly of: (f: string) => ModelSignature | undefined;
  /** `Model.objection`: it accepts only canonical forms, which `conversions.ts` makes of the others. */
  readonly objection: (operation: ModelOperation) => string | null;
}

function declare<Call extends string>(
  what: string,
  calls: Pick<Calls<Call>, 'of' | 'objection'>,
  signatures: Readonly<Record<NoInfer<Call>, ModelSignature>>,
): Declaration {
  const known = new Map<string, ModelSignature>();
  const of = (f: string): ModelSignature | undefined => {
    const signature = known.get(f);
    const call = signature === undefined ? calls.of(f) : undefined;
    if (call === undefined) return signature;
    known.set(f, signatures[call]);
    return signatures[call];
  };
  return {
    signatures,
    of,
    objection({ f, input, output, outcome }) {
      const signature = of(f);
      if (signature === undefined) return calls.objection(what, f);
      const { argument, result, checksResult = false } = signature;
      if (isSelective(argument) && argument.read(input) !== input) return mismatch(f, 'takes', argument, input);
      if (outcome !== 'ok' || checksResult || !isSelective(result)) return null;
      return result.read(output) === output ? null : mismatch(f, 'returns', result, output);
    },
  };
}

/** Whether the shape looks at values at all. */
export const isSelective = (shape: Shape): boolean => shape.read !== anything.read;

/** For a model that compares names letter by letter. */
const exactly = <Call extends string>(...names: readonly Call[]): Pick<Calls<Call>, 'of' | 'objection'> => ({
  of: (f) => names.find((name) => name === f),
  objection: (what, f) => `${what} knows ${names.join(' and ')}, not "${f}"`,
});

/** Histories may repeat the result here, or name a consistency level. See `readDoubt`. */
export const unused = described('nothing', anything);
const update = (argument: Shape): ModelSignature => ({ argument, result: acknowledgement });
const query = (result: Shape): ModelSignature => ({ argument: unused, result });

const cas = update({ description: '[from, to]', read: casPair });

export const elements = orNull(wrapped(list(), 'values', 'elements', 'items', 'members', 'list'));
const readAll: ModelSignature = { ...query(elements), checksResult: true };

const amount = described('an integer', orNull(wrapped(integer, 'by', 'delta', 'amount')));
const sum = { result: wrapped(number, 'count'), checksResult: true } as const;

export const element: Shape = {
  ...satisfying('an element', (value) => value !== null),
  explain: () => 'a removal returns null if there is no element',
};
const removal = query(described('an element, or null if there is none', anything));
// A removal returns the element as it was inserted, so digits in a string are not converted.
const prioritized = satisfying(
  'a number or [priority, element]',
  (value) => typeof (isList(value) && value.length === 2 ? value[0] : value) === 'number',
);

const microOperation = tuple({
  f: satisfying('r or w', (f) => f === 'r' || f === 'w'),
  key: anything,
  value: anything,
});
const transaction: Shape = {
  ...described('[["r", key, null], ["w", key, value], …]', list(microOperation)),
  explain: (value) =>
    isList(value) && value.some((one) => isList(one) && typeof one[0] === 'string' && !['r', 'w'].includes(one[0]))
      ? 'for inserts, deletes, scans and predicate reads, use --consistency'
      : undefined,
};
const registers = described('a map, or a list of micro-operations', either(satisfying('a map', isFields), transaction));

/** Fields by which Jepsen's clients identify the caller. The process already says that. */
const callers: readonly string[] = ['client', 'uid', 'owner'];

/** The fields of a lock operation's value, such as `{client, uid, fence}`, that say more than who called. */
export const factsIn = (value: Json): readonly (readonly [string, Json])[] =>
  isFields(value) ? Object.entries(value).filter(([name, held]) => held !== null && !callers.includes(name)) : [];

/** Also takes the value in a map beside the caller, under a name that matches. */
const besideCaller = (shape: Shape, names: RegExp): Shape => ({
  description: shape.description,
  read(value) {
    if (!isFields(value)) return shape.read(value);
    const [[name, held] = ['value', null], second] = factsIn(value);
    const read = second === undefined && names.test(name) ? shape.read(held) : undefined;
    return read === held ? value : read;
  },
});

/** Only the whole history shows which it is. See `lock-names.ts`. */
export const lockArgument = satisfying('nothing, its holder, or the name of the lock', () => true);
const attempt = described('an acknowledgement, or false if it was held', anything);
const lock = { acquire: { argument: lockArgument, result: attempt }, release: update(lockArgument) };
const token = described(
  'an integer as its token, or false',
  either(
    satisfying('false', (value) => value === false),
    besideCaller(integer, /token|fenc|value|result|rev|version|seq|epoch|term|index|id/i),
  ),
);
const fenced = declare('a fenced lock', lockCalls, { ...lock, acquire: { argument: lockArgument, result: token } });

export const hasLease = (value: Json): boolean => factsIn(value).some(([name]) => /^lease|^ttl|^expir/i.test(name));
export const leaseAdvice = 'this model has no leases, so use --checker holders';

const count = numberWhere('a count', (value) => Number.isSafeInteger(value) && value > 0);
const permits: Shape = {
  ...besideCaller(orNull(count), /permit|^(?:count|n|amount|weight|value)$/i),
  description: 'a number of permits, an integer above 0',
  explain: (value) => (hasLease(value) ? leaseAdvice : undefined),
};

const guarded = object({ token: number, value: anything }, { aliases: { token: ['fence', 'fencingToken'] } });

const register = declare('a register', registerCalls, { read: query(anything), write: update(anything), cas });
const queue = declare('a queue', queueCalls, { enqueue: update(element), dequeue: removal });
const change = { argument: anything, result: described('an acknowledgement, or whether it changed the set', anything) };

export const declarations: Readonly<Record<ModelName, Declaration>> = {
  register,
  'cas-register': register,
  'multi-register': declare('a multi-register', transactionCalls, {
    txn: {
      argument: transaction,
      result: described(
        'the same with the values read',
        converted(anything, (value) => transaction.read(value) ?? value),
      ),
    },
    read: { argument: registers, result: registers },
    write: update(registers),
  }),
  kv: declare('a key-value store', kvCalls, {
    get: query(anything),
    put: update(anything),
    append: update(text),
    cas,
    delete: update(unused),
  }),
  'append-list': declare('a list', exactly('read', 'append'), { append: update(anything), read: readAll }),
  counter: declare('a counter', counterCalls, {
    add: update(amount),
    subtract: update(amount),
    read: { argument: unused, ...sum },
    'add-and-get': { argument: amount, ...sum },
    'get-and-add': { argument: amount, ...sum },
  }),
  set: declare('a set', setCalls, {
    add: change,
    remove: change,
    contains: { argument: anything, result: wrapped(boolean, 'found') },
    read: readAll,
  }),
  'fifo-queue': queue,
  'unordered-queue': queue,
  stack: declare('a stack', stackCalls, { push: update(element), pop: removal }),
  deque: declare('a deque', dequeCalls, {
    'push-front': update(element),
    'push-back': update(element),
    'pop-front': removal,
    'pop-back': removal,
    'peek-front': removal,
    'peek-back': removal,
  }),
  'priority-queue': declare('a priority queue', priorityQueueCalls, {
    insert: update(prioritized),
    'delete-min': removal,
  }),
  mutex: declare('a mutex', lockCalls, lock),
  'reentrant-mutex': declare('a reentrant mutex', lockCalls, lock),
  'fenced-lock': fenced,
  'leased-lock': fenced,
  'guarded-register': declare('a guarded register', exactly('write', 'read'), {
    write: update(guarded),
    read: query(orNull(guarded)),
  }),
  semaphore: declare('a semaphore', lockCalls, {
    acquire: { argument: permits, result: attempt },
    release: update(permits),
  }),
};
