/**
 * A part is a set of operations that must be linearized together, usually those of one key, stored in columns. It omits
 * irrelevant operations: those that did not happen, and observers of unknown outcome.
 */

import { ABSENT, clientAt, NEVER, outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import { notUnderstood } from '../../src/history/readers/unread.ts';
import {
  isBundled,
  byKey,
  NOBODY,
  operationReader,
  originOf,
  outcomeNames,
  withoutResult,
  type CompleteModel,
  type Model,
  type ModelOperation,
  type TimedOperation,
} from '../models/model.ts';
import { ignoredArgument, misfitOf } from '../models/conversions.ts';
import { echoWarning } from '../models/results.ts';
import { ignoreAdvice, isMinorDoubt } from '../models/vocabulary.ts';
import type { Verdict } from '../verdict.ts';
import type { TimeoutBounds } from './verdict.ts';
import { knownOrder, predecessorsAmong } from './ties.ts';

/** All arrays have `count` elements, in the order of the invocations. */
export interface Part {
  /** Null for operations without a key. */
  readonly key: string | null;
  readonly count: number;
  /** The row of each operation in `columns`. */
  readonly row: Int32Array;
  /** Number in `columns.names`. */
  readonly f: Uint16Array;
  /** Numbers in `columns.values`: of the invocation, and of the completion if the outcome is `ok`, else `ABSENT`. */
  readonly input: Int32Array;
  readonly output: Int32Array;
  /** `outcomes.ok`, `outcomes.mismatch` or `outcomes.info`. */
  readonly outcome: Uint8Array;
  /**
   * Position of the invocation in the history. Increasing. With `concurrentTies`, the part's positions are permuted
   * within each tick, and results have to go through `historyPositions`.
   */
  readonly invoked: Int32Array;
  /** Position of the completion; `NEVER` for an operation of unknown outcome. */
  readonly returned: Int32Array;
  /**
   * The order of each client's calls where equal times hide it from the positions: the place of an earlier operation
   * that has returned and has to come first although the two overlap, or -1. Absent: the positions say everything.
   */
  readonly predecessor?: Int32Array;
  /** If set, only the orders within these bounds count as linearizations. */
  readonly bounds?: PartBounds;
  readonly columns: HistoryColumns;
}

/** Bounds on the timed-out calls, as they apply to one part. Its prefixes and subsets keep them. */
export interface PartBounds extends TimeoutBounds {
  /**
   * By the row of each timed-out call: its expiry, or `NEVER`. If the call takes effect, it comes before all operations
   * that are invoked after that position.
   */
  readonly expiries: ReadonlyMap<number, number>;
}

/** Parts by index. An array qualifies; `partsIn` instead builds each part on demand. */
export interface Parts extends Iterable<Part> {
  readonly length: number;
  at(index: number): Part | undefined;
}

/**
 * A compact form of parts that can be sent to another thread. The arrays of a `Part` cost over a kilobyte even for one
 * operation, and a history may have a million keys.
 */
export interface PartTable {
  readonly keys: readonly (string | null)[];
  /** The rows of part p are at the indices [`starts[p]`, `starts[p + 1]`) of `rows`. */
  readonly starts: Int32Array;
  readonly rows: Int32Array;
}

export function partsIn(columns: HistoryColumns, { keys, starts, rows }: PartTable): Parts {
  const partAt = (index: number): Part =>
    partOfRows(columns, keys[index] ?? null, rows.subarray(starts[index], starts[index + 1]));
  return {
    length: keys.length,
    at: (index) => (index >= 0 && index < keys.length ? partAt(index) : undefined),
    *[Symbol.iterator]() {
      for (const index of keys.keys()) yield partAt(index);
    },
  };
}

export type Split =
  | {
      readonly kind: 'parts';
      readonly parts: Parts;
      readonly table: PartTable;
      /** Client operations of the history that the model knows, those that are in no part included. */
      readonly operations: number;
      /** The first result that the model left aside. */
      readonly warning?: string;
    }
  /** An operation that the model does not know, or other data that Clew does not understand. */
  | {
      readonly kind: 'objection';
      readonly objection: string;
      readonly details?: Pick<Verdict, 'objectedAt' | 'advice'>;
    };

const noTimes = ({ names }: HistoryColumns): string =>
  'the history has no invocation and completion times, which linearizability needs: record them, or check a weaker ' +
  `model with --consistency ${names.includes('txn') ? 'serializable' : 'sequential'}`;

const objectAsPart =
  "the model's partition returned an object or a list: it gets one operation, and returns the name of its part as a string";

/** Splits a history by the model's partition. Parts come in the order of their first operations. */
export function splitIntoParts<State>(model: CompleteModel<State>, columns: HistoryColumns): Split {
  const { count, outcome } = columns;
  const open = notUnderstood(columns.unread);
  if (open !== null) return { kind: 'objection', objection: open };
  if (columns.isUntimed === true) return { kind: 'objection', objection: noTimes(columns) };
  /** The part of each row, or -1. */
  const partOf = new Int32Array(count).fill(-1);
  const sizes: number[] = [];
  const keys: (string | null)[] = [];
  const numbers = new Map<string | number | null, number>();
  const isByKey = model.partition === byKey;
  const view = operationReader(columns);
  const mayMeanMore = doubtful(model, columns);
  let operations = 0;
  let warning: string | undefined;
  for (let row = 0; row < count; row++) {
    if (outcome[row] === outcomes.fail) continue;
    const operation = view(row);
    const objection = model.objection(operation);
    if (objection !== null) return objectionTo(model, columns, row, objection);
    const doubt = mayMeanMore(row, operation) ? model.doubt(operation) : null;
    if (doubt !== null) {
      if (!isMinorDoubt(columns, operation)) return objectionTo(model, columns, row, doubt);
      warning ??= `operation ${columns.invoked[row] as number} was taken as a success, although ${doubt}`;
    }
    if (columns.process[row] !== NOBODY) operations++;
    if (!model.matters(operation) || (outcome[row] === outcomes.info && model.observes(operation))) continue;
    const key = isByKey ? operation.key : (model.partition?.(operation) ?? null);
    let part = numbers.get(key);
    if (part === undefined) {
      // Each new object would be a part of its own, and nearly every history would pass.
      if (Object(key) === key) return { kind: 'objection', objection: objectAsPart };
      part = keys.push(key) - 1;
      sizes.push(0);
      numbers.set(key, part);
    }
    partOf[row] = part;
    sizes[part] = (sizes[part] as number) + 1;
  }
  const misfit = objectionToWhole(model, columns);
  if (misfit !== null) return misfit;
  warning ??= echoWarning(model, columns) ?? ignoredArgument(model, columns);
  const table = tableOf(partOf, keys, sizes);
  return {
    kind: 'parts',
    parts: partsIn(columns, table),
    table,
    operations,
    ...(warning !== undefined && { warning }),
  };
}

/** The objection that no operation shows by itself, such as that every read has the wrong type. */
export function objectionToWhole(
  model: Model<unknown>,
  columns: HistoryColumns,
): Extract<Split, { kind: 'objection' }> | null {
  const misfit = misfitOf(model, columns);
  return misfit && { ...objectionTo(model, columns, misfit.row, misfit.why), details: { objectedAt: misfit.position } };
}

/** Points at the completion if the model has no objection to the invocation alone. */
export function objectionTo(
  model: Model<unknown>,
  columns: HistoryColumns,
  row: number,
  why: string,
): Extract<Split, { kind: 'objection' }> {
  const operation = operationReader(columns)(row);
  const accepts = (one: ModelOperation): boolean => (model.objection?.(one) ?? null) === null;
  const isResult = operation.outcome === 'ok' && (!isBundled(model) || accepts(withoutResult(operation)));
  const canIgnore = accepts(operation) && model.observes?.(operation) !== true;
  const objectedAt = (isResult ? columns.completed : columns.invoked)[row] as number;
  return {
    kind: 'objection',
    objection: `operation ${columns.invoked[row] as number} can't be checked: ${why}`,
    details: { objectedAt, ...(canIgnore && { advice: ignoreAdvice }) },
  };
}

/**
 * Whether a row's result may carry information that the model does not understand, so that `model.doubt` has to be
 * consulted. Most results don't: they repeat the input, or belong to a read without an argument.
 */
function doubtful<State>(
  model: CompleteModel<State>,
  {
    f,
    input,
    output,
    outcome,
    isFromElsewhere = originOf(model) !== undefined,
    ignoresUpdateResults = false,
  }: HistoryColumns,
): (row: number, operation: ModelOperation) => boolean {
  if (!isFromElsewhere) return () => false;
  /** By name. */
  const isRead: boolean[] = [];
  return (row, operation) => {
    if (outcome[row] !== outcomes.ok || output[row] === input[row]) return false;
    if (input[row] !== ABSENT) return !ignoresUpdateResults || model.observes(operation);
    // Other operations observe only with certain results, such as an acquire that returned false.
    return (
      !ignoresUpdateResults && !(isRead[f[row] as number] ??= model.observes(operation) && operation.output !== false)
    );
  };
}

function tableOf(partOf: Int32Array, keys: readonly (string | null)[], sizes: readonly number[]): PartTable {
  const starts = new Int32Array(sizes.length + 1);
  for (const [part, size] of sizes.entries()) starts[part + 1] = (starts[part] as number) + size;
  const rows = new Int32Array(starts[sizes.length] as number);
  const next = starts.slice();
  for (let row = 0; row < partOf.length; row++) {
    const part = partOf[row] as number;
    if (part >= 0) rows[(next[part] as number)++] = row;
  }
  return { keys, starts, rows };
}

/** The part with the operations of `rows`, which are in increasing order. */
export function partOfRows(columns: HistoryColumns, key: string | null, rows: Int32Array): Part {
  const count = rows.length;
  const part = {
    key,
    count,
    row: rows,
    f: new Uint16Array(count),
    input: new Int32Array(count),
    output: new Int32Array(count),
    outcome: new Uint8Array(count),
    invoked: new Int32Array(count),
    returned: new Int32Array(count),
    columns,
  };
  for (let i = 0; i < count; i++) {
    const row = rows[i] as number;
    const outcome = columns.outcome[row] as number;
    part.f[i] = columns.f[row] as number;
    part.input[i] = columns.input[row] as number;
    part.output[i] = outcome === outcomes.ok ? (columns.output[row] as number) : 0;
    part.outcome[i] = outcome;
    part.invoked[i] = columns.invoked[row] as number;
    part.returned[i] = outcome === outcomes.info ? NEVER : (columns.completed[row] as number);
  }
  return columns.concurrentTies === true ? { ...part, ...knownOrder(part) } : part;
}

/**
 * The part as it was when the history had `positions` lines. Operations that were still open have an unknown outcome.
 * Unlike other parts, it may hold observers of unknown outcome.
 */
export function prefixOf(part: Part, positions: number): Part {
  const { columns, key } = part;
  let count = 0;
  while (count < part.count && (part.invoked[count] as number) < positions) count++;
  const result = {
    key,
    columns,
    count,
    row: part.row.subarray(0, count),
    f: part.f.subarray(0, count),
    input: part.input.subarray(0, count),
    output: part.output.slice(0, count),
    outcome: part.outcome.slice(0, count),
    invoked: part.invoked.subarray(0, count),
    returned: part.returned.slice(0, count),
    ...(part.bounds && { bounds: part.bounds }),
  };
  for (let i = 0; i < count; i++) {
    if ((result.returned[i] as number) >= positions) forgetOutcome(result, i);
  }
  if (part.predecessor === undefined) return result;
  return { ...result, ...predecessorsAmong(part.predecessor, [...result.row.keys()], result) };
}

/** Makes the outcome of one operation unknown, in place. */
export function forgetOutcome({ output, outcome, invoked, returned, predecessor }: Part, place: number): void {
  if (predecessor !== undefined && returned[place] !== NEVER) {
    for (let later = place + 1; (invoked[later] ?? NEVER) < (returned[place] as number); later++)
      if (predecessor[later] === place) predecessor[later] = predecessor[place] as number;
  }
  output[place] = 0;
  outcome[place] = outcomes.info;
  returned[place] = NEVER;
}

/** The part with only the operations `chosen` (indices in the part, in increasing order). */
export function subPart(part: Part, chosen: ArrayLike<number>): Part {
  const at = <Column extends Int32Array | Uint16Array | Uint8Array>(from: Column, to: Column): Column => {
    for (let i = 0; i < chosen.length; i++) to[i] = from[chosen[i] as number] as number;
    return to;
  };
  const count = chosen.length;
  const result = {
    key: part.key,
    columns: part.columns,
    count,
    row: at(part.row, new Int32Array(count)),
    f: at(part.f, new Uint16Array(count)),
    input: at(part.input, new Int32Array(count)),
    output: at(part.output, new Int32Array(count)),
    outcome: at(part.outcome, new Uint8Array(count)),
    invoked: at(part.invoked, new Int32Array(count)),
    returned: at(part.returned, new Int32Array(count)),
    ...(part.bounds && { bounds: part.bounds }),
  };
  if (part.predecessor === undefined) return result;
  return { ...result, ...predecessorsAmong(part.predecessor, chosen, result) };
}

/** The operation at index `i` of a part, as models see it. */
export function operationAt(part: Part, i: number): TimedOperation {
  const { columns } = part;
  const row = part.row[i] as number;
  const key = columns.key[row] as number;
  const returned = part.returned[i] as number;
  return {
    f: columns.names[part.f[i] as number] as string,
    key: key < 0 ? null : (columns.keys[key] as string),
    input: columns.values[part.input[i] as number] as ModelOperation['input'],
    output: columns.values[part.output[i] as number] as ModelOperation['output'],
    outcome: outcomeNames[part.outcome[i] as number] as ModelOperation['outcome'],
    process: clientAt(columns, row),
    invoked: part.invoked[i] as number,
    completed: returned === NEVER ? Infinity : returned,
  };
}
