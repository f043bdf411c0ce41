/**
 * Reads histories in a custom format (`--read`). The user's function translates each record into operations. A record
 * is a JSON element, a CSV row, or otherwise a line.
 */

import { messageOf, UsageError } from '../../core/errors.ts';
import { isObject } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import type { Header } from './csv-rows.ts';
import { csv } from './csv.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { takeObject } from './intervals.ts';
import { jsonObjects } from './json-objects.ts';
import { Fields } from './fields.ts';
import { problemAt, SyntaxProblem, type SequenceProblem } from './problem.ts';
import { eachLine, type ScanOptions, type Scanner } from './scanner.ts';

/** One operation with its outcome, or just its invocation or completion. */
export interface RecordedOperation {
  /** A number or a name. A client has one open operation at a time. */
  readonly client?: number | string;
  /** The operation's name in the model or checker, such as `read` or `write`. */
  readonly f: string;
  readonly key?: string | number;
  /** The argument and the result. A read has only a result. */
  readonly value?: unknown;
  readonly output?: unknown;
  /** When it began and ended, in ns or as a date; an operation without an end never returned. */
  readonly start?: number | string;
  readonly end?: number | string | null;
  /** The outcome: `ok` (default), `fail` (it did not happen) or `info` (unknown). For single events, also `invoke`. */
  readonly type?: 'invoke' | 'ok' | 'fail' | 'info';
  /** The time of a single event. */
  readonly time?: number | string;
  readonly error?: string;
  /** The node that answered, for checks that compare nodes. */
  readonly node?: string | number;
}

/**
 * Translates a record of your own format. `record` is a line, an element of JSON, or a row as an object by the names of
 * the columns. `line` counts from 1.
 */
export type ReadRecord = (
  record: never,
  line: number,
) => RecordedOperation | readonly RecordedOperation[] | null | undefined;

/** `head` is the start of the history, and `isTable` says whether the user declared it a table. */
export function ownRecords(
  historyBuilder: HistoryBuilder,
  read: ReadRecord,
  options: ScanOptions,
  { head, isTable }: { readonly head: string; readonly isTable: boolean },
): Scanner {
  const take = taking(historyBuilder, read, options.source);
  const ofFields = (fields: Fields): SequenceProblem | null => take(fields.toObject());
  if (isTable) return csv(historyBuilder, firstRow(head), options, ofFields);
  if (/^\uFEFF?\s*(?:\{\s*"|\[\s*\{)/.test(head)) return jsonObjects(historyBuilder, options, ofFields);
  let line = 1;
  return {
    scan: (...part) =>
      eachLine(part, (text, isLast) => {
        historyBuilder.order.line = line;
        const problem = text.trim() === '' ? null : take(text.replace(/\r$/, ''));
        if (problem !== null) throw problemAt(options.source, line, 1, problem);
        if (!isLast) line++;
      }),
    place: () => ({ line, column: 1 }),
  };
}

function firstRow(head: string): Header {
  const [first = ''] = head.replace(/^\uFEFF/, '').split(/\r\n?|\n/, 1);
  const delimiter = [',', ';', '\t', '|'].toSorted(
    (a, b) => first.split(b).length - first.split(a).length,
  )[0] as string;
  const names = first.split(delimiter).map((cell) => cell.trim().replace(/^"(.*)"$/, '$1'));
  return { delimiter, line: 0, names };
}

/** Adds the operations that `read` returns for a record. Throws a UsageError if one is invalid. */
function taking(
  historyBuilder: HistoryBuilder,
  read: ReadRecord,
  source: string,
): (record: Json) => SequenceProblem | null {
  return (record) => {
    const { line } = historyBuilder.order;
    let made: ReturnType<ReadRecord>;
    try {
      made = read(record as never, line);
    } catch (thrown) {
      throw new UsageError(`${source}:${line}: the function of --read failed: ${messageOf(thrown)}`, { cause: thrown });
    }
    for (const operation of made === null || made === undefined ? [] : Array.isArray(made) ? made : [made]) {
      try {
        const problem = takeObject(historyBuilder, fieldsOf(operation), 0);
        if (problem !== null) throw new SyntaxProblem(0, problem.expected, problem.found);
      } catch (thrown) {
        if (!(thrown instanceof SyntaxProblem)) throw thrown;
        const { expected, found = 'something else' } = thrown;
        throw new UsageError(`${source}:${line}: in the result of --read: expected ${expected}, found ${found}`);
      }
    }
    return null;
  };
}

function fieldsOf(operation: unknown): Fields {
  if (!isObject(operation)) throw new SyntaxProblem(0, 'an operation as an object', typeof operation);
  const defined = Object.entries(operation).filter(([, value]) => value !== undefined);
  return Fields.from(
    defined.map(([name, value]) => [
      name,
      { value: (value instanceof Date ? value.toISOString() : value) as Json, at: 0 },
    ]),
  );
}
