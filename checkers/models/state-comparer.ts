/**
 * Compares the states of a model that has neither `key` nor `equal`. Calling two equal states different only costs time,
 * so whatever can't be inspected differs: functions, cycles, very deep values, and objects without visible properties.
 */

import { textHash } from './text-hash.ts';

/**
 * From the most lenient to the strictest:
 * - `properties`: objects of one class are equal if they have equal properties, in any order, as in JSON. That is an
 *   assumption, since a model may depend on the order, or on private fields.
 * - `structure`: the order of properties matters, and instances of classes differ.
 * - `reference`: an object equals only itself.
 */
export type Strictness = 'properties' | 'structure' | 'reference';

/** Deeper values are not inspected, which also ends a cycle. */
const depthMax = 64;
/** Rough sizes in V8. */
const objectBytes = 48;
const elementBytes = 8;
const entryBytes = 32;

const float = new Float64Array(1);
const floatWords = new Int32Array(float.buffer);

export function combine(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, 0x9e3779b1);
  return product ^ (product >>> 15);
}

type Properties = Readonly<Record<PropertyKey, unknown>>;
type Collection = ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>;

const bytesOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array =>
  new Uint8Array(buffer, byteOffset, byteLength);

/** Three times as fast as `Reflect.ownKeys`. */
function keysOf(value: object): readonly PropertyKey[] {
  return Object.getOwnPropertySymbols(value).length === 0 ? Object.getOwnPropertyNames(value) : Reflect.ownKeys(value);
}

export class StateComparer {
  strictness: Strictness;
  /** How often `equal` has relied on the assumption of `properties`. */
  assumptions = 0;
  /** Set by the search when it has found a violation that it could not confirm without that assumption. */
  hasAssumed = false;
  /** Whether a state held a `Map` or a `Set` whose order counted. */
  hasSeenOrder = false;
  /** The approximate size of the state that was hashed last. */
  bytes = 0;

  readonly #isUnordered: boolean;
  readonly #references = new WeakMap<object, number>();
  #referenceCount = 0;
  #isTooDeep = false;

  /** `isUnordered`: the model's promise that it never depends on the order of entries or properties. */
  constructor(strictness: Strictness, isUnordered = false) {
    this.strictness = strictness;
    this.#isUnordered = isUnordered;
  }

  /** Whether a state held something that equals only itself. */
  get hasSeenOpaque(): boolean {
    return this.#referenceCount > 0;
  }

  /** A 32-bit hash, the same for equal states. */
  hash(state: unknown): number {
    this.bytes = 0;
    this.#isTooDeep = false;
    const hash = this.#hash(state, 0);
    return this.strictness === 'reference' && typeof state === 'object' && state !== null
      ? combine(hash, this.#numberOf(state))
      : hash;
  }

  equal(a: unknown, b: unknown): boolean {
    return this.strictness === 'reference' ? Object.is(a, b) : this.#equal(a, b, 0);
  }

  #hash(value: unknown, depth: number): number {
    if (typeof value === 'number') {
      if ((value | 0) === value) return value | 0;
      float[0] = value;
      return combine(combine(1, floatWords[0] as number), floatWords[1] as number);
    }
    if (typeof value === 'object') return value === null ? 0x2545f491 : this.#hashObject(value, depth + 1);
    if (typeof value === 'string') {
      this.bytes += value.length;
      return textHash(value);
    }
    if (typeof value === 'function') return this.#numberOf(value);
    if (typeof value === 'bigint' || typeof value === 'symbol') return textHash(value.toString());
    return value === true ? 0x1b873593 : value === false ? 0x2c1b3c6d : 0x297a2d39;
  }

