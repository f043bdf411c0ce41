/**
 * Reads CSV histories, with one row per operation or per event. The header is the first row that names the columns of a
 * history; titles may precede it. Columns have the same names as JSON fields.
 *
 *     client,op,key,value,start,end          client;type;op;value;time
 *     0,write,x,1,0,10                       0;invoke;write;1;0
 */

import { fromNames } from '../cas-pair.ts';
import { historyLimits } from '../limits.ts';
import { callNames, typeNames } from './canonical-names.ts';
import { cellReader } from './csv-cells.ts';
import { splitRows, TableProblem, type Header, type Row } from './csv-rows.ts';
import { plainName } from './field-reader.ts';
import type { Fields } from './fields.ts';
import { GroupedTimes } from './grouped-times.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { areIntervals, holdsTime, isUntimedStatement, takeObject } from './intervals.ts';
import { ForeignRecord, SyntaxProblem, problemAt, quoted, type SequenceProblem } from './problem.ts';
import { isRemark } from './remarks.ts';
import type { ScanOptions, Scanner } from './scanner.ts';

const delimiters = [',', ';', '\t', '|'];
const titleLinesMax = 20;

/** The row of `head` that names the columns of a history, or null. A table of statements may be without times. */
export function headerIn(head: string, mayBeUntimed = false): Header | null {
  for (const [line, text] of head
    .replace(/^\uFEFF/, '')
    .split(/\r\n?|\n/, titleLinesMax)
    .entries()) {
    for (const delimiter of delimiters) {
      const names = text.split(delimiter).map((cell) => cell.trim().replace(/^"(.*)"$/, '$1'));
      const plain = names.map(plainName);
      const isThere = (name: string): boolean => plain.includes(name);
      const hasCall = callNames.some(isThere);
      if (areIntervals(names) ? hasCall || ['kind', 'type', 'input'].some(isThere) : hasCall && typeNames.some(isThere))
        return { delimiter, line, names };
      if (mayBeUntimed && isUntimedStatement(names)) return { delimiter, line, names };
    }
  }
  return null;
}

const NEWLINE = 10;
const RETURN = 13;
const QUOTE = 0x22;

/** The rows of a larger batch would outlive a garbage collection, which then has to copy them. */
const batchBytes = 1 << 14;

/** This many rows wait at most for a time that shows what the separator in earlier ones means. */
const waitingMax = 100_000;

