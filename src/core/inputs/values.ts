/** Classifies the values that users' code returns. Tags take the place of `instanceof`, since simulated programs have their own classes. */

export const isMissingAwait = 'is an "await" or a "return" missing?';

export const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice('[object '.length, -1);

export const isPromiseLike = <Value>(value: Value | PromiseLike<Value>): value is PromiseLike<Value> =>
  typeof (value as Partial<PromiseLike<Value>> | null | undefined)?.then === 'function';

/** For a promise that Clew refuses. Its rejection would end the process before the refusal is printed. */
export const ignoreRejection = (promise: PromiseLike<unknown>): void => void promise.then(undefined, () => undefined);

const anIterator = 'an iterator: write "[...iterator]"';

/** Objects whose contents JSON would lose, each with advice. */
const wrappers: ReadonlyMap<string, string> = new Map([
  ['Promise', `a promise: ${isMissingAwait}`],
  ['Response', 'a Response: write "await answer.json()"'],
  ['Map', 'a Map: write "Object.fromEntries(map)"'],
  ['Set', 'a Set: write "[...set]"'],
  ['Error', 'an error: throw it, or return its message'],
  ['ArrayBuffer', 'an ArrayBuffer: write "Buffer.from(bytes).toString(\'hex\')"'],
  ...['Generator', 'Array Iterator', 'Map Iterator', 'Set Iterator', 'Iterator Helper'].map(
    (tag) => [tag, anIterator] as const,
  ),
]);

/** The limit also ends the search in a cycle. */
const depthMax = 200;

/** The first part of the value that would lose its meaning as JSON, with advice; null if there is none. */
export function nonDataIn(value: unknown, allowsBigInt = false, depth = 0): string | null {
  if (typeof value === 'function') return 'a function: are the parentheses of a call missing?';
  if (typeof value === 'symbol') return 'a symbol';
  if (typeof value === 'bigint' && !allowsBigInt) return 'a BigInt: write "Number(value)" or "String(value)"';
  if (typeof value !== 'object' || value === null) return null;
  // Vega-Lite gives every Set a `toJSON`, for its own use.
  if ('toJSON' in value && tagOf(value) !== 'Set') return null;
  if (depth > depthMax) return `a cycle, or more than ${depthMax} levels`;
  const parts: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
  if (parts !== value && !isPlain(value)) {
    const wrapper = wrappers.get(tagOf(value));
    if (wrapper !== undefined) return wrapper;
    if (hidesContents(value, parts)) return `an instance of ${value.constructor.name}, whose contents JSON would lose`;
  }
  for (const part of parts) {
    const found = nonDataIn(part, allowsBigInt, depth + 1);
    if (found !== null) return found;
  }
  return null;
}

/** A stream, such as a hash without its `digest()`, has fields, but none of them has its data. */
const hidesContents = (instance: object, parts: readonly unknown[]): boolean =>
  'pipe' in instance ||
  (parts.length === 0 &&
    !ArrayBuffer.isView(instance) &&
    Reflect.ownKeys(Reflect.getPrototypeOf(instance) ?? {}).length > 1);

/** Whether the object is no instance of a class. */
export function isPlain(value: object): boolean {
  const prototype = Reflect.getPrototypeOf(value);
  return prototype === null || Reflect.getPrototypeOf(prototype) === null;
}

const assertionErrors: readonly unknown[] = ['AssertionError', 'InvariantViolation', 'Violation'];

/** Whether `node:assert`, an `expect` or Clew's `invariant` threw this, or it is a `Violation`. */
export const isFailedAssertion = (thrown: unknown): boolean =>
  typeof thrown === 'object' &&
  thrown !== null &&
  ('matcherResult' in thrown || assertionErrors.includes(Reflect.get(thrown, 'name')));