  #hashObject(value: object, depth: number): number {
    // Everything after the first cycle is skipped, or a value with many cycles would take exponential time.
    if (this.#isTooDeep) return 0;
    this.#isTooDeep = depth > depthMax;
    if (this.#isTooDeep) return this.#numberOf(value);
    this.bytes += objectBytes;
    if (Array.isArray(value)) return this.#hashList(value, depth);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === Object.prototype || prototype === null) return this.#hashProperties(value as Properties, depth);
    if (value instanceof Map || value instanceof Set) return this.#hashEntries(value, depth);
    if (value instanceof Date) return this.#hash(value.getTime(), depth);
    if (ArrayBuffer.isView(value)) return this.#hashList(bytesOf(value), depth);
    const hash = this.#hashProperties(value as Properties, depth);
    return this.#isComparableInstance(value) ? hash : combine(hash, this.#numberOf(value));
  }

  #hashList(list: ArrayLike<unknown>, depth: number): number {
    const { length } = list;
    let hash = combine(2, length);
    for (let i = 0; i < length; i++) hash = combine(hash, this.#hash(list[i], depth));
    this.bytes += elementBytes * length;
    return hash;
  }

  #hashProperties(value: Properties, depth: number): number {
    const isOrdered = this.strictness !== 'properties' && !this.#isUnordered;
    let hash = 3;
    for (const name in value) {
      const property = combine(textHash(name), this.#hash(value[name], depth));
      hash = isOrdered ? combine(hash, property) : (hash + property) | 0;
      this.bytes += entryBytes;
    }
    return hash;
  }

  #hashEntries(collection: Collection, depth: number): number {
    const isMap = collection instanceof Map;
    let hash = 4;
    collection.forEach((value: unknown, key: unknown) => {
      const entry = combine(combine(5, this.#hash(key, depth)), isMap ? this.#hash(value, depth) : 0);
      hash = this.#isUnordered ? (hash + entry) | 0 : combine(hash, entry);
    });
    this.bytes += entryBytes * (collection.size + 4);
    this.hasSeenOrder ||= !this.#isUnordered;
    return hash;
  }

  #numberOf(value: object): number {
    let number = this.#references.get(value);
    if (number === undefined) this.#references.set(value, (number = ++this.#referenceCount));
    return number;
  }

  /** A built-in object, or one without properties, has its data elsewhere. */
  #isComparableInstance(value: object): boolean {
    return (
      this.strictness === 'properties' &&
      Object.prototype.toString.call(value) === '[object Object]' &&
      Object.keys(value).length > 0
    );
  }

  #equal(a: unknown, b: unknown, above: number): boolean {
    if (Object.is(a, b)) return true;
    if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null || above >= depthMax) return false;
    const depth = above + 1;
    const prototype: unknown = Object.getPrototypeOf(a);
    if (prototype !== Object.getPrototypeOf(b)) return false;
    if (prototype === Array.prototype) return this.#equalLists(a as unknown[], b as unknown[], depth);
    if (prototype === Object.prototype || prototype === null)
      return this.#equalProperties(a as Properties, b as Properties, depth);
    if (prototype === Map.prototype || prototype === Set.prototype)
      return this.#equalEntries(a as Collection, b as Collection, depth);
    if (prototype === Date.prototype) return Object.is((a as Date).getTime(), (b as Date).getTime());
    if (ArrayBuffer.isView(a)) return this.#equalLists(bytesOf(a), bytesOf(b as ArrayBufferView), depth);
    // An array of a subclass, or of another realm, as under Jest.
    if (!(Array.isArray(a) ? this.strictness === 'properties' : this.#isComparableInstance(a))) return false;
    this.assumptions++;
    return this.#equalProperties(a as Properties, b as Properties, depth);
  }

  #equalLists(a: ArrayLike<unknown>, b: ArrayLike<unknown>, depth: number): boolean {
    if (a.length !== b.length) return false;
    for (let i = 0; i < a.length; i++) if (!this.#equal(a[i], b[i], depth)) return false;
    return true;
  }

  #equalProperties(a: Properties, b: Properties, depth: number): boolean {
    const names = keysOf(a);
    const others = keysOf(b);
    if (names.length !== others.length) return false;
    let isReordered = false;
    for (let i = 0; i < names.length; i++) {
      const name = names[i] as PropertyKey;
      if (name !== others[i]) {
        if (!Object.hasOwn(b, name)) return false;
        isReordered = true;
      }
      if (!this.#equal(a[name], b[name], depth)) return false;
    }
    if (!isReordered || this.#isUnordered) return true;
    if (this.strictness !== 'properties') return false;
    this.assumptions++;
    return true;
  }

  #equalEntries(a: Collection, b: Collection, depth: number): boolean {
    if (a.size !== b.size) return false;
    if (!this.#isUnordered) return this.#equalLists([...a], [...b], depth);
    const valueIn = (collection: Collection, key: unknown): unknown =>
      collection instanceof Map ? collection.get(key) : null;
    /** Keys that are objects may be equal without being the same. */
    let unmatched: unknown[] | undefined;
    for (const key of a.keys()) {
      let other = key;
      if (!b.has(key)) {
        unmatched ??= [...b.keys()].filter((candidate) => !a.has(candidate));
        const index = unmatched.findIndex((candidate) => this.#equal(key, candidate, depth));
        if (index < 0) return false;
        [other] = unmatched.splice(index, 1);
      }
      if (!this.#equal(valueIn(a, key), valueIn(b, other), depth)) return false;
    }
    return true;
  }
}
