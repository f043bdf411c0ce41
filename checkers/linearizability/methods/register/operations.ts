/**
 * Translates a part into register operations: the value that each one found, wrote, or did not find. Calls become codes
 * and values become small integers, so that all later steps work on typed arrays.
 */

import { canonical, equal, isList } from '../../../../src/core/json.ts';
import { ABSENT, outcomes } from '../../../../src/history/columns.ts';
import type { Json } from '../../../../src/history/operation.ts';
import type { Part } from '../../part.ts';

export type RegisterCall = 'read' | 'write' | 'cas' | 'delete';

/** No value. */
export const NO_VALUE = -1;

/** The arrays are by operation. Values are numbered for this part alone, below `values`. */
export interface RegisterOperations {
  readonly count: number;
  readonly values: number;
  /** The value before all operations. */
  readonly initial: number;
  /** The value that a read or cas observed, if it happened. `NO_VALUE` for other operations. */
  readonly found: Int32Array;
  /** The value that it writes if it happened, or `NO_VALUE`. A cas that writes the value it found counts as a read. */
  readonly writes: Int32Array;
  /** The value that a failed cas did not find, or `NO_VALUE`. */
  readonly denied: Int32Array;
  /** 1 if it completed, 0 if its outcome is unknown. */
  readonly certain: Uint8Array;
  readonly invoked: Int32Array;
  readonly returned: Int32Array;
}

const READ = 1;
const WRITE = 2;
const CAS = 3;
const DELETE = 4;
const codes = { read: READ, write: WRITE, cas: CAS, delete: DELETE } as const;

/**
 * `callOf` maps an operation name to a register call. If it returns null for any operation, the result is null.
 * Observers of unknown outcome carry no information.
 */
export function registerOperations(
  part: Part,
  init: Json,
  callOf: (f: string) => RegisterCall | null,
): RegisterOperations | null {
  const { count, columns, f, input, output, outcome, invoked, returned } = part;
  const calls = new Uint8Array(columns.names.length);
  const numbers = numbering(columns.values, count);
  const found = new Int32Array(count).fill(NO_VALUE);
  const writes = new Int32Array(count).fill(NO_VALUE);
  const denied = new Int32Array(count).fill(NO_VALUE);
  const certain = new Uint8Array(count);
  let hasCas = false;
  for (let i = 0; i < count; i++) {
    const named = f[i] as number;
    let call = calls[named] as number;
    if (call === 0) {
      const meant = callOf(columns.names[named] as string);
      if (meant === null) return null;
      call = codes[meant];
      calls[named] = call;
    }
    const what = outcome[i] as number;
    certain[i] = what === outcomes.info ? 0 : 1;
    if (call === READ) {
      if (what === outcomes.ok) found[i] = numbers.of(output[i] as number);
    } else if (call === WRITE) writes[i] = numbers.of(input[i] as number);
    else if (call === DELETE) writes[i] = numbers.of(ABSENT);
    else hasCas = true;
  }
  const lookUp = init === null && !hasCas ? null : elements(part, calls, numbers);
  if (hasCas && lookUp !== null) {
    for (let i = 0; i < count; i++) {
      if (calls[f[i] as number] !== CAS) continue;
      const pair = columns.values[input[i] as number] as Json;
      const [from = null, to = null] = isList(pair) ? pair : [];
      if (outcome[i] === outcomes.mismatch) denied[i] = lookUp(from);
      else if (!equal(from, to)) {
        found[i] = lookUp(from);
        writes[i] = lookUp(to);
      } else if (outcome[i] === outcomes.ok) found[i] = lookUp(from);
    }
  }
  const initial = lookUp === null ? numbers.of(ABSENT) : lookUp(init);
  return { count, values: numbers.size(), initial, found, writes, denied, certain, invoked, returned };
}

interface Numbering {
  /** Maps a value number of the history to one of this part. */
  of(value: number): number;
  /** A number for a value that has none in the history. */
  another(): number;
  /** An exclusive upper bound of the numbers assigned so far. */
  size(): number;
}

/** With more history values per operation than this, an array over all values would cost more than a hash table. */
const sparse = 8;

/**
 * Keeps the history's numbers if the part uses a good share of its values. Otherwise renumbers them through a hash
 * table.
 */
function numbering(values: readonly Json[], count: number): Numbering {
  let size = 0;
  if (values.length <= sparse * count + 64) {
    size = values.length;
    return { of: (value) => value, another: () => size++, size: () => size };
  }
  // Each operation adds at most one value, not counting the elements of a cas. Absent is one more.
  const bits = 32 - Math.clz32(2 * count + 2);
  const mask = 2 ** bits - 1;
  const keys = new Int32Array(mask + 1).fill(-1);
  const numbers = new Int32Array(mask + 1);
  return {
    of(value) {
      let slot = Math.imul(value, 0x9e3779b1) >>> (32 - bits);
      for (;;) {
        const key = keys[slot] as number;
        if (key === value) return numbers[slot] as number;
        if (key === -1) break;
        slot = (slot + 1) & mask;
      }
      keys[slot] = value;
      numbers[slot] = size;
      return size++;
    },
    another: () => size++,
    size: () => size,
  };
}

/** Numbers the values that exist only as JSON: the elements of a cas, and the initial value. */
function elements(part: Part, calls: Uint8Array, numbers: Numbering): (value: Json) => number {
  const { count, columns, f, input, output } = part;
  const known = new Map<string | number, number>();
  const identity = (value: Json): string | number => (typeof value === 'number' ? value : canonical(value));
  const add = (value: number): void => {
    known.set(identity(columns.values[value] as Json), numbers.of(value));
  };
  add(ABSENT);
  for (let i = 0; i < count; i++) {
    const call = calls[f[i] as number];
    if (call === READ) add(output[i] as number);
    else if (call === WRITE) add(input[i] as number);
  }
  return (value) => {
    const text = identity(value);
    let number = known.get(text);
    if (number === undefined) {
      number = numbers.another();
      known.set(text, number);
    }
    return number;
  };
}

// The reads-from relation, as far as the values alone determine it.

/** The operation observed a value that was never written. */
export const ORPHAN = -2;
const SEVERAL = -3;

export interface Sources {
  /**
   * By operation: the producer of the value that it observed. This is an operation, or `count` for the initial value.
   * It is `NO_VALUE` if the operation observes nothing or is `unassigned`, and `ORPHAN` if there is no producer.
   */
  readonly source: Int32Array;
  /**
   * Unassigned operations, whose result does not identify the write that they observed: a failed cas, and any observer
   * of a value that was written more than once. In invocation order.
   */
  readonly unassigned: Int32Array;
}

export function sources(operations: RegisterOperations): Sources {
  const { count, values, initial, found, writes, denied } = operations;
  /** By value: its only producer, `NO_VALUE`, or `SEVERAL`. */
  const producer = new Int32Array(values).fill(NO_VALUE);
  producer[initial] = count;
  for (let i = 0; i < count; i++) {
    const value = writes[i] as number;
    if (value >= 0) producer[value] = producer[value] === NO_VALUE ? i : SEVERAL;
  }
  const source = new Int32Array(count).fill(NO_VALUE);
  const unassigned: number[] = [];
  for (let i = 0; i < count; i++) {
    const value = found[i] as number;
    if (value < 0) {
      if ((denied[i] as number) >= 0) unassigned.push(i);
      continue;
    }
    const by = producer[value] as number;
    if (by >= 0) source[i] = by;
    else if (by === NO_VALUE) source[i] = ORPHAN;
    else unassigned.push(i);
  }
  return { source, unassigned: Int32Array.from(unassigned) };
}
