/**
 * The model of a key-value store with more operations than `kv`. It has those of `kv`, and these:
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `put-if-absent` | the value | `ok`: null, true or the value if it was put; otherwise the existing value, or false |
 * | `contains` | null | `ok`: true or false |
 * | `delete-if-there` | null | `ok`: whether the key existed |
 * | `get-and-put`, `get-and-delete` | the value; null | `ok`: the previous value |
 * | `request` | several keys, conditions or revisions: see `requests.ts` | |
 *
 * Revisions order the changes. Each change has a greater revision than all earlier ones, and no response has a smaller
 * revision than the last. The store may have changes that are not in the history, so revisions may have gaps.
 */

import { canonical, equal, fieldsOf, formatValue, isFields, isList, listOf } from '../../src/core/json.ts';
import type { HistoryColumns } from '../../src/history/columns.ts';
import type { Json } from '../../src/history/operation.ts';
import { bundled, byKey, impossible, type Model, type ModelOperation, operationReader } from './model.ts';
import { textHash } from './text-hash.ts';
import { nondeterministic, type States } from './nondeterministic.ts';
import { emptyIsAbsent } from './emptied.ts';
import { changeDoubt, kvCalls, storeCalls } from './vocabulary.ts';
import {
  replyDoubt,
  changes,
  replyOf,
  REQUEST,
  requestOf,
  type Condition,
  type Request,
  type Step,
} from './requests.ts';
import { evidenceOf, type Evidence } from './revisions.ts';
import { neededInStore } from './store-needs.ts';

/** The state of a key. The revision is unknown if its last change got no response with one. */
interface Entry {
  readonly value: Json;
  readonly version: number;
  readonly revision: number | undefined;
  /** The lease with which it expires. */
  readonly lease?: string | undefined;
}

interface Store {
  readonly entries: ReadonlyMap<string, Entry>;
  /** An upper bound of the revisions of all changes so far. */
  readonly revision: number;
  /** How many requests of `Evidence.order` have taken effect. */
  readonly done: number;
  /** The hash of all entries. */
  readonly hash: number;
}

/** The extended model for this history, in which each key behaves like the key-value model `one`. */
export function storeFor(one: Model<Json>, columns: HistoryColumns): Model<unknown> {
  const { names, f, key } = columns;
  const request = names.indexOf(REQUEST);
  const isWhole = f.some((name, row) => name === request && (key[row] as number) < 0);
  const traits = { isWhole, isCounted: request >= 0, emptyIsAbsent: emptyIsAbsent(one.init, columns) };
  const operationAt = operationReader(columns);
  // Sets of states slow the search down, so only histories that need them get them.
  return f.some((name, row) => name === request && mayTakeEitherBranch(operationAt(row)))
    ? withEitherBranch(one, traits)
    : storeOf(one, traits);
}

/** An `else` without changes is the same as a request that never happened, which the search tries anyway. */
const mayTakeEitherBranch = ({ f, input, outcome }: ModelOperation): boolean =>
  f === REQUEST &&
  outcome === 'info' &&
  stepsOf(input, false).some(changes) &&
  requestOf(input)?.if.some(([, what]) => what === 'revision') === true;

function withEitherBranch(one: Model<Json>, traits: Traits): Model<States<Store>> {
  const [usual, otherwise] = [storeOf(one, traits), storeOf(one, { ...traits, takesElse: true })];
  const { from: _from, ...rest } = usual;
  return bundled({
    ...nondeterministic<Store>({
      ...rest,
      step: (store, operation) =>
        (mayTakeEitherBranch(operation) ? [usual, otherwise] : [usual])
          .map((model) => model.step(store, operation))
          .filter((next) => next !== impossible),
    }),
    among(operations) {
      const init = this.init.map((store) => ({ ...store, done: 0 }));
      return { ...withEitherBranch(one, { ...traits, evidence: evidenceOf(operations) }), init };
    },
  });
}

