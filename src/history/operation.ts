/** One line of a history: a client or the nemesis begins an operation, or learns its outcome. */

import type { Json } from '../core/json.ts';

export type { Json };

/** A logical single-threaded client, or the nemesis. */
export type Process = number | 'nemesis';

/**
 * What a line of a history records: `invoke` begins; `ok` happened; `fail` definitely did not happen; `info` is
 * unknown.
 */
export type OperationType = 'invoke' | 'ok' | 'fail' | 'info';

/** One line of a history: the invocation or the completion of a client's call, or an action of the nemesis. */
export interface Operation {
  /** Position in the history, from 0. */
  readonly index: number;
  readonly process: Process;
  readonly type: OperationType;
  readonly f: string;
  readonly key?: string;
  readonly value: Json;
  /** Nanoseconds since the test started. */
  readonly time: number;
  /** Why it failed or is unknown. A `fail` with `'mismatch'` was executed, compared, and found another value. */
  readonly error?: string;
  /** The node that the client is bound to; in a completion, the node that answered, where one did. */
  readonly node?: string;
  /**
   * Set on every client operation of a history that was sorted by time: events of different clients that have equal
   * times are concurrent, whatever their indices.
   */
  readonly concurrentTies?: boolean;
}

/** The ordered operations of one run. `history[i].index === i`. */
export type History = readonly Operation[];

/** The error of a compare-and-set that was executed and found another value. */
export const MISMATCH = 'mismatch';

/** The error of an operation in which the SQL client got two rows with the same primary key. */
export const DUPLICATE_ROWS = 'duplicate rows';

/** The error of an operation that was in flight when the run was interrupted. */
export const INTERRUPTED = 'interrupted';

/** The error of another tool's operation that returned false, although it compares nothing. */
export const NO_SUCCESS = 'no success';

/** The error of an update that was recorded as `ok`, but whose result says that it was refused. */
export const RETURNED_FALSE = 'returned false';

/** An operation without undefined fields, which are in the order in which they are written to files. */
export function createOperation(
  index: number,
  process: Process,
  type: OperationType,
  f: string,
  key: string | undefined,
  value: Json,
  time: number,
  error: string | undefined,
  node: string | undefined,
): Operation {
  // A literal for each shape is several times as fast as spreading the optional fields, and takes less memory.
  if (error === undefined && node !== undefined)
    return key === undefined
      ? { index, process, type, f, value, time, node }
      : { index, process, type, f, key, value, time, node };
  const operation: { -readonly [Name in keyof Operation]: Operation[Name] } =
    key === undefined ? { index, process, type, f, value, time } : { index, process, type, f, key, value, time };
  if (error !== undefined) operation.error = error;
  if (node !== undefined) operation.node = node;
  return operation;
}
