/**
 * The history of a run, paired as it grows. A call takes about 70 bytes and its stored values, and no object.
 *
 * A short history also keeps the objects that it was given, since campaigns check thousands of short runs. A long one
 * makes new objects on demand, so compare operations by `index`, never by identity.
 */

import { placeIn } from '../core/arrays.ts';
import { columnsBuilder, columnsOf, columnsWithLists, listColumnsFrom } from './columns-builder.ts';
import { ABSENT, NEVER, outcomes, completionType, type HistoryColumns, type RunColumns } from './columns.ts';
import { wider } from './list-reads.ts';
import { MISMATCH, createOperation, type History, type Json, type Operation } from './operation.ts';
import { pairs, type Pair } from './pairs.ts';
import { ValueStore } from './value-store.ts';
import { hasAppends } from './list-columns.ts';

/** The columns without the values. Positions are the indices of operations. */
export type CallColumns = Omit<HistoryColumns, 'input' | 'output' | 'values'> & { readonly run: RunColumns };

/** Both have `length`, `at`, `slice`, `find`, `findLast`, `some`, `filter` and iteration. */
export type AnyHistory = History | CompactHistory;

type Predicate = (operation: Operation) => boolean;

/** The histories that the results of `toArray` came from. */
const origins = new WeakMap<History, CompactHistory>();

export class CompactHistory {
  readonly #shortMax: number;
  readonly #builder = columnsBuilder();
  readonly #nemesis: Operation[] = [];
  readonly #nodes: string[] = [];
  readonly #nodeNumbers = new Map<string, number>();
  /** By index: the row, or the complement of the place in `#nemesis`. */
  #row = new Int32Array(256);
  #node = new Int32Array(256);
  /** By index: a handle of `#store`. Empty while the history is short. */
  #value = new Int32Array(0);
  readonly #store = new ValueStore();
  /** Null once the history is long. */
  #objects: Operation[] | null = [];
  #length = 0;
  /** The columns have the values of the operations before this index. */
  #interned = 0;
  #concurrentTies = false;
  /** These are valid until the next `add`. */
  #columns: (HistoryColumns & CallColumns) | undefined;
  #array: WeakRef<History> | undefined;
  #pairs: readonly Pair[] | undefined;

  /** A history with more than `shortMax` operations is long. */
  constructor(shortMax = 20_000) {
    this.#shortMax = shortMax;
  }

  /**
   * Adds the operation whose index is `length`. Throws a RangeError for a completion that completes nothing and for an
   * invocation by a process that is still busy.
   */
  add(operation: Operation): void {
    const { process, type, f, key, value, time, error, node } = operation;
    const builder = this.#builder;
    const index = this.#length;
    if (index === this.#row.length) {
      this.#row = wider(this.#row, 2 * index);
      this.#node = wider(this.#node, 2 * index);
    }
    if (process === 'nemesis') {
      builder.skip();
      this.#row[index] = ~(this.#nemesis.push(operation) - 1);
    } else if (type !== 'invoke') this.#row[index] = builder.complete(process, type, ABSENT, time, error);
    else this.#row[index] = builder.invoke(process, builder.name(f), builder.key(key), ABSENT, time);
    this.#node[index] = node === undefined ? -1 : placeIn(this.#nodeNumbers, this.#nodes, node, node);
    if (operation.concurrentTies === true) this.#concurrentTies = true;
    this.#length++;
    this.#columns = this.#array = this.#pairs = undefined;
    if (this.#objects === null) this.#storeValue(index, value);
    else if (this.#objects.push(operation) > this.#shortMax) {
      this.#objects.forEach((one, at) => this.#storeValue(at, one.value));
      this.#objects = null;
    }
  }

  #storeValue(index: number, value: Json): void {
    this.#value = wider(this.#value, this.#row.length);
    this.#value[index] = this.#store.add(value);
  }

