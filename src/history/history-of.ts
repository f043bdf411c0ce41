/** Converts a columnar history back into a list of operations. */

import { firstWhere } from '../core/arrays.ts';
import { ABSENT, NEVER, outcomes, completionType, type HistoryColumns } from './columns.ts';
import { listTransaction } from './list-columns.ts';
import { MISMATCH, createOperation, type History, type Operation } from './operation.ts';

/**
 * The operations of `rows` (ascending; by default all) as a separate history, with indices from 0 and without the
 * nemesis. An operation without a time gets the previous one's. In a history without any times, operations are a
 * nanosecond apart. If no positions or times were missing, `columnsOf(historyOf(columns))` equals `columns`, up to the
 * numbering of names, keys and values.
 */
export function historyOf(columns: HistoryColumns, rows?: ArrayLike<number>): History {
  const chosen = rows ?? Int32Array.from({ length: columns.count }, (_, row) => row);
  /** Each position with its row. The position tells an invocation from a completion. */
  const places: { readonly position: number; readonly row: number }[] = [];
  for (const row of Array.from(chosen)) {
    places.push({ position: columns.invoked[row] as number, row });
    const completed = columns.completed[row] as number;
    if (completed !== NEVER) places.push({ position: completed, row });
  }
  places.sort((a, b) => a.position - b.position);
  const hasTimes = places.some(({ position, row }) => !Number.isNaN(timeOf(columns, row, position)));
  let latest = 0;
  return places.map(({ position, row }, index) => {
    const time = timeOf(columns, row, position);
    if (!Number.isNaN(time)) latest = time;
    return operationOf(columns, row, position, index, hasTimes ? latest : index);
  });
}

/**
 * Like `historyOf`, but with nodes and nemesis operations, for columns that were read with `run`. `clientOf` maps an
 * index in `history` to the index in `historyOf(columns)`.
 */
export function wholeHistoryOf(columns: HistoryColumns): {
  readonly history: History;
  readonly clientOf: (index: number) => number;
} {
  const { invoked, completed, invokedAt, completedAt, run } = columns;
  let end = 0;
  for (let row = 0; row < columns.count; row++)
    end = Math.max(end, 1 + ((completed[row] === NEVER ? invoked[row] : completed[row]) as number));
  const rowAt = new Int32Array(end).fill(-1);
  for (let row = 0; row < columns.count; row++) {
    rowAt[invoked[row] as number] = row;
    if (completed[row] !== NEVER) rowAt[completed[row] as number] = row;
  }
  const hasTimes = [invokedAt, completedAt].some((times) => times.some((time) => !Number.isNaN(time)));
  const history: Operation[] = [];
  let [position, clients, latest] = [0, 0, 0];
  const take = (until: number): void => {
    for (; position < end && position < until; position++) {
      const row = rowAt[position] as number;
      if (row < 0) continue;
      const time = timeOf(columns, row, position);
      if (!Number.isNaN(time)) latest = time;
      const node = run?.node[position] ?? -1;
      history.push(
        operationOf(
          columns,
          row,
          position,
          history.length,
          hasTimes ? latest : clients++,
          node < 0 ? undefined : run?.nodes[node],
        ),
      );
    }
  };
  const ofNemesis = (run?.nemesis ?? []).map((operation) => {
    take(operation.index);
    const time = Number.isNaN(operation.time) ? (history.at(-1)?.time ?? 0) : operation.time;
    return history.push({ ...operation, index: history.length, time }) - 1;
  });
  take(Infinity);
  return {
    history,
    clientOf: (index) => index - firstWhere(0, ofNemesis.length, (i) => (ofNemesis[i] as number) >= index),
  };
}

/** `historyOf(columns)` with the nodes, if they were read. */
export const historyWithNodes = ({ run, ...columns }: HistoryColumns): History =>
  wholeHistoryOf({ ...columns, ...(run && { run: { ...run, nemesis: [] } }) }).history;

/** The positions of the operations of `historyOf(columns)`, in their order. */
export function positionsOf({ invoked, completed }: HistoryColumns): Int32Array {
  // Positions are distinct and dense, so marking them is faster than sorting them.
  let last = -1;
  for (let row = 0; row < invoked.length; row++)
    last = Math.max(last, (completed[row] === NEVER ? invoked[row] : completed[row]) as number);
  const isUsed = new Uint8Array(last + 1);
  for (let row = 0; row < invoked.length; row++) {
    isUsed[invoked[row] as number] = 1;
    if (completed[row] !== NEVER) isUsed[completed[row] as number] = 1;
  }
  const positions = new Int32Array(2 * invoked.length);
  let count = 0;
  for (let position = 0; position <= last; position++) if (isUsed[position] === 1) positions[count++] = position;
  return positions.subarray(0, count);
}

/** The line in the file of an operation of `historyOf(columns)`, by its index. */
export function linesOf<Line>({
  columns,
  lineOf,
}: {
  readonly columns: HistoryColumns;
  readonly lineOf: (position: number) => Line;
}): (index: number) => Line {
  let positions: Int32Array | undefined;
  return (index) => lineOf((positions ??= positionsOf(columns))[index] ?? index);
}

const timeOf = ({ invoked, invokedAt, completedAt }: HistoryColumns, row: number, position: number): number =>
  (invoked[row] === position ? invokedAt[row] : completedAt[row]) as number;

function operationOf(
  columns: HistoryColumns,
  row: number,
  position: number,
  index: number,
  time: number,
  node?: string,
): Operation {
  const isInvocation = columns.invoked[row] === position;
  const keyNumber = columns.key[row] as number;
  const valueNumber = (isInvocation ? columns.input[row] : columns.output[row]) as number;
  const outcome = columns.outcome[row] as number;
  const error = isInvocation ? undefined : outcome === outcomes.mismatch ? MISMATCH : columns.errors.get(row);
  const process = columns.process[row] as number;
  const type = isInvocation ? 'invoke' : completionType(outcome);
  const f = columns.names[columns.f[row] as number] as string;
  const key = keyNumber < 0 ? undefined : columns.keys[keyNumber];
  const value =
    columns.lists === undefined || valueNumber !== ABSENT
      ? (columns.values[valueNumber] as Operation['value'])
      : listTransaction(columns.lists, row, !isInvocation && outcome === outcomes.ok);
  const operation = createOperation(index, process, type, f, key, value, time, error, node);
  return columns.concurrentTies === true ? { ...operation, concurrentTies: true } : operation;
}
