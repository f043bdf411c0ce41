/**
 * Numbers the inputs and outputs of a history for a user's model, which gets the user's own objects. Nothing is copied or
 * turned into text. Equal values share a number and the first of their objects, so that the search can merge equal calls,
 * and `===` works on whole values. The order of properties counts, since a model can see it.
 */

import { combine } from '../../checkers/models/state-comparer.ts';
import { textHash } from '../../checkers/models/text-hash.ts';
import { ABSENT } from '../history/columns.ts';
import { bytesOf, depthMax, kindOf, refusePrimitive } from './values.ts';

type Properties = Readonly<Record<string, unknown>>;

export class OwnValues {
  /** By number. */
  readonly all: unknown[] = [null];
  /** Whether all values are JSON. */
  isJson = true;
  readonly #hashes: Int32Array;
  /** Open addressing: the number of a value, or 0. At most half full. */
  readonly #slots: Int32Array;

  /** `capacity`: the most values that it will get. */
  constructor(capacity: number) {
    this.#hashes = new Int32Array(capacity + 1);
    this.#slots = new Int32Array(2 ** (33 - Math.clz32(capacity)));
  }

  /** Throws an UnsupportedValue for one that can't be compared exactly. */
  numberOf(value: unknown): number {
    if (value === null) return ABSENT;
    const hash = combine(this.#hash(value, 0), 1);
    const slots = this.#slots;
    const mask = slots.length - 1;
    let slot = hash & mask;
    for (let known = slots[slot] as number; known !== 0; known = slots[(slot = (slot + 1) & mask)] as number)
      if (this.#hashes[known] === hash && isSame(this.all[known], value)) return known;
    this.#hashes[this.all.length] = hash;
    return (slots[slot] = this.all.push(value) - 1);
  }

  #hash(value: unknown, depth: number): number {
    if (typeof value === 'string') return textHash(value);
    if (typeof value === 'number' && value !== 0 && (value | 0) === value) return value;
    if (typeof value !== 'object' || value === null) return this.#hashPrimitive(value);
    // `kindOf` is slow, so it sees only what is not obviously a plain array or object.
    const prototype: unknown = depth > depthMax ? undefined : Object.getPrototypeOf(value);
    if (prototype === Array.prototype && Object.values(value).length === (value as unknown[]).length)
      return this.#hashList(value as unknown[], depth);
    const isPlain = prototype === Object.prototype && Object.getOwnPropertySymbols(value).length === 0;
    return isPlain ? this.#hashProperties(value as Properties, depth) : this.#hashOther(value, depth);
  }

  #hashPrimitive(value: unknown): number {
    if (Object.is(value, 0)) return 0;
    if (typeof value === 'boolean' || value === null) return value === null ? -1 : value ? -2 : -3;
    refusePrimitive(value);
    if (!Number.isFinite(value) || value === 0) this.isJson = false;
    const number = Number(value);
    return combine(
      combine(number | 0, (number / 2 ** 32) | 0),
      typeof value === 'bigint' ? Number(value & 0xffffffn) : (number % 1) * 2 ** 31,
    );
  }

  #hashList(list: ArrayLike<unknown>, depth: number): number {
    const { length } = list;
    let hash = length;
    for (let i = 0; i < length; i++) hash = combine(hash + 1, this.#hash(list[i], depth + 1));
    return hash;
  }

  #hashProperties(value: Properties, depth: number): number {
    let hash = 3;
    let count = 0;
    for (const name in value) {
      hash = combine(hash + textHash(name), this.#hash(value[name], depth + 1));
      count++;
    }
    if (Object.getOwnPropertyNames(value).length !== count) kindOf(value, depth);
    return hash;
  }

  #hashOther(value: object, depth: number): number {
    const kind = kindOf(value, depth);
    if (kind === 'Object') return this.#hashProperties(value as Properties, depth);
    this.isJson &&= kind === 'Array';
    return this.#hashList(contentsOf(value), depth);
  }
}

/** For anything but a plain object. */
function contentsOf(value: object): ArrayLike<unknown> {
  if (Array.isArray(value)) return value as unknown[];
  if ('byteLength' in value) return bytesOf(value as ArrayBuffer);
  return 'getTime' in value ? [(value as Date).getTime()] : [...(value as Iterable<unknown>)];
}

/** For supported values. */
function isSame(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a)) return Array.isArray(b) && isSameList(a, b);
  if (Object.getPrototypeOf(a) !== Object.prototype || Object.getPrototypeOf(b) !== Object.prototype) {
    const kind = kindOf(a, 0);
    if (kind !== kindOf(b, 0) || (kind === 'typed array' && a.constructor.name !== b.constructor.name)) return false;
    if (kind !== 'Object') return isSameList(contentsOf(a), contentsOf(b));
  }
  const others = Object.keys(b);
  let count = 0;
  for (const name in a)
    if (name !== others[count++] || !isSame((a as Properties)[name], (b as Properties)[name])) return false;
  return count === others.length;
}

function isSameList(a: ArrayLike<unknown>, b: ArrayLike<unknown>): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (!isSame(a[i], b[i])) return false;
  return true;
}