  /** How many invocations and completions there are, including those of the nemesis. */
  get length(): number {
    return this.#length;
  }

  /** Whether objects are made on demand. */
  get isLong(): boolean {
    return this.#objects === null;
  }

  /** How many calls clients have made. Each has a row, in the order of the invocations. */
  get callCount(): number {
    return this.#builder.rows();
  }

  /** The operations of the nemesis, with their indices in the whole history. The list grows. */
  get nemesis(): readonly Operation[] {
    return this.#nemesis;
  }

  /** A negative index counts from the end. */
  at(index: number): Operation | undefined {
    const place = index < 0 ? index + this.#length : index;
    return place >= 0 && place < this.#length ? this.#operation(place) : undefined;
  }

  /** Negative indices count from the end. */
  slice(from = 0, to = this.#length): Operation[] {
    if (this.#objects !== null) return this.#objects.slice(from, to);
    const place = (index: number): number => (index < 0 ? Math.max(0, index + this.#length) : index);
    return [...this.events(place(from), place(to))];
  }

  /** Like `slice`, but one at a time. */
  *events(from = 0, to = Infinity): Generator<Operation, undefined> {
    for (let index = from; index < to && index < this.#length; index++) yield this.#operation(index);
  }

  [Symbol.iterator](): Iterator<Operation> {
    return this.#objects?.values() ?? this.events();
  }

  find(matches: Predicate): Operation | undefined {
    for (const operation of this) if (matches(operation)) return operation;
    return undefined;
  }

  findLast(matches: Predicate): Operation | undefined {
    for (let index = this.#length - 1; index >= 0; index--) {
      const operation = this.#operation(index);
      if (matches(operation)) return operation;
    }
    return undefined;
  }

  some(matches: Predicate): boolean {
    return this.find(matches) !== undefined;
  }

  filter(matches: Predicate): Operation[] {
    const found: Operation[] = [];
    for (const operation of this) if (matches(operation)) found.push(operation);
    return found;
  }

  /** The row of the call that has an invocation or completion at `index`; -1 if there is none. */
  rowAt(index: number): number {
    return index >= 0 && index < this.#length ? Math.max(-1, this.#row[index] as number) : -1;
  }

  /** The value of the operation at `index`, which must exist. */
  valueAt(index: number): Json {
    return this.#objects === null
      ? this.#store.get(this.#value[index] as number)
      : (this.#objects[index] as Operation).value;
  }

  /** `row` must exist. */
  call(row: number): Pair {
    const { invoked, completed } = this.#builder.growing();
    return {
      invocation: this.#operation(invoked[row] as number),
      completion: completed[row] === NEVER ? null : this.#operation(completed[row] as number),
    };
  }

  /** The calls that were invoked at the index `from` or later, one at a time. */
  *calls(from = 0): Generator<Pair, undefined> {
    let row = from === 0 ? 0 : this.callCount;
    while (row > 0 && this.#builder.invokedOf(row - 1) >= from) row--;
    for (; row < this.callCount; row++) yield this.call(row);
  }

  /** Takes constant time. The result is valid until the next `add`. */
  callColumns(): CallColumns {
    return this.#currentColumns();
  }

  /** With the values, which are interned first. The result is valid until the next `add`. */
  columns(): HistoryColumns & CallColumns {
    const columns = this.#currentColumns();
    const { invoked, input, output } = columns;
    for (let index = this.#interned; index < this.#length; index++) {
      const row = this.#row[index] as number;
      if (row >= 0) (invoked[row] === index ? input : output)[row] = this.#builder.value(this.valueAt(index));
    }
    this.#interned = this.#length;
    return columns;
  }

  #currentColumns(): HistoryColumns & CallColumns {
    return (this.#columns ??= {
      ...this.#builder.columns(),
      run: { nodes: this.#nodes, node: this.#node.subarray(0, this.#length), nemesis: this.#nemesis },
      ...(this.#concurrentTies && { concurrentTies: true }),
    });
  }

  /** All operations so far as objects, which take 300 bytes or more for each call. */
  toArray(): History {
    const array = this.#objects ?? this.#array?.deref() ?? this.slice();
    if (this.#objects === null) this.#array = new WeakRef(array);
    origins.set(array, this);
    return array;
  }

  /** `pairs(toArray())`. A short history keeps the result. */
  toPairs(): readonly Pair[] {
    return this.#objects === null ? pairs(this.toArray()) : (this.#pairs ??= pairs(this.#objects));
  }

  #operation(index: number): Operation {
    if (this.#objects !== null) return this.#objects[index] as Operation;
    const row = this.#row[index] as number;
    if (row < 0) return this.#nemesis[~row] as Operation;
    const { names, keys, errors } = this.#builder;
    const rows = this.#builder.growing();
    const isInvocation = rows.invoked[row] === index;
    const outcome = rows.outcome[row] as number;
    const keyNumber = rows.key[row] as number;
    const nodeNumber = this.#node[index] as number;
    const process = rows.process[row] as number;
    const type = isInvocation ? 'invoke' : completionType(outcome);
    const f = names[rows.f[row] as number] as string;
    const key = keyNumber < 0 ? undefined : keys[keyNumber];
    const value = this.valueAt(index);
    const time = (isInvocation ? rows.invokedAt : rows.completedAt)[row] as number;
    const error = isInvocation ? undefined : outcome === outcomes.mismatch ? MISMATCH : errors.get(row);
    const node = nodeNumber < 0 ? undefined : this.#nodes[nodeNumber];
    // The first objects from `createOperation` were all kept, so V8 puts its later ones straight into the old generation.
    // A pass over the history would pile up garbage there, unless the usual shapes have literals of their own.
    const operation: Operation =
      error !== undefined || node === undefined
        ? createOperation(index, process, type, f, key, value, time, error, node)
        : key === undefined
          ? { index, process, type, f, value, time, node }
          : { index, process, type, f, key, value, time, node };
    return this.#concurrentTies ? { ...operation, concurrentTies: true } : operation;
  }
}

/** Costs nothing for a compact history and for the result of its `toArray`. Throws like `add`. */
export function compactOf(history: AnyHistory): CompactHistory {
  if (history instanceof CompactHistory) return history;
  const origin = origins.get(history);
  if (origin?.length === history.length) return origin;
  // The objects exist anyway.
  const compact = new CompactHistory(Infinity);
  for (const operation of history) compact.add(operation);
  return compact;
}

export const arrayOf = (history: AnyHistory): History =>
  history instanceof CompactHistory ? history.toArray() : history;

/** For an invocation, that is its completion. */
export function nextOfProcess(history: AnyHistory, { index, process }: Operation): Operation | undefined {
  for (let at = index + 1; at < history.length; at++) if (history.at(at)?.process === process) return history.at(at);
  return undefined;
}

/** The calls for one pass. Those of a long history are made one at a time. */
export const callsOf = (history: AnyHistory): Iterable<Pair> =>
  history instanceof CompactHistory && history.isLong ? history.calls() : pairsOf(history);

/** All calls at once. */
export const pairsOf = (history: AnyHistory): readonly Pair[] =>
  history instanceof CompactHistory ? history.toPairs() : pairs(history);

/** Like `columnsOf`. The checkers of a run share the result. */
export const sharedColumns = (history: AnyHistory): HistoryColumns =>
  history instanceof CompactHistory ? history.columns() : columnsOf(history);

/** Like `columnsWithLists`, but shares what a compact history has already. */
export function sharedColumnsWithLists(history: AnyHistory): HistoryColumns {
  if (!(history instanceof CompactHistory)) return columnsWithLists(history);
  for (let index = 0; index < history.length; index++)
    if (hasAppends([history.valueAt(index)])) return listColumnsFrom(history);
  return history.columns();
}
