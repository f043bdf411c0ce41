/** Splits the text of a table into rows of trimmed cells. */

import { createRequire } from 'node:module';
import type * as csvParse from 'csv-parse/sync';

export interface Header {
  readonly delimiter: string;
  /** From 0. */
  readonly line: number;
  readonly names: readonly string[];
}

export interface Row {
  readonly cells: readonly string[];
  /** The line of the text on which it ends, from 0. */
  readonly line: number;
}

/** The text is no table, as when a quote is not closed. */
export class TableProblem extends Error {
  override readonly name = 'TableProblem';
  /** From 0. */
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

/** Lines end with `\n`. Empty ones are no rows. Throws a TableProblem. */
export function splitRows(text: string, delimiter: string): readonly Row[] {
  return regularRows(text, delimiter) ?? anyRows(text, delimiter);
}

/**
 * Several times as fast as the library, for a table with one row a line and nothing around the quotes of a cell. Null
 * for any other text.
 */
export function regularRows(text: string, delimiter: string): readonly Row[] | null {
  const rows: Row[] = [];
  const lines = text.split('\n');
  for (let line = 0; line < lines.length; line++) {
    const cells = cellsOf(lines[line] as string, delimiter);
    if (cells === null) return null;
    if (cells.length > 1 || cells[0] !== '') rows.push({ cells, line });
  }
  return rows;
}

const quotedCell = /"([^"]*(?:""[^"]*)*)"/y;

function cellsOf(line: string, delimiter: string): readonly string[] | null {
  const cells: string[] = [];
  const hasQuotes = line.includes('"');
  for (let at = 0; at <= line.length; at++) {
    if (hasQuotes && line[at] === '"') {
      quotedCell.lastIndex = at;
      const content = quotedCell.exec(line)?.[1];
      at = quotedCell.lastIndex;
      if (content === undefined || (at < line.length && line[at] !== delimiter)) return null;
      cells.push(content.replaceAll('""', '"'));
    } else {
      const next = line.indexOf(delimiter, at);
      const end = next < 0 ? line.length : next;
      const cell = line.slice(at, end);
      if (hasQuotes && cell.includes('"')) return null;
      cells.push(cell.trim());
      at = end;
    }
  }
  return cells;
}

export function anyRows(text: string, delimiter: string): readonly Row[] {
  // Loaded for such tables only, and not by every `clew check`.
  const { CsvError, parse } = createRequire(import.meta.url)('csv-parse/sync') as typeof csvParse;
  const options = { delimiter, info: true, relax_column_count: true, skip_empty_lines: true, trim: true };
  try {
    const records = parse(text, options) as unknown as readonly { record: string[]; info: { lines: number } }[];
    return records.map(({ record, info }) => ({ cells: record, line: info.lines - 1 }));
  } catch (thrown) {
    if (!(thrown instanceof CsvError)) throw thrown;
    throw new TableProblem(((thrown as { readonly lines?: number }).lines ?? 1) - 1, thrown.message);
  }
}
