/** Builds the columns of a history, operation by operation, in the order in which they happened. */

import { placeIn } from '../core/arrays.ts';
import {
  ABSENT,
  NEVER,
  outcomeOf,
  outcomes,
  type FailedCas,
  type HistoryColumns,
  type WrittenOperation,
} from './columns.ts';
import { listBuilder } from './list-builder.ts';
import { hasAppends } from './list-columns.ts';
import { MISMATCH, type History, type Json, type Operation } from './operation.ts';
import { valueList, valueTable } from './value-table.ts';
import { hasConcurrentTies } from './ties.ts';

export interface ColumnsBuilder {
  /** Interns a name, a key or a value, and returns its number. */
  readonly name: (name: string) => number;
  readonly key: (key: string | undefined) => number;
  readonly value: (value: Json) => number;
  /** The number of a value that is a safe integer. */
  readonly integer: (value: number) => number;
  /** The number of the value that `text` spells; `parse` turns the text into the value. */
  readonly text: (text: string, parse: (text: string) => Json) => number;
  /** The interned names, keys and values, by number. */
  readonly names: readonly string[];
  readonly keys: readonly string[];
  readonly values: readonly Json[];
  /** Whether equal values always have the same number. */
  readonly internsValues: boolean;
  /** The row that `process` has open, or -1. */
  open(process: number): number;
  readonly errors: HistoryColumns['errors'];
  /** The columns with their spare room, which are replaced when they grow. Unlike `columns`, it allocates nothing. */
  growing(): Rows;
  /** The fields of a row. */
  fOf(row: number): number;
  keyOf(row: number): number;
  invokedOf(row: number): number;
  /** The next position of the history is an invocation by `process`, which must have no open row. Returns its row. */
  invoke(process: number, f: number, key: number, input: number, time: number): number;
  /** The next position completes the open row of `process`. Returns the row. Throws a RangeError if there is none. */
  complete(process: number, type: 'ok' | 'fail' | 'info', output: number, time: number, error?: string): number;
  /** The next position is not a client operation: it belongs to the nemesis. */
  skip(): void;
  /** What the row wrote expires after this many nanoseconds, unless a shorter time to live was already given. */
  lasts(row: number, ns: number): void;
  /** Sets `HistoryColumns.written`. */
  keepWritten(operations: ReadonlyMap<number, WrittenOperation>): void;
  /** Changes the outcome of a completed row to unknown. */
  forgetOutcome(row: number): void;
  /** Leaves the row out of the columns; its positions stay. */
  drop(row: number): void;
  /** Makes room for `rows` rows in all, so that columns need not grow. */
  reserve(rows: number): void;
  /** How many rows and positions there are so far. */
  rows(): number;
  positions(): number;
  /** The columns of everything added so far. */
  columns(): HistoryColumns;
}

/** Columns grow by half when they are full. */
const growth = 1.5;
const capacityAtFirst = 128;

export function columnsBuilder(failedCas?: FailedCas, internsValues = true): ColumnsBuilder {
  const names = interner();
  const keys = interner();
  const values = internsValues ? valueTable() : valueList();
  const errors = new Map<number, string>();
  const lasting = new Map<number, number>();
  const openRows = openTable();
  const dropped = new Set<number>();
  let written: HistoryColumns['written'];
  let count = 0;
  let positions = 0;
  let capacity = 0;
  let rows = emptyRows(0);
  const reserve = (wanted: number): void => {
    if (wanted <= capacity) return;
    capacity = wanted;
    const wider = emptyRows(capacity);
    for (const name of rowColumns) wider[name].set(rows[name]);
    rows = wider;
  };

  return {
    name: names.numberOf,
    key: (text) => (text === undefined ? -1 : keys.numberOf(text)),
    value: values.numberOf,
    integer: values.integer,
    text: values.text,
    names: names.all,
    keys: keys.all,
    values: values.all,
    internsValues,
    open: openRows.get,
    errors,
    growing: () => rows,
    fOf: (row) => rows.f[row] as number,
    keyOf: (row) => rows.key[row] as number,
    invokedOf: (row) => rows.invoked[row] as number,
    invoke(by, named, keyed, value, time) {
      const open = openRows.get(by);
      if (open >= 0) {
        throw new RangeError(
          `operation ${positions}: process ${by} is busy with operation ${rows.invoked[open] ?? open}`,
        );
      }
      if (count === capacity) reserve(Math.max(capacityAtFirst, Math.ceil(capacity * growth)));
      const row = count++;
      const { process, f, key, input, output, outcome, invoked, completed, invokedAt, completedAt } = rows;
      process[row] = by;
      f[row] = named;
      key[row] = keyed;
      input[row] = value;
      output[row] = ABSENT;
      outcome[row] = outcomes.info;
      invoked[row] = positions++;
      completed[row] = NEVER;
      invokedAt[row] = time;
      completedAt[row] = NaN;
      openRows.set(by, row);
      return row;
    },
    complete(by, type, value, time, error) {
      const row = openRows.get(by);
      if (row < 0) throw new RangeError(`operation ${positions} completes nothing`);
      openRows.set(by, -1);
      rows.output[row] = value;
      rows.outcome[row] = outcomeOf(type, error, failedCas);
      rows.completed[row] = positions++;
      rows.completedAt[row] = time;
      if (error !== undefined && !(type === 'fail' && error === MISMATCH)) errors.set(row, error);
      return row;
    },
    skip() {
      positions++;
    },
    lasts(row, ns) {
      lasting.set(row, Math.min(ns, lasting.get(row) ?? ns));
    },
    keepWritten: (operations) => void (written = operations),
    forgetOutcome(row) {
      rows.outcome[row] = outcomes.info;
    },
    drop: (row) => void dropped.add(row),
    reserve,
    rows: () => count,
    positions: () => positions,
    columns() {
      const all = rowsSoFar();
      return dropped.size === 0 ? all : without(all, dropped);
    },
  };

  function rowsSoFar(): HistoryColumns {
    const full = eachColumn(rows, (column) => column.subarray(0, count));
    const all = { count, positions, ...full, names: names.all, keys: keys.all, values: values.all, errors };
    return {
      ...all,
      ...(lasting.size > 0 && { lasting }),
      ...(written !== undefined && { written }),
      ...(failedCas === 'nothing' && { failedCas }),
    };
  }
}