interface Traits {
  /** Whether some requests span several keys, so that the history can't be partitioned. */
  readonly isWhole: boolean;
  /** Whether changes are counted. If not, writing the same value again leaves the state unchanged. */
  readonly isCounted: boolean;
  /** Whether the store returns `""` for a missing key. */
  readonly emptyIsAbsent: boolean;
  /** The revision evidence of the part, once its operations are known. */
  readonly evidence?: Evidence;
  /** Which branch a request takes if neither the state nor a response decides. */
  readonly takesElse?: boolean;
}

/** The store in which each key behaves like the model `one`. */
function storeOf(one: Model<Json>, traits: Traits): Model<Store> {
  const { isWhole, isCounted, evidence, takesElse = false } = traits;
  const absent: Entry = { value: one.init, version: 0, revision: 0 };
  const gone: Entry = { value: traits.emptyIsAbsent ? '' : null, version: 0, revision: 0 };
  const initial = (key: string): Entry =>
    one.ofKey === undefined ? absent : { ...absent, value: one.ofKey(key).init };
  const context: Context = {
    entryOf: ({ entries }, key) => entries.get(key) ?? initial(key),
    gone,
    evidence,
    takesElse,
  };
  return bundled({
    name: one.name,
    init: { entries: new Map(), revision: 0, done: 0, hash: 0 },
    objection(operation) {
      if (operation.f !== REQUEST)
        return storeCalls.of(operation.f) === undefined
          ? (one.objection?.(operation) ?? null)
          : resultObjection(operation);
      const request = requestOf(operation.input);
      if (request === null) return `not a valid store request: ${formatValue(operation.input)}`;
      const isOfMany = [...request.then, ...request.else].some(([what]) => what === 'range');
      const isEmpty = one.init === null && one.ofKey === undefined;
      return isOfMany && !isEmpty ? 'range reads can be checked only if the store is initially empty' : null;
    },
    doubt(operation) {
      if (operation.f === REQUEST) return replyDoubt(operation.input, operation.output);
      return storeCalls.of(operation.f) === undefined ? (one.doubt?.(operation) ?? null) : null;
    },
    observes(operation) {
      if (operation.f === REQUEST) return observesAsRequest(operation);
      const call = storeCalls.of(operation.f);
      return call === undefined ? one.observes?.(operation) === true : call === 'contains';
    },
    matters(operation) {
      if (operation.f === REQUEST) return mattersAsRequest(operation);
      const call = storeCalls.of(operation.f);
      if (call === undefined) return one.matters?.(operation) ?? true;
      return operation.outcome === 'ok' || (operation.outcome === 'info' && call !== 'contains');
    },
    step(store, operation) {
      if (operation.f === REQUEST) return afterRequest(store, operation, context);
      const key = operation.key ?? '';
      const entry = context.entryOf(store, key);
      const isMore = storeCalls.of(operation.f) !== undefined;
      const mayBeAbsent = entry.value === null || (traits.emptyIsAbsent && entry.value === '');
      const value = isMore ? afterMore(entry.value, operation, mayBeAbsent) : one.step(entry.value, operation);
      if (value === impossible) return impossible;
      const isPut = isCounted && !isMore && kvCalls.of(operation.f) === 'put';
      if (value === entry.value && !isPut) return store;
      // A put without a lease makes the key permanent. Other changes of `kv` keep its lease.
      const next = changed(store, key, value, context, isMore || isPut ? undefined : entry.lease);
      return isCounted ? { ...next, revision: revisionAfter(store, context) } : next;
    },
    neededAmong: neededInStore,
    ...(isCounted && {
      among(operations) {
        return { ...storeOf(one, { ...traits, evidence: evidenceOf(operations) }), init: { ...this.init, done: 0 } };
      },
    }),
    ...(isWhole ? {} : { partition: byKey }),
    equal: areEqual,
    hash: ({ hash, revision, done }) => (hash + Math.imul(revision, 0x9e3779b1) + Math.imul(done, 0x85ebca6b)) | 0,
    describe: describeStore,
    describeOperation(operation) {
      if (operation.f === REQUEST) return describeRequest(operation);
      return storeCalls.of(operation.f) === undefined
        ? (one.describeOperation?.(operation) ?? operation.f)
        : describeMore(operation);
    },
  });
}

const returnsExistence = (f: string): boolean => ['contains', 'delete-if-there'].includes(storeCalls.known(f));

