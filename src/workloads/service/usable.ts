/** Validates a model class. Each error says what to write instead. */

import { messageOf, UsageError } from '../../core/errors.ts';
import { placeOf } from '../../core/user-code.ts';
import { isPart } from './values.ts';

const unusable = (what: string, instead: string): UsageError =>
  new UsageError(`the model (the "promise" class) can't be used: ${what}. ${instead}`);

type Class = new () => object;
const AsyncFunction = (async () => undefined).constructor;

/**
 * Instantiates the class, and checks that it has a method for each operation. Throws a UsageError if its objects can't
 * be copied.
 */
export function objectOf(Class: Class, operations: readonly string[]): object {
  const [, hidden] = /\bthis\s*\.\s*(#[\w$]+)/.exec(sourceOf(Class)) ?? [];
  if (hidden !== undefined)
    throw unusable(
      `it has the private member ${hidden}, but Clew works on copies of its objects, and a copy can't have private members`,
      `Write ${hidden.slice(1)} without the #`,
    );
  const object = withoutRandomness(() => {
    try {
      return new Class();
    } catch (thrown) {
      throw thrown instanceof UsageError
        ? thrown
        : unusable(`its constructor threw ${thrownText(thrown)}`, 'It gets no arguments');
    }
  });
  for (const name of operations) {
    const method: unknown = Reflect.get(object, name);
    if (typeof method !== 'function')
      throw unusable(
        `it has no method ${name}, which is one of the operations`,
        'Add one that returns what the service should return',
      );
    if (method instanceof AsyncFunction) throw isAsync(name);
  }
  checkContents(object);
  return object;
}

/** The source of the class and of its superclasses. */
function sourceOf(Class: unknown): string {
  const sources: string[] = [];
  for (let one = Class; typeof one === 'function' && one !== Function.prototype; one = Object.getPrototypeOf(one))
    sources.push(String(one));
  return sources.join('\n');
}

export const isAsync = (name: string): UsageError =>
  unusable(`${name} is async, but it must return its result synchronously`, 'Write it without async and await');

export const isCircular = (): UsageError =>
  unusable('its objects refer to each other in a cycle', 'Store an id instead of a reference');

/** What can be copied and compared: plain values, lists, Map, Set, Date, and objects that have those in fields. */
function checkContents(root: object): void {
  const seen = new Set<unknown>();
  const look = (value: unknown, name: string): void => {
    if (typeof value === 'function')
      throw unusable(
        `${name} is a function in a field, so in a copy of the object it would still change the original`,
        `Write it as a method: ${name}(…) { … }`,
      );
    if (!isPart(value) || seen.has(value)) return;
    seen.add(value);
    const tag = Object.prototype.toString.call(value).slice(8, -1);
    if (!['Object', 'Array', 'Map', 'Set', 'Date'].includes(tag) && isBuiltIn(value))
      throw unusable(
        `it keeps a ${tag} in ${name}, which can't be copied`,
        'Keep plain values, lists, Map, Set and Date',
      );
    const hidden = Reflect.ownKeys(value).length - (Array.isArray(value) ? 1 : 0) - Object.keys(value).length;
    const isOnlyFields = tag === 'Object' || Array.isArray(value) || Object.keys(value).length === 0;
    if (hidden > 0 || !isOnlyFields)
      throw unusable(`${name} has hidden fields`, 'Keep its state in fields of plain objects');
    if (value instanceof Map || value instanceof Set) for (const held of [...value].flat()) look(held, name);
    else for (const [field, held] of Object.entries(value)) look(held, Array.isArray(value) ? name : field);
  };
  look(root, 'it');
}

const isBuiltIn = (value: object): boolean => /\{\s*\[native code\]\s*\}/.test(String(value.constructor));

const mistakes = [TypeError, ReferenceError, SyntaxError];

/**
 * Throws a UsageError if a method's exception is a bug rather than a refusal. `again` repeats the call, to get a stack
 * trace.
 */
export function checkThrown(thrown: unknown, call: string, again: () => void): void {
  if (thrown instanceof UsageError) throw thrown;
  const isEndless = thrown instanceof RangeError && thrown.message.startsWith('Maximum call stack');
  if (!isEndless && !mistakes.some((Mistake) => thrown instanceof Mistake)) return;
  throw new UsageError(
    `a bug in the model (the "promise" class): ${call} threw ${thrownText(withStack(thrown, again))}. To refuse, throw new Error('…')`,
  );
}

function withStack(thrown: unknown, again: () => void): unknown {
  const restore = replaced(Error, 'stackTraceLimit', 10);
  try {
    again();
    return thrown;
  } catch (same) {
    return same;
  } finally {
    restore();
  }
}

function thrownText(thrown: unknown): string {
  const place = placeOf(thrown);
  return `${thrown instanceof Error ? `${thrown.name}: ` : ''}${messageOf(thrown)}${place === null ? '' : ` (${place})`}`;
}

export const isUnsteady = (call: string): UsageError =>
  unusable(
    `${call} returns a different result when it is called again on an equal object`,
    'It may depend only on its arguments and its own fields; for an id that the service generates write newId(), for a choice oneOf([…])',
  );

/** Runs `work` with randomness and clocks disabled, since the model must be deterministic. */
export function withoutRandomness<Result>(work: () => Result): Result {
  const time = (name: string) => (): never => {
    throw unusable(`it reads the clock with ${name}`, 'For whether something has expired, write oneOf([true, false])');
  };
  const forbidden = (name: string, instead: string) => (): never => {
    throw unusable(`it calls ${name}, whose result Clew can't predict`, instead);
  };
  const anyOf = 'For what the service may choose, write oneOf([…])';
  const restore = [
    // Refusals are frequent, and capturing a stack is the most expensive part of an error in V8.
    replaced(Error, 'stackTraceLimit', 0),
    replaced(globalThis, 'Date', dateWithoutNow(globalThis.Date, time)),
    replaced(Temporal, 'Now', new Proxy({}, { get: (_now, name) => time(`Temporal.Now.${String(name)}()`) })),
    replaced(Math, 'random', forbidden('Math.random()', anyOf)),
    replaced(
      crypto,
      'randomUUID',
      forbidden('crypto.randomUUID()', 'For an id that the service generates, write newId()'),
    ),
    replaced(crypto, 'getRandomValues', forbidden('crypto.getRandomValues()', anyOf)),
  ];
  try {
    return work();
  } finally {
    for (const undo of restore) undo();
  }
}

/** A `Date` that allows explicit dates, but not the current time. */
function dateWithoutNow(real: DateConstructor, time: (name: string) => () => never): DateConstructor {
  const now = time('Date.now()');
  const construct = time('new Date()');
  return new Proxy(real, {
    get: (target, name): unknown => (name === 'now' ? now : Reflect.get(target, name)),
    apply: time('Date()'),
    construct: (target, given) => (given.length === 0 ? construct() : (Reflect.construct(target, given) as object)),
  });
}

/** Replaces a property, and returns a function that restores it. */
function replaced(owner: object, name: string, value: unknown): () => void {
  const before = Object.getOwnPropertyDescriptor(owner, name);
  Object.defineProperty(owner, name, { value, configurable: true, writable: true });
  return () => {
    if (before === undefined) Reflect.deleteProperty(owner, name);
    else Object.defineProperty(owner, name, before);
  };
}
