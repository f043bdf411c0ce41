/**
 * For containers with distinct values: the intervals in which each value of a part was inserted and removed.
 *
 * - An insertion of unknown outcome happened if a removal or a peek returned its value, and it happened before that one
 *   completed. Otherwise it is omitted. That is safe: a linearization stays valid when a value that no operation
 *   observed is dropped, along with the removal of unknown outcome that may have taken it.
 * - A peek that saw a value follows its insertion and precedes its removal, which narrows both intervals. Any operation
 *   that found the container empty counts as a removal that did.
 * - The caller has to determine what each removal of unknown outcome removed, if anything.
 */

import { addTo, countBelow } from '../../../../src/core/arrays.ts';
import { canonical } from '../../../../src/core/json.ts';
import { ABSENT, outcomes, NEVER } from '../../../../src/history/columns.ts';
import type { Json } from '../../../../src/history/operation.ts';
import { inspectionCalls } from '../../../models/vocabulary.ts';
import type { MethodAnswer } from '../../method.ts';
import type { Part } from '../../part.ts';

/**
 * Values are numbered from 0, in the invocation order of their insertions. Operations take effect in gaps; see
 * `Moments`.
 */
export interface Contents {
  readonly size: number;
  /** An exclusive upper bound of all moments. */
  readonly end: number;
  /** The value's number in the columns, or -1 for an initial value that no operation mentions. */
  readonly value: Int32Array;
  /** The index of the insertion, or -1 for an initial value. */
  readonly insertion: Int32Array;
  /** The index of the removal, or -1. */
  readonly removal: Int32Array;
  /** The insertion took effect in a gap of [insertFrom, insertBy). */
  readonly insertFrom: Int32Array;
  readonly insertBy: Int32Array;
  /**
   * The removal took effect in a gap of [removeFrom, removeBy), where `removeFrom` is at least `insertFrom` and
   * `removeBy` at least `insertBy`. Without a removal they are `end + 1` and `end + 2`.
   */
  readonly removeFrom: Int32Array;
  readonly removeBy: Int32Array;
  /** Removals that found the container empty: their index, and the gaps [emptyFrom, emptyBy). */
  readonly empty: Int32Array;
  readonly emptyFrom: Int32Array;
  readonly emptyBy: Int32Array;
  /** Removals of unknown outcome, in invocation order: their index, and the first gap. */
  readonly unknown: Int32Array;
  readonly unknownFrom: Int32Array;
  /** The peeks that saw a value, in invocation order. */
  readonly peeks: readonly Peek[];
  /** By value: the last invocation of its insertion and its peeks. No removal can take it earlier. */
  readonly keptUntil: Int32Array;
  /** By value: the first completion of its peeks and its known removal, or `end + 2`. */
  readonly seenBy: Int32Array;
  /** The indices of the operations that found a size other than 0. See `sizes.ts`. */
  readonly sizeReads: readonly number[];
}

/** The operation at index `place` saw `value` in a gap of [from, by). */
export interface Peek {
  readonly place: number;
  readonly value: number;
  readonly from: number;
  readonly by: number;
}

export type Reading =
  | { readonly kind: 'contents'; readonly contents: Contents }
  | Exclude<MethodAnswer, { kind: 'valid' }>;

/** `initial` holds the container's initial elements, in an order in which they could have been inserted. */
export function readContents(part: Part, isInsertion: (f: string) => boolean, initial: readonly Json[]): Reading {
  const { count, columns, f, input, output, outcome } = part;
  const inserts = columns.names.map(isInsertion);
  const initialNumbers = numbersOf(part, initial);
  if (initialNumbers === null) return { kind: 'inapplicable', why: 'the initial contents hold a value twice' };
  /** By value number: the index of its insertion; `-2 - i` for the initial element `i`; -1 for none. */
  const insertionOf = sparseArray(columns.values.length, count);
  initialNumbers.forEach((number, i) => {
    if (number >= 0) insertionOf.set(number, -2 - i);
  });
  for (let i = 0; i < count; i++) {
    if (outcome[i] === outcomes.mismatch) return { kind: 'inapplicable', why: 'it has operations that failed' };
    if (inserts[f[i] as number] !== true) continue;
    const number = input[i] as number;
    if (number === ABSENT) return { kind: 'inapplicable', why: 'null was inserted' };
    if (insertionOf.get(number) !== -1) return { kind: 'inapplicable', why: 'a value was inserted twice' };
    insertionOf.set(number, i);
  }

  /** By index of an insertion: the index of the matching removal, or -1. */
  const removalOf = new Int32Array(count).fill(-1);
  const removalOfInitial = new Int32Array(initial.length).fill(-1);
  const empty: number[] = [];
  const unknown: number[] = [];
  const peeked: number[] = [];
  const sizeReads: number[] = [];
  const inspections = columns.names.map((name) => inspectionCalls.of(name));
  for (let i = 0; i < count; i++) {
    if (inserts[f[i] as number] === true) continue;
    const inspection = inspections[f[i] as number];
    if (outcome[i] === outcomes.info) {
      if (inspection === undefined) unknown.push(i);
      continue;
    }
    const number = output[i] as number;
    if (inspection !== undefined && inspection !== 'peek') {
      const result = columns.values[number];
      (result === 0 || result === true ? empty : sizeReads).push(i);
      continue;
    }
    if (number === ABSENT) {
      empty.push(i);
      continue;
    }
    const place = insertionOf.get(number);
    if (place === -1) return { kind: 'invalid', core: [i] };
    if (inspection === 'peek') {
      peeked.push(i);
      continue;
    }
    const known = place < 0 ? (removalOfInitial[-2 - place] as number) : (removalOf[place] as number);
    if (known >= 0) return { kind: 'invalid', core: inOrder([place, known, i]) };
    if (place < 0) removalOfInitial[-2 - place] = i;
    else removalOf[place] = i;
  }
  return assembled(part, { inserts, initialNumbers, removalOf, removalOfInitial, empty, unknown, peeked, sizeReads });
}