/** Redis responds with 1 and 0 for true and false. Only its own name for a put says that a number is no existing value. */
function resultOf({ f, output }: ModelOperation): Json {
  if (output !== 0 && output !== 1) return output;
  return returnsExistence(f) || /^set.?nx$/i.test(f) ? output === 1 : output;
}

/** An objection to a result that does not say whether the key existed, or null. */
function resultObjection(operation: ModelOperation): string | null {
  const { f, output, outcome } = operation;
  if (outcome !== 'ok' || !returnsExistence(f)) return null;
  return typeof resultOf(operation) === 'boolean' ? null : `${f} returns true or false, not ${formatValue(output)}`;
}

/**
 * The value of a key after one of `storeCalls`. If the value is `""` and `mayBeAbsent`, the result decides whether it
 * counts as absent.
 */
function afterMore(value: Json, operation: ModelOperation, mayBeAbsent: boolean): Json | typeof impossible {
  const { f, input, outcome } = operation;
  const output = resultOf(operation);
  const isKnown = outcome === 'ok';
  const saysWhether = !isKnown || output === (value !== null) || (mayBeAbsent && output === false);
  const saysWhat = !isKnown || equal(output, value) || (mayBeAbsent && output === null);
  switch (storeCalls.known(f)) {
    case 'put-if-absent':
      if (mayBeAbsent && (saysWhat || changeDoubt({ ...operation, output }) === null)) return input;
      return !isKnown || (value !== null && (output === false || equal(output, value))) ? value : impossible;
    case 'contains':
      return saysWhether ? value : impossible;
    case 'delete-if-there':
      return saysWhether ? null : impossible;
    case 'get-and-put':
      return saysWhat ? input : impossible;
    case 'get-and-delete':
      return saysWhat ? null : impossible;
  }
}

function describeMore({ f, key, input, output, outcome }: ModelOperation): string {
  const where = key ?? 'the value';
  const got = outcome === 'ok' ? `, which returned ${formatValue(output)}` : '';
  switch (storeCalls.known(f)) {
    case 'put-if-absent':
      return `wrote ${where} = ${formatValue(input)} if there was none${got}`;
    case 'contains':
      return output === true || output === 1 ? `found ${where}` : `missed ${where}`;
    case 'get-and-put':
      return `wrote ${where} = ${formatValue(input)}${got}`;
    case 'delete-if-there':
    case 'get-and-delete':
      return `deleted ${where}${got}`;
  }
}

interface Context {
  /** The entry of a deleted key. */
  readonly gone: Entry;
  readonly evidence: Evidence | undefined;
  readonly takesElse: boolean;
  entryOf(store: Store, key: string): Entry;
}

const mattersAsRequest = ({ outcome, input }: ModelOperation): boolean =>
  outcome === 'ok' || (outcome === 'info' && [...stepsOf(input, true), ...stepsOf(input, false)].some(changes));

/** A request that returns a revision is not an observer: it raises the store's minimum revision. */
const observesAsRequest = ({ input, output, outcome }: ModelOperation): boolean =>
  ![...stepsOf(input, true), ...stepsOf(input, false)].some(changes) &&
  (outcome !== 'ok' || replyOf(output).revision === undefined);

const stepsOf = (input: Json, holds: boolean): readonly Step[] => requestOf(input)?.[holds ? 'then' : 'else'] ?? [];

/** The store after a change of `key`, whose revision is not known. */
function changed(store: Store, key: string, value: Json, context: Context, lease?: string): Store {
  const { entryOf, gone, evidence } = context;
  const entries = new Map(store.entries);
  // Counting versions that no operation observes would only split equivalent states.
  const version = evidence?.hasVersions === false ? 0 : entryOf(store, key).version + 1;
  const entry: Entry = value === null ? gone : { value, version, revision: undefined, lease };
  entries.set(key, entry);
  return { ...store, entries, hash: (store.hash - hashOf(key, store.entries.get(key)) + hashOf(key, entry)) | 0 };
}

/** The store after the end of `lease`. */
function expired(store: Store, lease: string, context: Context): Store {
  let next = store;
  for (const [key, entry] of store.entries) if (entry.lease === lease) next = changed(next, key, null, context);
  return next;
}

