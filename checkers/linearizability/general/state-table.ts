/** Numbers the states of a search. States with the same number are equal, and equal states usually get the same one. */

import { doubled } from '../../../src/core/arrays.ts';
import type { Identity } from '../../models/model.ts';
import { StateComparer } from '../../models/state-comparer.ts';
import { mixed } from './tries.ts';

export interface StateTable<State> {
  /** By number. */
  readonly values: readonly State[];
  /** `previous` is the number of the state that led to this one, or -1. */
  numberOf(state: State, previous: number): number;
  /**
   * Set where `numberOf` misses equal states: the number of the first equal state that was reached at the same position
   * with the same mutators done.
   */
  readonly firstEqual: ((state: number, position: number, done: number) => number) | null;
  /** Whether every state still is as it was when it got its number. */
  isIntact(): boolean;
  bytes(): number;
}

export function stateTable<State>(identity: Identity<State>): StateTable<State> {
  if (identity.kind === 'key') return byKey(identity.key);
  return identity.comparer === undefined ? byEquality(identity.equal) : byContent(identity.comparer);
}

/** A `Map` holds at most 2 ** 24 entries. The margin exceeds what can be added between two calls of `stop`. */
export const mapMax = 2 ** 24 - 2 ** 20;

/** The approximate size of a state whose data is not counted. */
const stateBytes = 160;

function byKey<State>(keyOf: (state: State) => string | number): StateTable<State> {
  const values: State[] = [];
  const numbers = new Map<string | number, number>();
  let bytes = 0;
  return {
    values,
    numberOf(state) {
      const key = keyOf(state);
      let number = numbers.get(key);
      if (number === undefined) {
        numbers.set(key, (number = values.push(state) - 1));
        // Counts the key, and the state's data that the key spells out.
        bytes += stateBytes + (typeof key === 'string' ? 3 * key.length : 0);
      }
      return number;
    },
    firstEqual: null,
    isIntact: () => values.every((state, number) => numbers.get(keyOf(state)) === number),
    // More states than a map can hold are too many for any budget.
    bytes: () => (numbers.size >= mapMax ? Infinity : bytes),
  };
}

/** States that can't be inspected may all have one hash. Only this many of them are compared with a new one. */
const collisionsMax = 16;

function byContent<State>(comparer: StateComparer): StateTable<State> {
  const values: State[] = [];
  let hashes = new Int32Array(16);
  /** Open addressing: a state's number plus 1, or 0. At most half full. */
  let slots = new Int32Array(32);
  let bytes = 0;
  const grow = (): void => {
    const old = slots;
    hashes = doubled(hashes);
    slots = new Int32Array(2 * old.length);
    const mask = slots.length - 1;
    for (const entry of old) {
      if (entry === 0) continue;
      let slot = (hashes[entry - 1] as number) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = entry;
    }
  };
  return {
    values,
    numberOf(state) {
      if (values.length === hashes.length) grow();
      const hash = mixed(comparer.hash(state), 0);
      const mask = slots.length - 1;
      let slot = hash & mask;
      for (let collisions = 0; slots[slot] !== 0; slot = (slot + 1) & mask) {
        const number = (slots[slot] as number) - 1;
        if (hashes[number] !== hash) continue;
        if (comparer.equal(values[number], state)) return number;
        if (++collisions === collisionsMax) break;
      }
      hashes[values.length] = hash;
      slots[slot] = values.push(state);
      bytes += stateBytes + comparer.bytes;
      return values.length - 1;
    },
    firstEqual: null,
    isIntact: () => values.every((state, number) => mixed(comparer.hash(state), 0) === hashes[number]),
    bytes: () => bytes,
  };
}

/** While there are at most this many states, a new one is compared with all of them. */
const scannedMax = 128;

function byEquality<State>(equal: (a: State, b: State) => boolean): StateTable<State> {
  const values: State[] = [];
  const buckets = new Map<number, number[]>();
  const contents = new StateComparer('properties');
  let bytes = 0;
  return {
    values,
    numberOf(state, previous) {
      if (values.length <= scannedMax) {
        const number = values.findIndex((known) => equal(known, state));
        if (number >= 0) return number;
      } else if (equal(values[previous] as State, state)) return previous;
      // The size of one state stands for the next few.
      if (values.length % 16 === 0) contents.hash(state);
      bytes += stateBytes + contents.bytes;
      return values.push(state) - 1;
    },
    firstEqual(state, position, done) {
      if (values.length <= scannedMax) return state;
      const key = mixed(position, done) >> 1;
      let bucket = buckets.get(key);
      if (bucket === undefined) buckets.set(key, (bucket = []));
      const first = bucket.find((other) => other === state || equal(values[other] as State, values[state] as State));
      if (first === undefined) bucket.push(state);
      return first ?? state;
    },
    isIntact: () => true,
    bytes: () => (buckets.size >= mapMax ? Infinity : bytes + 200 * buckets.size),
  };
}