interface Found {
  readonly inserts: readonly boolean[];
  readonly initialNumbers: readonly number[];
  readonly removalOf: Int32Array;
  readonly removalOfInitial: Int32Array;
  readonly empty: readonly number[];
  readonly unknown: readonly number[];
  /** The indices of the peeks that saw a value. */
  readonly peeked: readonly number[];
  readonly sizeReads: readonly number[];
}

function assembled(part: Part, found: Found): Reading {
  const { count, f, input, output, outcome } = part;
  const { inserts, initialNumbers, removalOf, removalOfInitial, peeked, sizeReads } = found;
  const seen = new Set(peeked.map((place) => output[place]));
  const initially = initialNumbers.length;
  const { invoked, returned, end } = momentsOf(part, 2 * initially);
  let size = initially;
  const took = new Uint8Array(count);
  for (let i = 0; i < count; i++) {
    if (inserts[f[i] as number] !== true) continue;
    if (outcome[i] === outcomes.info && removalOf[i] === -1 && !seen.has(input[i])) continue;
    took[i] = 1;
    size++;
  }
  const column = (): Int32Array => new Int32Array(size);
  const [value, insertion, removal] = [column(), column(), column()];
  const [insertFrom, insertBy, removeFrom, removeBy] = [column(), column(), column(), column()];
  /** Values that were removed before they were inserted. */
  const early: number[] = [];
  const add = (v: number, number: number, place: number, from: number, by: number, removedAt: number): void => {
    const removedFrom = removedAt < 0 ? end + 1 : (invoked[removedAt] as number);
    const removedBy = removedAt < 0 ? end + 2 : (returned[removedAt] as number);
    if (removedBy < from) early.push(v);
    value[v] = number;
    insertion[v] = place;
    removal[v] = removedAt;
    insertFrom[v] = from;
    insertBy[v] = Math.min(by, removedBy);
    removeFrom[v] = Math.max(removedFrom, from);
    removeBy[v] = removedBy;
  };
  initialNumbers.forEach((number, i) => {
    add(i, number, -1, 2 * i, 2 * i + 1, removalOfInitial[i] as number);
  });
  for (let i = 0, v = initially; i < count; i++) {
    if (took[i] === 0) continue;
    add(v++, input[i] as number, i, invoked[i] as number, returned[i] as number, removalOf[i] as number);
  }
  const [conflict] = early;
  if (conflict !== undefined) {
    return { kind: 'invalid', core: inOrder([insertion[conflict] as number, removal[conflict] as number]) };
  }
  const empty = Int32Array.from(found.empty);
  const unknown = Int32Array.from(found.unknown);
  const contents: Contents = {
    size,
    end,
    value,
    insertion,
    removal,
    insertFrom,
    insertBy,
    removeFrom,
    removeBy,
    empty,
    emptyFrom: empty.map((place) => invoked[place] as number),
    emptyBy: empty.map((place) => returned[place] as number),
    unknown,
    unknownFrom: unknown.map((place) => invoked[place] as number),
    peeks: [],
    keptUntil: insertFrom,
    seenBy: removeBy,
    sizeReads,
  };
  return peeked.length === 0
    ? { kind: 'contents', contents }
    : addPeeks(contents, part, peeked, { invoked, returned, end });
}

/** Narrows the intervals of `contents` in place. */
function addPeeks(contents: Contents, { output }: Part, places: readonly number[], moments: Moments): Reading {
  const { insertFrom, insertBy, removeFrom, removeBy } = contents;
  const valueOf = new Map(Array.from(contents.value, (number, v) => [number, v]));
  const keptUntil = insertFrom.slice();
  const seenBy = removeBy.slice();
  const peeks: Peek[] = [];
  for (const place of places) {
    const v = valueOf.get(output[place] as number) as number;
    const from = Math.max(moments.invoked[place] as number, insertFrom[v] as number);
    const by = Math.min(moments.returned[place] as number, removeBy[v] as number);
    if (by < from) return { kind: 'invalid', core: contentsCore(contents, [v], [place]) };
    peeks.push({ place, value: v, from, by });
    insertBy[v] = Math.min(insertBy[v] as number, by);
    seenBy[v] = Math.min(seenBy[v] as number, by);
    removeFrom[v] = Math.max(removeFrom[v] as number, from);
    keptUntil[v] = Math.max(keptUntil[v] as number, from);
  }
  return { kind: 'contents', contents: { ...contents, peeks, keptUntil, seenBy } };
}