/** The least revision that a change of `store` can have. */
const revisionAfter = ({ revision }: Store, { evidence }: Context): number =>
  evidence?.order.length === 0 ? 0 : revision + 1;

const hashOf = (key: string, entry: Entry | undefined): number =>
  entry === undefined
    ? 0
    : textHash([key, canonical(entry.value), entry.version, entry.revision, entry.lease].join('\0'));

function afterRequest(store: Store, operation: ModelOperation, context: Context): Store | typeof impossible {
  const { input, output, outcome } = operation;
  const { entryOf, evidence } = context;
  const request = requestOf(input) as Request;
  const reply = replyOf(outcome === 'ok' ? output : null);
  const { revision } = reply;
  const isOrdered = evidence !== undefined && revision !== undefined;
  if (isOrdered && !isNext(evidence.order[store.done], operation)) return impossible;
  const holds = request.if.map((condition) => isMet(entryOf(store, condition[0]), condition));
  // A condition on an unknown revision may be true or false.
  const met = holds.includes(false) ? false : holds.includes(undefined) ? undefined : true;
  if (reply.ok !== undefined && met !== undefined && reply.ok !== met) return impossible;
  const steps = (reply.ok ?? met ?? !context.takesElse) ? request.then : request.else;
  let next = store;
  for (const [i, step] of steps.entries()) {
    const result = reply.results[i] ?? null;
    if (!changes(step)) {
      if (!isAnswer(next, step, result, entryOf)) return impossible;
    } else if (step[0] === 'put') next = changed(next, step[1], step[2], context, step[3]);
    else if (step[0] === 'expire') next = expired(next, step[1], context);
    else {
      const exists = entryOf(next, step[1] as string).value !== null;
      if ((fieldsOf(result)['deleted'] ?? Number(exists)) !== Number(exists)) return impossible;
      if (exists) next = changed(next, step[1] as string, null, context);
    }
  }
  const least = next === store ? store.revision : revisionAfter(store, context);
  if (revision === undefined) return next === store ? store : { ...next, revision: least };
  if (revision < least) return impossible;
  const done = isOrdered ? store.done + 1 : store.done;
  if (next === store) return revision === store.revision && done === store.done ? store : { ...store, revision, done };
  return { ...(evidence?.hasRevisions === false ? next : revised(next, steps, revision)), revision, done };
}

/** Whether `operation` is one of the requests that may come next. Equal operations share their value objects. */
const isNext = (next: readonly ModelOperation[] | undefined, { input, output }: ModelOperation): boolean =>
  next?.some((one) => one.input === input && one.output === output) === true;

/** The store with `revision` set on the keys that `steps` changed. */
function revised(store: Store, steps: readonly Step[], revision: number): Store {
  const entries = new Map(store.entries);
  let { hash } = store;
  for (const step of steps) {
    const key = step[1] as string;
    const entry = entries.get(key);
    if (!changes(step) || step[0] === 'expire' || entry === undefined) continue;
    const known = { ...entry, revision: entry.revision === 0 ? 0 : revision };
    hash = (hash - hashOf(key, entry) + hashOf(key, known)) | 0;
    entries.set(key, known);
  }
  return { ...store, entries, hash };
}

/** Undefined where it is not known. */
function isMet(entry: Entry, [, what, expected]: Condition): boolean | undefined {
  if (what === 'value') return equal(entry.value, expected);
  return entry[what] === undefined ? undefined : entry[what] === expected;
}

/** Whether `result` is the correct result of `step` on this store. */
function isAnswer(store: Store, step: Step, result: Json, entryOf: Context['entryOf']): boolean {
  if (result === null) return true;
  if (step[0] === 'get') return isEntry(entryOf(store, step[1]), result);
  if (!isFields(result) || step[0] !== 'range') return false;
  const [, from, to, limit] = step;
  const held = [...store.entries].filter(([key, { value }]) => value !== null && isWithin(key, from, to));
  const { count } = result;
  if (typeof count === 'number' && count !== held.length) return false;
  if (result['entries'] === undefined) return true;
  const entries = listOf(result['entries']);
  const expected = limit === null ? held.length : Math.min(limit, held.length);
  if (entries.length !== expected) return false;
  const sorted = held.sort(([a], [b]) => (a < b ? -1 : 1));
  return entries.every((one, i) => {
    const [key = null, found = null] = listOf(one);
    const [name, entry] = sorted[i] as (typeof sorted)[number];
    return key === name && isEntry(entry, found);
  });
}

