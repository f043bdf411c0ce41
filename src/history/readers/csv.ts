/**
 * A table with a row for each operation, or for each event of one, as spreadsheets and scripts write them. The first row that names
 * the columns of a history is its header: titles may be above it. Columns have the names that fields of JSON have.
 *
 *     client,op,key,value,start,end          client;type;op;value;time
 *     0,write,x,1,0,10                       0;invoke;write;1;0
 */

import { createRequire } from 'node:module';
import type * as csvParse from 'csv-parse/sync';
import type { Json } from '../operation.ts';
import type { Intake } from './intake.ts';
import { areIntervals, takeObject } from './intervals.ts';
import { parseJson, type Field } from './json-text.ts';
import { ForeignRecord, SyntaxProblem, problemAt, quoted, type SequenceProblem } from './problem.ts';
import type { ScanOptions, Scanner } from './scanner.ts';
import { plainName, type Fields } from './told.ts';
import { callNames } from './usual-names.ts';

export interface Header {
  readonly delimiter: string;
  /** From 0. */
  readonly line: number;
  readonly names: readonly string[];
}

const delimiters = [',', ';', '\t', '|'];
const titleLinesMax = 20;
const typeNames = ['type', 'action', 'phase'];

/** The row of `head` that names the columns of a history, or null. */
export function headerIn(head: string): Header | null {
  for (const [line, text] of head
    .replace(/^\uFEFF/, '')
    .split(/\r\n?|\n/, titleLinesMax)
    .entries()) {
    for (const delimiter of delimiters) {
      const names = text.split(delimiter).map((cell) => cell.trim().replace(/^"(.*)"$/, '$1'));
      const plain = names.map(plainName);
      const isThere = (name: string): boolean => plain.includes(name);
      const hasCall = callNames.some(isThere);
      if (areIntervals(names) ? hasCall || ['kind', 'type'].some(isThere) : hasCall && typeNames.some(isThere))
        return { delimiter, line, names };
    }
  }
  return null;
}

const NEWLINE = 10;
const QUOTE = 0x22;

/** `hand` hands a row over. */
export function csv(
  intake: Intake,
  header: Header,
  { source, tolerateCut, note }: ScanOptions,
  hand = (fields: Fields): SequenceProblem | null => takeObject(intake, fields, 0, areIntervals(header.names)),
): Scanner {
  const { delimiter, names } = header;
  // Loaded for tables only, and not by every `clew check`.
  const { CsvError, parse } = createRequire(import.meta.url)('csv-parse/sync') as typeof csvParse;
  let line = 1;

  const rows = (text: string, isLast: boolean): void => {
    const first = line;
    let records: readonly { readonly record: readonly string[]; readonly info: { readonly lines: number } }[];
    try {
      records = parse(text, {
        delimiter,
        info: true,
        relax_column_count: true,
        skip_empty_lines: true,
        trim: true,
      }) as unknown as typeof records;
    } catch (thrown) {
      if (!(thrown instanceof CsvError)) throw thrown;
      const at = first + ((thrown as { readonly lines?: number }).lines ?? 1) - 1;
      throw problemAt(source, at, 1, { expected: 'cells of a table', found: thrown.message, cut: isLast });
    }
    for (const { record, info } of records) {
      const at = first + info.lines - 1;
      if (at <= header.line + 1 || record.every((cell) => cell === '')) continue;
      take(record, at, isLast && info.lines === records.at(-1)?.info.lines);
    }
  };

  const take = (record: readonly string[], at: number, isLast: boolean): void => {
    intake.order.line = at;
    if (record.length < names.length && isLast && tolerateCut) {
      note(`${source}:${at}: the last line is cut off and was left out.`);
      return;
    }
    if (record.length > names.length) {
      const found = `${record.length}: does a cell hold a ${quoted(delimiter)} without quotes?`;
      throw problemAt(source, at, 1, { expected: `${names.length} cells, as the header has`, found });
    }
    const fields = new Map<string, Field>();
    for (const [i, cell] of record.entries()) {
      const value = valueOf(cell, delimiter);
      if (value !== undefined) fields.set(names[i] ?? '', { value, at: 0 });
    }
    try {
      const problem = hand(fields);
      if (problem !== null) throw new SyntaxProblem(0, problem.expected, problem.found);
    } catch (thrown) {
      if (!(thrown instanceof SyntaxProblem)) throw thrown;
      throw problemAt(source, at, 1, {
        expected: thrown.expected,
        found: thrown.found ?? quoted(record.join(delimiter)),
        isUnknownForm: thrown instanceof ForeignRecord,
      });
    }
  };

  return {
    scan(bytes, from, to, last) {
      const end = last ? to : wholeRowsUntil(bytes, from, to);
      if (end === from) return from;
      rows(bytes.toString('utf8', from, end).replaceAll(/\r\n?/g, '\n'), last);
      for (let at = bytes.indexOf(NEWLINE, from); at >= 0 && at < end; at = bytes.indexOf(NEWLINE, at + 1)) line++;
      return end;
    },
    place: () => ({ line, column: 1 }),
  };
}

/** After the last newline of `bytes[from, to)` that is not within quotes. */
function wholeRowsUntil(bytes: Buffer, from: number, to: number): number {
  let end = from;
  let isQuoted = false;
  for (let at = from; at < to; at++) {
    if (bytes[at] === QUOTE) isQuoted = !isQuoted;
    else if (bytes[at] === NEWLINE && !isQuoted) end = at + 1;
  }
  return end;
}

/** What a cell holds: a number, JSON, or text; undefined where it is empty. */
function valueOf(cell: string, delimiter: string): Json | undefined {
  if (cell.trim() === '') return undefined;
  if (/^(?:nil|null|none)$/i.test(cell)) return null;
  if (/^(?:true|false)$/i.test(cell)) return cell.toLowerCase() === 'true';
  // Where a comma separates no cells, it is that of a decimal.
  const bare = cell.trim();
  const text = delimiter !== ',' && /^-?\d+,\d+$/.test(bare) ? bare.replace(',', '.') : bare;
  if (!/^(?:-?\d|[["{])/.test(text)) return cell;
  try {
    return parseJson(text);
  } catch (thrown) {
    if (thrown instanceof SyntaxProblem) return cell;
    throw thrown;
  }
}
