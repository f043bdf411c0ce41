/** The messages between the main thread of a parallel check and its workers. */

import type { PartsOptions, PartsReport, Violation } from '../../../../checkers/linearizability/check-parts.ts';
import type { PartTable } from '../../../../checkers/linearizability/part.ts';
import type { Progress } from '../../../../checkers/linearizability/turns.ts';
import type { HistoryColumns } from '../../../history/columns.ts';
import type { ModelChoice } from '../model-choice.ts';

/** Options that can be passed to another thread. */
export type PlainOptions = Omit<PartsOptions, 'now' | 'onProgress' | 'onInvalid' | 'cancelled'>;

/** What one worker has to do. */
export interface CheckAssignment {
  readonly model: ModelChoice;
  /** As they were read, before `prepareCheck`. The arrays are in shared memory. */
  readonly columns: HistoryColumns;
  /** Its rows are in shared memory. */
  readonly parts: PartTable;
  readonly options: PlainOptions;
  /** Milliseconds since 1970, because each thread's monotonic clock has its own origin. */
  readonly deadline: number;
  /** In shared memory: one element, which is `state.enough` once some worker has found a failure. */
  readonly state: Int32Array;
}

export const states = { running: 0, enough: 1 } as const;

export type CheckMessage =
  | { readonly kind: 'progress'; readonly progress: Progress }
  | { readonly kind: 'violation'; readonly violation: Violation }
  | { readonly kind: 'report'; readonly report: PartsReport };

/**
 * The same columns on SharedArrayBuffers, copied once: a message to a worker then copies none of them, only names, keys,
 * values and errors. Columns that are shared already are returned as they are.
 */
export function sharedColumns(columns: HistoryColumns): HistoryColumns {
  if (columns.process.buffer instanceof SharedArrayBuffer) return columns;
  const { process, f, key, input, output, outcome, invoked, completed, invokedAt, completedAt } = columns;
  return {
    ...columns,
    process: copied(process, Int32Array),
    f: copied(f, Uint16Array),
    key: copied(key, Int32Array),
    input: copied(input, Int32Array),
    output: copied(output, Int32Array),
    outcome: copied(outcome, Uint8Array),
    invoked: copied(invoked, Int32Array),
    completed: copied(completed, Int32Array),
    invokedAt: copied(invokedAt, Float64Array),
    completedAt: copied(completedAt, Float64Array),
  };
}

function copied<Column extends Int32Array | Uint16Array | Uint8Array | Float64Array>(
  column: Column,
  Shared: new (buffer: SharedArrayBuffer) => Column,
): Column {
  const copy = new Shared(new SharedArrayBuffer(column.byteLength));
  copy.set(column);
  return copy;
}