function isEntry(entry: Entry, result: Json): boolean {
  if (!isFields(result)) return false;
  const { value, version, revision } = result;
  return (
    (value === undefined || equal(value, entry.value)) &&
    (version === undefined || version === entry.version) &&
    (revision === undefined || entry.revision === undefined || revision === entry.revision)
  );
}

const textOf = (key: Json | undefined): string => (typeof key === 'string' ? key : canonical(key ?? ''));

/** Numeric bounds compare keys as numbers. */
function isWithin(key: string, from: Json, to: Json): boolean {
  if (typeof from === 'number' || typeof to === 'number') {
    return Number(key) >= Number(from ?? -Infinity) && Number(key) < Number(to ?? Infinity);
  }
  return key >= textOf(from) && (to === null || key < textOf(to));
}

function areEqual(a: Store, b: Store): boolean {
  if (a.revision !== b.revision || a.done !== b.done || a.hash !== b.hash) return false;
  for (const [x, y] of [
    [a, b],
    [b, a],
  ] as const) {
    for (const [key, entry] of x.entries) {
      const other = y.entries.get(key);
      if (entry === other) continue;
      if (entry.version !== other?.version || entry.revision !== other.revision) return false;
      if (entry.lease !== other.lease) return false;
      if (!equal(entry.value, other.value)) return false;
    }
  }
  return true;
}

function describeStore({ entries, revision }: Store): string {
  const held = [...entries].filter(([, { value }]) => value !== null).sort(([a], [b]) => (a < b ? -1 : 1));
  const all = held.length === 0 ? 'empty' : held.map(([key, { value }]) => `${key} = ${formatValue(value)}`).join(', ');
  return revision === 0 ? all : `${all}, at revision ${revision}`;
}

/** `wrote x = 5 as its version was 3, at revision 17`. */
export function describeRequest({ input, output, outcome }: ModelOperation): string {
  const request = requestOf(input) as Request;
  const reply = replyOf(outcome === 'ok' ? output : null);
  const steps = reply.ok === false ? request.else : request.then;
  const done = steps.map((step, i) => describeStep(step, reply.results[i] ?? null)).join(' and ');
  const conditions = request.if.map(([key, what, expected]) => {
    const is = reply.ok === false ? 'was not' : 'was';
    return `${reply.ok === undefined ? 'if' : 'as'} the ${what} of ${key} ${is} ${formatValue(expected)}`;
  });
  const what = [done === '' ? 'changed nothing' : done, ...conditions].join(' ');
  return reply.revision === undefined ? what : `${what}, at revision ${reply.revision}`;
}

function describeStep(step: Step, result: Json): string {
  const [what, first, second] = step;
  if (what === 'put') return `wrote ${first} = ${formatValue(second)}${step[3] === undefined ? '' : ' with a lease'}`;
  if (what === 'delete') {
    const { deleted } = fieldsOf(result);
    return `deleted ${first}${deleted === undefined ? '' : deleted === 0 ? ', which did not exist' : ', which existed'}`;
  }
  if (what === 'expire') return 'ended a lease';
  const fields = isFields(result) ? result : {};
  if (what === 'get') {
    const { value, version } = fields;
    const read = value === undefined ? `read ${first}` : `read ${first} = ${formatValue(value)}`;
    return version === undefined ? read : `${read} in version ${formatValue(version)}`;
  }
  const entries = fields['entries'];
  const found =
    entries === undefined || !isList(entries)
      ? `${formatValue(fields['count'] ?? null)} keys`
      : `[${entries.map((one) => `${textOf(listOf(one)[0])} = ${formatValue(valueIn(listOf(one)[1]))}`).join(', ')}]`;
  return `read ${formatValue(first)} to ${formatValue(second ?? null)} = ${found}`;
}

const valueIn = (result: Json | undefined): Json => (isFields(result) ? (result['value'] ?? null) : null);
