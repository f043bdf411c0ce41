/**
 * Reads histories in a custom format (`--read`). The user's function translates each record into operations. A record
 * is an element of JSON or of a vector in EDN, a CSV row, or otherwise a line.
 */

import { messageOf, UsageError } from '../../core/errors.ts';
import { isObject } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import type { Header } from './csv-rows.ts';
import { csv, headerIn } from './csv.ts';
import { edn } from './edn.ts';
import { detect } from './formats.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { takeObject } from './intervals.ts';
import { jsonObjects } from './json-objects.ts';
import { Fields } from './fields.ts';
import { SyntaxProblem } from './problem.ts';
import { listWithin } from './wrapped.ts';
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
 * Translates a record of your own format. `record` is a line, an element of JSON or of a vector in EDN, or a row as an object by the names of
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
  const take = taking(historyBuilder, read, options.source, isTable ? '' : adviceFor(head));
  const ofFields = (fields: Fields): null => take(fields.toObject());
  if (isTable) return csv(historyBuilder, headerOf(head), options, ofFields);
  if (isEdnVector(head))
    return edn(historyBuilder, { ...options, keyed: false, emptyIsAbsent: false, isInProgram: false, hand: take });
  if (isJson(head)) return jsonObjects(historyBuilder, options, ofFields);
  let line = 1;
  return {
    scan: (...part) =>
      eachLine(part, (text, isLast) => {
        historyBuilder.order.line = line;
        if (text.trim() !== '') take(text.replace(/\r$/, ''));
        if (!isLast) line++;
      }),
    place: () => ({ line, column: 1 }),
  };
}

const isEdnVector = (head: string): boolean => /^\uFEFF?\s*\[\s*\{\s*:/.test(head);
const isJson = (head: string): boolean => /^\uFEFF?\s*(?:\{\s*"|\[\s*\{)/.test(head);

/** What to add to an error, if the function may have been written for parsed operations and gets something else. */
function adviceFor(head: string): string {
  const advice = 'for a function that takes parsed operations, use --transform in place of --read';
  if (listWithin(head) >= 0) return `. It got the whole object around the operations: ${advice}`;
  return isJson(head) || detect(head) === null ? '' : `. It got a line of text: ${advice}`;
}

const headLinesMax = 20;

/** The first row, unless that is a title: it has fewer cells than a later row, or only one above a header that Clew knows. */
function headerOf(head: string): Header {
  const lines = head.replace(/^\uFEFF/, '').split(/\r\n?|\n/, headLinesMax);
  const candidates = lines.map(asHeader);
  // A quoted cell may go on in the next line.
  const rows = lines
    .join('\n')
    .replaceAll(/"[^"]*(?:"|$)/g, '')
    .split('\n');
  const fits = ({ delimiter, names }: Header): boolean =>
    rows.every((row) => row.split(delimiter).length <= names.length);
  const first = candidates[0] as Header;
  if (first.names.length > 1 && fits(first)) return first;
  const known = headerIn(head, true);
  if (known !== null) return known;
  return fits(first) ? first : (candidates.find((one) => one.names.length > 1 && fits(one)) ?? first);
}

function asHeader(text: string, line: number): Header {
  const delimiter = [',', ';', '\t', '|'].toSorted((a, b) => text.split(b).length - text.split(a).length)[0] as string;
  const names = text.split(delimiter).map((cell) => cell.trim().replace(/^"(.*)"$/, '$1'));
  return { delimiter, line, names };
}

/** Adds the operations that `read` returns for a record. Throws a UsageError if one is invalid. */
function taking(
  historyBuilder: HistoryBuilder,
  read: ReadRecord,
  source: string,
  advice: string,
): (record: Json) => null {
  return (record) => {
    const { line } = historyBuilder.order;
    let made: ReturnType<ReadRecord>;
    try {
      made = read(record as never, line);
    } catch (thrown) {
      throw new UsageError(`${source}:${line}: the function of --read failed: ${messageOf(thrown)}${advice}`, {
        cause: thrown,
      });
    }
    for (const operation of made === null || made === undefined ? [] : Array.isArray(made) ? made : [made]) {
      try {
        const problem = takeObject(historyBuilder, fieldsOf(operation), 0);
        if (problem !== null) throw new SyntaxProblem(0, problem.expected, problem.found);
      } catch (thrown) {
        if (!(thrown instanceof SyntaxProblem)) throw thrown;
        const { expected, found = 'something else' } = thrown;
        throw new UsageError(
          `${source}:${line}: in the result of --read: expected ${expected}, found ${found}${advice}`,
        );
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