/** `hand` gets the rows instead of the history builder. */
export function csv(
  historyBuilder: HistoryBuilder,
  header: Header,
  { source, tolerateCut, note }: ScanOptions,
  hand?: (fields: Fields) => SequenceProblem | null,
): Scanner {
  const { delimiter, names } = header;
  let line = 1;
  const isTime = names.map(holdsTime);
  const times = new GroupedTimes();
  const hasIntervals = areIntervals(names);
  const fieldsIn = cellReader(header, times, {
    isForUser: hand !== undefined,
    rename: (name) => historyBuilder.renames.of(name),
    note: (text) => note(`${source}:${historyBuilder.order.line}: ${text}`),
  });
  if (names.some((name) => fromNames.includes(plainName(name)))) historyBuilder.missing.spreadsCas = true;
  const waiting: Parameters<typeof take>[] = [];

  const rows = (text: string, isLast: boolean): void => {
    const first = line;
    const records = rowsIn(withoutTitles(text, header.line + 2 - first), delimiter, { source, first, isLast });
    for (const row of records) {
      const { cells: record } = row;
      const at = first + row.line;
      const isComment = record.length === 1 && names.length > 1 && isRemark(record[0] ?? '');
      // A table in Markdown has a row of dashes below its header.
      if (isComment || record.every(isEmptyOrDashes)) continue;
      if (!times.isDecided()) times.add(timesIn(record), at);
      const isLastRow = isLast && row === records.at(-1);
      if (waiting.length === 0 && !times.isOpen()) take(record, at, isLastRow);
      else {
        waiting.push([record, at, isLastRow]);
        if (!times.isOpen() || waiting.length === waitingMax) takeWaiting();
      }
    }
  };

  /** Between commas, a comma is never read as a decimal separator. */
  const timesIn = (record: readonly string[]): readonly string[] =>
    record.filter((cell, i) => isTime[i] === true && !(delimiter === ',' && /^[\d,]*,\d{3}$/.test(cell)));

  const takeWaiting = (): void => {
    const guessed = times.guess();
    if (guessed !== null) {
      const { cell, line: at } = guessed;
      note(`${source}:${at}: the time ${cell} was read as ${times.plain(cell)}. If it is a decimal, write ${cell}0.`);
    }
    for (const row of waiting.splice(0)) take(...row);
  };

  const take = (record: readonly string[], at: number, isLast: boolean): void => {
    historyBuilder.order.line = at;
    if (record.length < names.length && isLast && tolerateCut) {
      note(`${source}:${at}: the last line is cut off and was left out.`);
      return;
    }
    if (record.length > names.length) {
      const found = `${record.length}: does a cell hold a ${quoted(delimiter)} without quotes?`;
      throw problemAt(source, at, 1, { expected: `${names.length} cells, as the header has`, found });
    }
    try {
      const fields = fieldsIn(record);
      const problem = hand === undefined ? takeObject(historyBuilder, fields, 0, hasIntervals) : hand(fields);
      if (problem !== null) throw new SyntaxProblem(0, problem.expected, problem.found);
    } catch (thrown) {
      if (!(thrown instanceof SyntaxProblem)) throw thrown;
      refuseAmbiguous(times, source);
      throw problemAt(source, at, 1, {
        expected: thrown.expected,
        found: thrown.found ?? quoted(record.join(delimiter)),
        isUnknownForm: thrown instanceof ForeignRecord,
      });
    }
  };

  const batch = (bytes: Buffer, isLast: boolean): void => {
    const text = bytes.toString('utf8').replaceAll(/\r\n?/g, '\n');
    if (/\S/.test(text)) rows(text, isLast);
    for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) line++;
  };

  return {
    record: { name: 'a row', bytesMax: historyLimits.rowBytes },
    scan(bytes, from, to, last) {
      let at = from;
      while (to - at > 2 * batchBytes) {
        const batchEnd = wholeRowsUntil(bytes, at, at + batchBytes, header.line + 2 - line);
        if (batchEnd === at) break;
        batch(bytes.subarray(at, batchEnd), false);
        at = batchEnd;
      }
      const end = last ? to : wholeRowsUntil(bytes, at, to, header.line + 2 - line);
      batch(bytes.subarray(at, end), last);
      if (last) {
        takeWaiting();
        refuseAmbiguous(times, source);
      }
      return end;
    },
    place: () => ({ line, column: 1 }),
  };
}

/** `first` is the line on which `text` begins. Throws a UsageError. */
function rowsIn(
  text: string,
  delimiter: string,
  { source, first, isLast }: { readonly source: string; readonly first: number; readonly isLast: boolean },
): readonly Row[] {
  try {
    return splitRows(text, delimiter);
  } catch (thrown) {
    if (!(thrown instanceof TableProblem)) throw thrown;
    throw problemAt(source, first + thrown.line, 1, {
      expected: 'cells of a table',
      found: thrown.message,
      cut: isLast,
    });
  }
}

const isEmptyOrDashes = (cell: string): boolean => cell === '' || (cell.includes('-') && /^:?-+:?$/.test(cell));

function refuseAmbiguous(times: GroupedTimes, source: string): void {
  const { cell, line: at } = times.ambiguous() ?? {};
  if (cell === undefined || at === undefined) return;
  const whole = cell.replace(/[.,]/, '');
  const decimal = `${cell.replace(',', '.')}0`;
  throw problemAt(source, at, 1, {
    expected: 'times that show whether they have thousands separators',
    found: `${quoted(cell)}: write ${whole}, or ${decimal} if it is a decimal`,
  });
}

/** `text` with its first `count` lines emptied: titles are no rows, and may have quotes anywhere. */
function withoutTitles(text: string, count: number): string {
  return count <= 0
    ? text
    : text.replace(new RegExp(`^(?:[^\\n]*(?:\\n|$)){0,${count}}`), (titles) => titles.replaceAll(/[^\n]+/g, ''));
}

/** After the last line break of `bytes[from, to)` that is not within quotes. Quotes in the first `titles` lines don't count. */
function wholeRowsUntil(bytes: Buffer, from: number, to: number, titles: number): number {
  let end = from;
  let isQuoted = false;
  let titlesLeft = titles;
  for (let at = from; at < to; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) isQuoted = titlesLeft <= 0 && !isQuoted;
    else if (!isQuoted && (byte === NEWLINE || (byte === RETURN && at + 1 < to && bytes[at + 1] !== NEWLINE))) {
      end = at + 1;
      titlesLeft--;
    }
  }
  return end;
}
