/** Builds the columns of list-append transactions, from bytes or from parsed values. */

import { canonical } from '../core/json.ts';
import { APPEND, outcomes, UNKNOWN, NONE, type HistoryColumns, type ListColumns } from './columns.ts';
import { isListTransaction } from './list-columns.ts';
import { grow, ListReads, newMicros, wider, type Versions } from './list-reads.ts';
import { digitsMax, scanTransaction } from './list-scan.ts';
import type { Json } from './operation.ts';

export interface ListBuilder {
  /**
   * Parses the JSON or EDN value at `bytes[at]`, and returns where it ends, at most `end`. Returns -1, and stages
   * nothing, if it is not a list-append transaction or is formatted unusually. Read results count only if `isOk`.
   */
  scan(bytes: Buffer, at: number, end: number, isOk: boolean): number;
  /** Like `scan`, for a value that is already parsed. */
  take(value: Json, isOk: boolean): boolean;
  /**
   * Assigns the staged micro-operations to `row`. They come from its completion, or from its invocation if it has none.
   * A completion with other steps than its invocation is refused.
   */
  assign(row: number): void;
  /** Discards the staged micro-operations. */
  leave(): void;
  /** Records that `row` is not a list-append transaction. */
  refuse(row: number): void;
  /** Makes room for `times` as much as there was so far. */
  reserve(times: number): void;
  /** The columns for this many rows. */
  columns(rows: number): ListColumns;
}

/** Whether the staged micro-operations are those from `at` on, but for the results of reads. */
function areSameSteps(invoked: ListReads['micros'], at: number, { count, micros: done }: ListReads): boolean {
  for (let i = 0; i < count; i++) {
    const isAppend = done.length[i] === APPEND;
    if (invoked.key[at + i] !== done.key[i] || (invoked.length[at + i] === APPEND) !== isAppend) return false;
    if (isAppend && invoked.element[at + i] !== done.element[i]) return false;
  }
  return true;
}

export function listBuilder(): ListBuilder {
  const reads = new ListReads();
  const texts: Json[] = [];
  const textNumbers = new Map<string, number>();
  /** All assigned micro-operations. Those of row r run from `start[r]` to `start[r + 1]`, exclusive. */
  const micros = newMicros(1024);
  let start = new Int32Array(1024);
  let rows = 0;
  const others: (readonly [row: number, i: number, versions: Versions])[] = [];
  let strange = -1;

  const elementOf = (value: Json): number => {
    if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < 10 ** digitsMax) return value;
    const text = canonical(value);
    let number = textNumbers.get(text);
    if (number === undefined) textNumbers.set(text, (number = -1 - texts.push(value)));
    return number;
  };

  const refuse = (row: number): void => {
    if (strange < 0 || row < strange) strange = row;
  };

  return {
    refuse,
    leave: () => reads.begin(),
    scan(bytes, at, end, isOk) {
      reads.begin();
      const next = scanTransaction(reads, bytes, at, end, isOk);
      if (next < 0) reads.begin();
      return next;
    },
    take(value, isOk) {
      reads.begin();
      if (!isListTransaction(value)) return false;
      for (const [f, name, held] of value) {
        const key = reads.keyOf(name);
        if (f === 'append') reads.push(key, elementOf(held), APPEND);
        else if (!isOk) reads.push(key, NONE, UNKNOWN);
        else {
          reads.beginList();
          for (const element of held ?? []) reads.pushElement(elementOf(element), 0);
          reads.read(key, 0, null, 0);
        }
      }
      return true;
    },
    assign(row) {
      const { count, micros: taken } = reads;
      if (row + 1 >= start.length) start = wider(start, 2 * row);
      while (rows <= row) start[++rows] = start[rows - 1] as number;
      const at = start[row] as number;
      const more = count - (start[row + 1] as number) + at;
      const isInvoked = more < count;
      if (isInvoked && (more !== 0 || !areSameSteps(micros, at, reads))) refuse(row);
      const size = (start[rows] as number) + more;
      if (size > micros.key.length) grow(micros, 2 * size);
      // A completion usually has as many micro-operations as its invocation, and overwrites them. Otherwise later rows
      // move.
      if (more !== 0) {
        const from = start[row + 1] as number;
        const end = start[rows] as number;
        if (from < end) for (const column of Object.values(micros)) column.copyWithin(at + count, from, end);
        for (let later = row + 1; later <= rows; later++) start[later] = (start[later] as number) + more;
      }
      for (let i = 0; i < count; i++) {
        micros.key[at + i] = taken.key[i] as number;
        micros.element[at + i] = taken.element[i] as number;
        micros.length[at + i] = taken.length[i] as number;
      }
      for (const [i, versions] of reads.strays) others.push([row, i, versions]);
      reads.begin();
    },

    reserve(times) {
      grow(micros, Math.ceil(1.05 * (start[rows] as number) * times));
      start = wider(start, Math.ceil(1.05 * rows * times));
    },
    columns(all) {
      start = wider(start, all + 1);
      while (rows < all) start[++rows] = start[rows - 1] as number;
      const size = start[all] as number;
      return {
        start: start.subarray(0, all + 1),
        key: micros.key.subarray(0, size),
        element: micros.element.subarray(0, size),
        length: micros.length.subarray(0, size),
        keys: reads.keys,
        versions: reads.versions,
        others: new Map(others.map(([row, i, versions]) => [(start[row] as number) + i, versions])),
        texts,
        strange,
      };
    },
  };
}

/** Builds the list columns of a history whose values are already parsed. */
export function listColumnsOf({ count, input, output, outcome, values }: HistoryColumns): ListColumns {
  const builder = listBuilder();
  for (let row = 0; row < count; row++) {
    const isOk = outcome[row] === outcomes.ok;
    if (isOk && builder.take(values[input[row] as number] ?? null, false)) builder.assign(row);
    if (builder.take(values[(isOk ? output : input)[row] as number] ?? null, isOk)) builder.assign(row);
    else builder.refuse(row);
  }
  return builder.columns(count);
}