const emptyRows = (capacity: number) => ({
  process: new Int32Array(capacity),
  f: new Uint16Array(capacity),
  key: new Int32Array(capacity),
  input: new Int32Array(capacity),
  output: new Int32Array(capacity),
  outcome: new Uint8Array(capacity),
  invoked: new Int32Array(capacity),
  completed: new Int32Array(capacity),
  invokedAt: new Float64Array(capacity),
  completedAt: new Float64Array(capacity),
});

/** The per-row columns. */
type Rows = Pick<HistoryColumns, keyof ReturnType<typeof emptyRows>>;
const rowColumns = Object.keys(emptyRows(0)) as readonly (keyof Rows)[];

/** Each column, changed by `change`. */
const eachColumn = (rows: Rows, change: (column: Int32Array) => Int32Array): Rows =>
  Object.fromEntries(rowColumns.map((name) => [name, change(rows[name] as Int32Array)])) as unknown as Rows;

/**
 * The columns of a history in memory, without the nemesis. Throws a RangeError for a completion that completes nothing
 * and for an invocation by a process that is still busy.
 */
export function columnsOf(history: History, failedCas?: FailedCas): HistoryColumns {
  const builder = columnsBuilder(failedCas);
  for (const { process, type, f, key, value, time, error } of history) {
    if (process === 'nemesis') builder.skip();
    else if (type === 'invoke') {
      builder.invoke(process, builder.name(f), builder.key(key), builder.value(value), time);
    } else builder.complete(process, type, builder.value(value), time, error);
  }
  return withTiesOf(history, builder.columns());
}

const withTiesOf = (history: Iterable<Operation>, columns: HistoryColumns): HistoryColumns =>
  hasConcurrentTies(history) ? { ...columns, concurrentTies: true } : columns;

/** Like `columnsOf`, but stores list-append transactions, if there are any, in their own columns. */
export function columnsWithLists(history: History): HistoryColumns {
  return hasAppends(history.map(({ value }) => value)) ? listColumnsFrom(history) : columnsOf(history);
}

/** The columns of a history that is known to have list-append transactions. */
export function listColumnsFrom(history: Iterable<Operation>): HistoryColumns {
  const lists = listBuilder();
  const builder = columnsBuilder();
  for (const { process, type, f, key, value, time, error } of history) {
    if (process === 'nemesis') {
      builder.skip();
      continue;
    }
    const isTaken = lists.take(value, type === 'ok');
    const number = isTaken ? ABSENT : builder.value(value);
    const row =
      type === 'invoke'
        ? builder.invoke(process, builder.name(f), builder.key(key), number, time)
        : builder.complete(process, type, number, time, error);
    if (type !== 'invoke' && type !== 'ok') lists.leave();
    else if (isTaken) lists.assign(row);
    else lists.refuse(row);
  }
  const columns = withTiesOf(history, builder.columns());
  return { ...columns, lists: lists.columns(columns.count) };
}

/** The columns without the rows in `dropped`. */
function without(columns: HistoryColumns, dropped: ReadonlySet<number>): HistoryColumns {
  const kept = (_: unknown, row: number): boolean => !dropped.has(row);
  const rows = new Map<number, number>();
  for (let row = 0, next = 0; row < columns.count; row++) if (!dropped.has(row)) rows.set(row, next++);
  const { errors, lasting, written } = columns;
  return {
    ...columns,
    count: columns.count - dropped.size,
    ...eachColumn(columns, (column) => column.filter(kept)),
    errors: movedRows(errors, rows),
    ...(lasting === undefined ? {} : { lasting: movedRows(lasting, rows) }),
    ...(written === undefined ? {} : { written: movedRows(written, rows) }),
  };
}

/** Re-keys `facts` by the new row numbers in `rows`, and drops those of removed rows. */
export function movedRows<Fact>(
  facts: ReadonlyMap<number, Fact>,
  rows: ReadonlyMap<number, number>,
): ReadonlyMap<number, Fact> {
  const moved = new Map<number, Fact>();
  for (const [row, fact] of facts) {
    const now = rows.get(row);
    if (now !== undefined) moved.set(now, fact);
  }
  return moved;
}

/** The open row of each process, or -1. Small process numbers are kept in an array, large ones in a map. */
function openTable(): { get(process: number): number; set(process: number, row: number): void } {
  let small = new Int32Array(64).fill(-1);
  const large = new Map<number, number>();
  return {
    get(process) {
      if (process < small.length) return small[process] as number;
      return process < smallMax ? -1 : (large.get(process) ?? -1);
    },
    set(process, row) {
      if (process >= smallMax) {
        if (row < 0) large.delete(process);
        else large.set(process, row);
        return;
      }
      if (process >= small.length) {
        const wider = new Int32Array(2 ** Math.ceil(Math.log2(process + 1))).fill(-1);
        wider.set(small);
        small = wider;
      }
      small[process] = row;
    },
  };
}

const smallMax = 2 ** 22;

function interner() {
  const all: string[] = [];
  const numbers = new Map<string, number>();
  return { all, numberOf: (text: string): number => placeIn(numbers, all, text, text) };
}
