/**
 * Builds sub-histories: some operations of a history, or some reads and writes of its transactions, as a history of
 * their own that can be written to a file and checked again.
 */

import { addTo } from '../../src/core/arrays.ts';
import { NEVER, outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import { historyOf } from '../../src/history/history-of.ts';
import { canonical, isList } from '../../src/core/json.ts';
import type { History, Json, Operation } from '../../src/history/operation.ts';
import { accessCalls } from '../dependencies/accesses.ts';
import { withoutOrphans } from './minimise.ts';
import { keyText, microOperations, type MicroOperation, isTransaction } from '../models/micro-operations.ts';

/** Some operations of a history that show a violation by themselves. */
export interface SubHistory {
  readonly operations: History;
  /** `positions[i]` is where `operations[i]` was in the whole history. */
  readonly positions: readonly number[];
  /**
   * Whether every operation is needed: removing any one of them, along with those that depend on it, makes the
   * violation disappear.
   */
  readonly minimal: boolean;
}

/** A few operations that violate the model by themselves. */
export interface SmallestHistory extends SubHistory {
  /** How many reads and writes of its transactions are left out, since they are not needed. */
  readonly leftOut: number;
  /** Whether lists have only those elements that these operations appended. */
  readonly isShortened?: boolean;
  /** Whether the history has real timestamps. Otherwise its times only give an order. */
  readonly hasTimes: boolean;
}

/** Keeps only the fields of a shrunk history that belong in an explanation. */
export function smallestHistoryOf(
  found: Omit<SmallestHistory, 'hasTimes'> | null,
  hasTimes: boolean,
): SmallestHistory | null {
  if (found === null) return null;
  const { operations, positions, minimal, leftOut, isShortened } = found;
  return { operations, positions, minimal, leftOut, ...(isShortened === undefined ? {} : { isShortened }), hasTimes };
}

/**
 * The operations of `rows`, in increasing order, with their positions in the whole history. Completions at position
 * `end` or later are left out.
 */
export function subHistory(
  columns: HistoryColumns,
  rows: readonly number[],
  end = NEVER,
): Pick<SubHistory, 'operations' | 'positions'> {
  const positions = rows
    .flatMap((row) => [columns.invoked[row] as number, columns.completed[row] as number])
    .filter((position) => position !== NEVER)
    .sort((a, b) => a - b);
  const count = positions.findLastIndex((position) => position < end) + 1;
  return { operations: historyOf(columns, rows).slice(0, count), positions: positions.slice(0, count) };
}

/** The unit of shrinking: one operation, or the read or write with index `place` in a transaction. */
export interface Piece {
  readonly row: number;
  readonly place: number;
}

export interface Pieces {
  /** In the order of rows. */
  readonly all: readonly Piece[];
  /** Drops the reads whose write was removed and, transitively, the reads of their operations' writes. */
  supported(pieces: readonly Piece[]): readonly Piece[];
}

/** The pieces of some rows. A read stays only as long as a write of the value that it returned does. */
export function piecesOf(columns: HistoryColumns, rows: readonly number[]): Pieces {
  const isTransactional = columns.names.some(isTransaction);
  const all = rows.flatMap((row): readonly Piece[] =>
    isTransactional && isTransaction(nameOf(columns, row))
      ? (listOf(columns, row) ?? []).map((_, place) => ({ row, place }))
      : [{ row, place: 0 }],
  );
  const { needs, number } = needsOf(columns, all);
  return {
    all,
    supported(pieces) {
      const kept = withoutOrphans(
        pieces.map((piece) => number.get(piece) ?? -1),
        (piece) => needs[piece] ?? [],
      );
      return pieces.filter((piece) => kept.has(number.get(piece) ?? -1));
    },
  };
}

/** By piece, for each of its reads: the numbers of the pieces that wrote what it returned, if any did. */
function needsOf(
  columns: HistoryColumns,
  all: readonly Piece[],
): { readonly needs: readonly (readonly (readonly number[])[])[]; readonly number: ReadonlyMap<Piece, number> } {
  const accesses = all.map((piece) => accessesOfPiece(columns, piece));
  const writers = new Map<string, number[]>();
  const nameOfValue = (key: Json, value: Json): string => `${keyText(key)} ${canonical(value)}`;
  accesses.forEach((list, piece) => {
    for (const [f, key, value] of list) {
      if (f === 'r') continue;
      const name = nameOfValue(key, value);
      addTo(writers, name, piece);
    }
  });
  const needs = accesses.map((list, piece) =>
    list.flatMap(([f, key, value]) => {
      const found = f === 'r' ? (writers.get(nameOfValue(key, value)) ?? []) : [];
      return found.length === 0 || found.includes(piece) ? [] : [found];
    }),
  );
  return { needs, number: new Map(all.map((piece, i) => [piece, i])) };
}

/** What an operation read and wrote, or would have written. */
export function accessesOfRow(columns: HistoryColumns, row: number): readonly MicroOperation[] {
  const count = isTransaction(nameOf(columns, row)) ? (listOf(columns, row)?.length ?? 0) : 1;
  return Array.from({ length: count }, (_, place) => accessesOfPiece(columns, { row, place })).flat();
}

/** What a piece read and wrote, or would have written. */
export function accessesOfPiece(columns: HistoryColumns, { row, place }: Piece): readonly MicroOperation[] {
  const { outcome, key, keys, input, output, values } = columns;
  const isOk = outcome[row] === outcomes.ok;
  const name = nameOf(columns, row);
  if (isTransaction(name)) {
    const micro = listOf(columns, row)?.[place];
    return micro === undefined || (micro[0] === 'r' && !isOk) ? [] : [micro];
  }
  const itsKey = keys[key[row] as number] ?? '';
  const argument = values[input[row] as number] ?? null;
  switch (accessCalls.of(name)) {
    case 'read':
      return isOk ? [['r', itsKey, values[output[row] as number] ?? null]] : [];
    case 'write':
      return [['w', itsKey, argument]];
    case 'delete':
      return [['w', itsKey, null]];
    default: {
      // A cas that found another value has no accesses.
      if (!isList(argument) || outcome[row] === outcomes.mismatch) return [];
      return [
        ['r', itsKey, argument[0] ?? null],
        ['w', itsKey, argument[1] ?? null],
      ];
    }
  }
}

const nameOf = ({ names, f }: HistoryColumns, row: number): string => names[f[row] as number] as string;

/** The micro-operations of a transaction: those of its completion if it is `ok`, otherwise those of its invocation. */
function listOf({ outcome, input, output, values }: HistoryColumns, row: number): readonly MicroOperation[] | null {
  return microOperations(values[(outcome[row] === outcomes.ok ? output[row] : input[row]) as number]);
}

/** Builds a history from the pieces. Transactions keep only the reads and writes among them. */
export function historyOfPieces(
  columns: HistoryColumns,
  rows: readonly number[],
  pieces: readonly Piece[],
): Pick<SubHistory, 'operations' | 'positions'> {
  const { operations, positions } = subHistory(columns, rows);
  if (!columns.names.some(isTransaction)) return { operations, positions };
  const places = Map.groupBy(pieces, ({ row }) => row);
  const rowAt = new Map<number, number>();
  for (const row of rows) rowAt.set(columns.invoked[row] as number, row).set(columns.completed[row] as number, row);
  const reduced = operations.map((operation, i): Operation => {
    const list = isTransaction(operation.f) ? microOperations(operation.value) : null;
    const kept = places.get(rowAt.get(positions[i] as number) ?? -1);
    if (list === null || kept === undefined || kept.length === list.length) return operation;
    return { ...operation, value: kept.map(({ place }) => list[place] as MicroOperation) };
  });
  return { operations: reduced, positions };
}