export function peeksByValue(peeks: readonly Peek[]): ReadonlyMap<number, readonly Peek[]> {
  const byValue = new Map<number, Peek[]>();
  for (const peek of peeks) addTo(byValue, peek.value, peek);
  return byValue;
}

/** Builds a core from all operations on `values`, plus `others`. */
export function contentsCore(
  { insertion, removal, peeks }: Contents,
  values: Iterable<number>,
  others: Iterable<number> = [],
) {
  const places = [...others];
  const chosen = new Set(values);
  for (const v of chosen) places.push(insertion[v] as number, removal[v] as number);
  for (const { place, value } of peeks) if (chosen.has(value)) places.push(place);
  return inOrder(places);
}

function inOrder(places: readonly number[]): readonly number[] {
  return [...new Set(places)].filter((place) => place >= 0).sort((a, b) => a - b);
}

/**
 * The value numbers of `elements` in the columns, with -1 for those that no operation mentions. Null if two elements
 * are equal.
 */
function numbersOf({ columns: { values } }: Part, elements: readonly Json[]): readonly number[] | null {
  if (elements.length === 0) return [];
  const texts = elements.map(canonical);
  if (new Set(texts).size < texts.length) return null;
  const numbers = new Map(values.map((value, number) => [canonical(value), number]));
  return texts.map((text) => numbers.get(text) ?? -1);
}

interface Sparse {
  get(index: number): number;
  set(index: number, value: number): void;
}

/** An array of `length` numbers, initially -1, of which about `expected` will be set. */
function sparseArray(length: number, expected: number): Sparse {
  if (length <= 8 * expected) {
    const values = new Int32Array(length).fill(-1);
    return {
      get: (index) => values[index] as number,
      set(index, value) {
        values[index] = value;
      },
    };
  }
  const values = new Map<number, number>();
  return { get: (index) => values.get(index) ?? -1, set: (index, value) => void values.set(index, value) };
}

// Moments number the invocations and completions of a part in history order, from 0. Gap `g` is the time just after
// moment `g`. An operation's linearization point lies between the gap of its invocation and the gap before its
// completion, both included.

interface Moments {
  /** By operation. */
  readonly invoked: Int32Array;
  /** By operation; `end` if it may take effect at any time after its invocation. */
  readonly returned: Int32Array;
  /** An exclusive upper bound of all moments. The last gap is `end - 1`. */
  readonly end: number;
}

/** History positions serve as moments directly if there are at most this many for each operation of the part. */
const sparseness = 8;

/** The first `reserved` moments are left free. */
export function momentsOf(part: Part, reserved: number): Moments {
  const { count, invoked, returned } = part;
  const first = count === 0 ? 0 : (invoked[0] as number);
  let last = count === 0 ? -1 : (invoked[count - 1] as number);
  for (let i = 0; i < count; i++) {
    const at = returned[i] as number;
    if (at !== NEVER && at > last) last = at;
  }
  if (last - first > sparseness * count) return ranked(part, reserved);
  const end = last - first + 1 + reserved;
  const moment = (position: number): number => position - first + reserved;
  return {
    invoked: invoked.map(moment),
    returned: returned.map((position) => (position === NEVER ? end : moment(position))),
    end,
  };
}

function ranked({ invoked, returned }: Part, reserved: number): Moments {
  const completions = returned.filter((position) => position !== NEVER).sort();
  let before = 0;
  const ranks = invoked.map((position, i) => {
    while (before < completions.length && (completions[before] as number) < position) before++;
    return reserved + i + before;
  });
  return {
    invoked: ranks,
    returned: returned.map((position) =>
      position === NEVER
        ? reserved + invoked.length + completions.length
        : reserved + countBelow(completions, position) + countBelow(invoked, position),
    ),
    end: reserved + invoked.length + completions.length,
  };
}

/** Sorts `values` by their `moment`. Those at or after `end` come last, in their given order. */
export function byMoment(values: Int32Array, moment: Int32Array, end: number): Int32Array {
  const at = new Int32Array(end).fill(-1);
  const result = new Int32Array(values.length);
  let late = values.length;
  for (let i = values.length - 1; i >= 0; i--) {
    const v = values[i] as number;
    const when = moment[v] as number;
    if (when < end) at[when] = v;
    else result[--late] = v;
  }
  let next = 0;
  for (let when = 0; next < late; when++) if ((at[when] as number) >= 0) result[next++] = at[when] as number;
  return result;
}

/** 0, 1, … `size - 1`. */
export function numbersBelow(size: number): Int32Array {
  const result = new Int32Array(size);
  for (let v = 0; v < size; v++) result[v] = v;
  return result;
}
