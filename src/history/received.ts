/** Accepts a history from a test, in any form: everything that `clew check` reads, and in-memory values. */

import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { UsageError } from '../core/errors.ts';
import { describeAmbiguity, type Ambiguity } from './ambiguity.ts';
import type { HistoryColumns } from './columns.ts';
import { listBuilder } from './list-builder.ts';
import { hasAppends } from './list-columns.ts';
import type { Json } from './operation.ts';
import { readColumnsSync, type ReadColumnsOptions } from './read-columns.ts';
import { Fields } from './readers/fields.ts';
import { detect } from './readers/formats.ts';
import { createHistoryBuilder } from './readers/history-builder.ts';
import { operationOf, takeForeign } from './readers/operation-line.ts';
import { SyntaxProblem } from './readers/problem.ts';
import { runBuilder } from './run-columns.ts';

export interface Received {
  readonly columns: HistoryColumns;
  readonly notes: readonly string[];
  readonly ambiguities?: readonly Ambiguity[];
  /** The initial value, if the history states one. */
  readonly init?: Json;
  /** As in `ColumnsRead`. */
  readonly initNote?: string;
  /** The line of a position, where it was read from text. */
  readonly lineOf?: (position: number) => number;
}

const readingNames = [
  'format',
  'nil',
  'keyed',
  'emptyIsAbsent',
  'failedCas',
  'concurrentTies',
  'tolerateCut',
  'ignore',
  'read',
  'rename',
  'transform',
] as const;

/**
 * The history that `received` is: a path or file URL, its text or bytes, a list of operations, columns, or what
 * `readColumns` returned. Throws a UsageError that says what is wrong with it.
 */
export function receivedHistory(received: unknown, options: ReadColumnsOptions = {}): Received {
  if (typeof received === 'string') {
    const isText = received.includes('\n') || detect(received) !== null;
    return readColumnsSync(isText ? Buffer.from(received) : received, options);
  }
  if (received instanceof URL) return readColumnsSync(fileURLToPath(received), options);
  if (received instanceof Uint8Array) return readColumnsSync(received, options);
  if (Array.isArray(received)) return operationsReceived(received, options);
  const read = isColumns(received) ? { columns: received, notes: [] } : received;
  if (!isRead(read)) {
    const found = inspect(received, { depth: 0, breakLength: Infinity });
    throw new UsageError(`expected a history (a file, its text, a list of operations, or columns), found ${found}`);
  }
  const late = readingNames.find((name) => options[name] !== undefined);
  if (late !== undefined)
    throw new UsageError(`${late} is an option for reading a history, but this history has already been read`);
  return read;
}

/** For a model that has only one initial state. */
export const withoutInferredInit = <Read extends Received>(read: Read): Read =>
  read.initNote === undefined
    ? read
    : { ...read, init: undefined, notes: read.notes.filter((note) => note !== read.initNote) };

/** Reads a list of operations like a JSON array. */
function operationsReceived(
  operations: readonly unknown[],
  {
    nil = 'absent',
    failedCas,
    keyed = false,
    lists = false,
    ignore,
    rename,
    transform,
    concurrentTies,
    written = true,
    run = false,
  }: ReadColumnsOptions,
): Received {
  if (transform !== undefined) throw new UsageError('transform is for files: change a list of operations with map');
  const isOfLists =
    lists &&
    !keyed &&
    hasAppends(operations.map((operation) => (operation as { readonly value?: Json } | null)?.value ?? null));
  const builder = isOfLists ? listBuilder() : undefined;
  const placeOf = (position: number): string => `at index ${position}`;
  const taken = createHistoryBuilder({
    nil,
    failedCas,
    lists: builder,
    run: run ? runBuilder() : undefined,
    sparse: true,
    ignore,
    keyed,
    rename,
    concurrentTies,
    placeOf,
    keepsWritten: written && !lists,
  });
  for (const [at, operation] of operations.entries()) {
    const refuse = (expected: string, found: string): never => {
      throw new UsageError(`operation ${at} of the history: expected ${expected}, found ${found}`);
    };
    if (typeof operation !== 'object' || operation === null) refuse('an object', String(operation));
    const entries = Object.entries(operation as Readonly<Record<string, Json | undefined>>);
    const fields = entries.flatMap(([name, value]) => (value === undefined ? [] : [[name, { value, at: 0 }] as const]));
    try {
      const problem = takeForeign(taken, operationOf(Fields.from(fields), 0));
      if (problem !== null) refuse(problem.expected, problem.found);
    } catch (thrown) {
      if (!(thrown instanceof SyntaxProblem)) throw thrown;
      refuse(thrown.expected, thrown.found ?? 'another value');
    }
  }
  const columns = taken.columns();
  return {
    columns,
    notes: [...taken.ambiguities('the history', columns).map(describeAmbiguity), ...taken.notes('the history')],
  };
}

const isRead = (received: unknown): received is Received =>
  typeof received === 'object' && received !== null && 'columns' in received && isColumns(received.columns);

const isColumns = (received: unknown): received is HistoryColumns =>
  typeof received === 'object' && received !== null && 'invoked' in received && received.invoked instanceof Int32Array;
