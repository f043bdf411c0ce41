/**
 * The operation names of each data type, with the aliases that other tools use, and checks of their arguments and
 * results.
 */

import { equal, isList, formatValue, isFields } from '../../src/core/json.ts';
import { numericOf } from '../../src/core/numeric.ts';
import type { HistoryColumns } from '../../src/history/columns.ts';
import type { Json } from '../../src/history/operation.ts';
import type { ModelOperation } from './model.ts';

export interface Calls<Call extends string> {
  /** The call that `f` means, or undefined. */
  of(f: string): Call | undefined;
  /** The same for an `f` that the model has accepted. Throws a TypeError for others. */
  known(f: string): Call;
  /** Why `f` is not an operation of `what` (`a queue`), or null. */
  objection(what: string, f: string): string | null;
}

/** Consistency levels that some clients pass to a read. Models ignore them. */
const levels: ReadonlySet<Json> = new Set([
  ...['local', 'sync', 'one', 'quorum', 'majority', 'all', 'linearizable', 'lease', 'leader', 'follower', 'stale'],
  ...['strong', 'eventual'],
]);

/**
 * An objection to a read with an argument that the model can't interpret, or null. Some histories repeat the result
 * there.
 */
export function readDoubt({ f, input, output, outcome }: ModelOperation): string | null {
  if (input === null || outcome !== 'ok' || levels.has(input) || equal(input, output)) return null;
  const isPair = isList(input) && input.length === 2 && input[1] === null;
  const advice = isPair ? ': if this is a [key, value] pair, pass --key' : '';
  return `a ${f} takes no argument, but got ${formatValue(input)}${advice}`;
}

/** Whether the result of an update says only that it succeeded. Many clients repeat the argument. */
export const isAcknowledgement = (input: Json, output: Json): boolean =>
  output === null ||
  output === true ||
  equal(input, output) ||
  (typeof output === 'string' && /^(?:ok|done|success)?$/i.test(output.trim()));

/**
 * Whether a doubt about this operation is only a warning. A list of operations may be the history of a run, which the
 * user's own checker passes on, and whose client adds a version or a length to a successful update.
 */
export function isMinorDoubt({ isFromElsewhere }: HistoryColumns, { f, output }: ModelOperation): boolean {
  const call = kvCalls.of(f);
  if (isFromElsewhere !== undefined || call === 'cas' || f === 'request') return false;
  if (call === 'get') return true;
  if (!isFields(output)) return (numericOf(output) ?? 0) > 0;
  return Object.entries(output).every(
    ([name, value]) => value !== false && value !== 0 && !/err|status|code/i.test(name),
  );
}

/** The advice that follows a doubt about the result of an update. */
export const ignoreAdvice = 'If the results of updates are irrelevant, pass --ignore update-results.';

/** An objection to an update whose result is more than an acknowledgement, or null. */
export function changeDoubt({ f, input, output, outcome }: ModelOperation, advice?: string): string | null {
  if (outcome !== 'ok' || isAcknowledgement(input, output)) return null;
  return `the model can't interpret the result ${formatValue(output)} of ${f}${advice === undefined ? '' : `: ${advice}`}`;
}

const adviceByCall = {
  put: 'if it is the previous value, the model kv knows that as get-and-put',
  cas: 'record true or false for whether it swapped',
  delete: 'name it delete-if-there if it returns whether the key existed, or get-and-delete for the previous value',
  append: undefined,
} as const;

/** `Model.doubt` for registers and key-value stores. */
export function valueDoubt(operation: ModelOperation): string | null {
  const call = kvCalls.known(operation.f);
  return call === 'get' ? readDoubt(operation) : changeDoubt(operation, adviceByCall[call]);
}

/** Normalises a name: lower case, without separators. */
const plain = (name: string): string => name.toLowerCase().replaceAll(/[\s_-]/g, '');

/** `names` holds the aliases of each call. A call's own name is always accepted. */
export function calls<Call extends string>(names: Readonly<Record<Call, readonly string[]>>): Calls<Call> {
  const all = Object.keys(names) as Call[];
  const meaning = new Map<string, Call>();
  for (const call of all) for (const name of [call, ...names[call]]) meaning.set(plain(name), call);
  /** A cache by the name as given. */
  const known = new Map<string, Call | undefined>();
  const of = (f: string): Call | undefined => {
    let call = known.get(f);
    if (call === undefined && (call = meaning.get(plain(f))) !== undefined) known.set(f, call);
    return call;
  };
  const list = `${all.slice(0, -1).join(', ')} and ${all.at(-1) ?? 'nothing'}`;
  return {
    of,
    known(f) {
      const call = of(f);
      if (call === undefined) throw new TypeError(`no operation of ${list}: ${f}`);
      return call;
    },
    objection: (what, f) => (of(f) !== undefined ? null : `${what} knows ${list}, not "${f}"`),
  };
}

export const registerCalls = calls({ read: ['get'], write: ['put', 'set'], cas: ['compare-and-set'] });

export const kvCalls = calls({
  get: ['read'],
  put: ['write', 'set'],
  append: [],
  cas: ['compare-and-set'],
  delete: ['remove', 'del', 'erase'],
});

/** Further operations of a key-value store. A history with them takes longer to decide. */
export const storeCalls = calls({
  'put-if-absent': ['insert-if-absent', 'setnx'],
  contains: ['has', 'exists'],
  'get-and-put': ['get-and-set', 'getset'],
  'get-and-delete': ['remove-and-get', 'getdel'],
  'delete-if-there': [],
});

export const setCalls = calls({ add: ['insert', 'broadcast'], remove: ['delete'], contains: ['has'], read: ['get'] });

export const queueCalls = calls({ enqueue: ['enq', 'offer', 'add', 'push'], dequeue: ['deq', 'poll', 'take', 'pop'] });

export const stackCalls = calls({ push: ['add'], pop: ['remove', 'take'] });

/** A bare `push` or `pop` is left out: it means the back in JavaScript and Python, but the front in Java. */
export const dequeCalls = calls({
  'push-front': ['add-first', 'offer-first', 'push-left', 'append-left', 'lpush', 'unshift'],
  'push-back': ['add-last', 'offer-last', 'push-right', 'append', 'rpush'],
  'pop-front': ['poll-first', 'remove-first', 'pop-left', 'lpop', 'shift'],
  'pop-back': ['poll-last', 'remove-last', 'pop-right', 'rpop'],
  'peek-front': ['peek-first', 'get-first', 'front'],
  'peek-back': ['peek-last', 'get-last', 'back'],
});

export const priorityQueueCalls = calls({
  insert: ['enqueue', 'add', 'offer', 'push'],
  'delete-min': ['dequeue', 'poll', 'extract-min', 'remove-min', 'pop'],
});

/** Further operations of containers: see `inspections.ts`. */
export const inspectionCalls = calls({
  peek: ['top', 'front', 'find-min', 'peek-min'],
  size: ['length', 'len', 'count'],
  'is-empty': ['empty', 'empty?'],
});

export const counterCalls = calls({
  add: ['increment', 'inc', 'incr', 'incrby'],
  subtract: ['decrement', 'dec', 'decr'],
  read: ['get'],
  'add-and-get': ['increment-and-get'],
  'get-and-add': ['get-and-increment'],
});

export const lockCalls = calls({ acquire: ['lock'], release: ['unlock'] });

export const transactionCalls = calls({ txn: ['transaction'], read: [], write: [] });
