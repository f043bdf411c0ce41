/** Turns the cells of a table's rows into numbers, times, JSON and text. */

import { fromNames, toNames } from '../cas-pair.ts';
import type { Json } from '../operation.ts';
import { isCasName } from './calls.ts';
import { callNames, inputNames, outputNames, valueNames } from './canonical-names.ts';
import type { Header } from './csv-rows.ts';
import { SlashedDates } from './dates.ts';
import { plainName } from './field-reader.ts';
import { Fields, type Field } from './fields.ts';
import type { GroupedTimes } from './grouped-times.ts';
import { GroupedValues } from './grouped-values.ts';
import { holdsTime } from './intervals.ts';
import { exactInteger, exactLength, fieldOf, parseJson, smallInteger } from './json-text.ts';
import { cachedByName } from './name-cache.ts';
import { OverLimit, SyntaxProblem } from './problem.ts';

export interface CellOptions {
  /** The rows are for a user's function, which gets text as it is, and may parse it. */
  readonly isForUser: boolean;
  /** As `Renames.of`. */
  readonly rename: (name: string) => string;
  readonly note: (text: string) => void;
}

/** Returns a function that gives the fields of a row. An empty cell is no field. It throws a SyntaxProblem. */
export function cellReader(
  header: Header,
  times: GroupedTimes,
  options: CellOptions,
): (row: readonly string[]) => Fields {
  const { names, delimiter } = header;
  const isTime = names.map(holdsTime);
  const dates = new SlashedDates();
  const valueIn = options.isForUser ? null : valueReader(header, options);
  const timeIn = (cell: string): string =>
    dates.withYearFirst(options.isForUser && /[.,].*[.,]/.test(cell) ? cell : times.plain(cell));

  return (row) => {
    const cells = row.map((cell, i) => {
      if (cell === '') return undefined;
      return valueIn?.(row, i) ?? wholeNumberIn(cell) ?? fieldIn(isTime[i] === true ? timeIn(cell) : cell, delimiter);
    });
    if (cells.length === names.length && !cells.includes(undefined)) return new Fields(names, cells as Field[]);
    return new Fields(
      names.filter((_, i) => cells[i] !== undefined),
      cells.filter((cell) => cell !== undefined),
    );
  };
}

/** Reads the arguments and results that only tables have: `1->2` for a cas, and `1,200`. Undefined for other cells. */
function valueReader(
  { names, delimiter }: Header,
  { note, rename }: CellOptions,
): (record: readonly string[], column: number) => Field | undefined {
  const plain = names.map(plainName);
  const isPairColumn = plain.map(
    (name) => [...valueNames, ...inputNames].includes(name) && !plain.some((one) => fromNames.includes(one)),
  );
  const isValue = plain.map((name) => [valueNames, inputNames, outputNames, fromNames, toNames].flat().includes(name));
  const call = plain.indexOf([...callNames, 'kind', 'type'].find((name) => plain.includes(name)) ?? '');
  const grouped = new GroupedValues(delimiter);
  const read = (text: string, f: string): Field | undefined => {
    grouped.add(text, f);
    return wholeNumberIn(text) ?? fieldIn(grouped.plain(text, note), delimiter);
  };
  return (record, column) => {
    if (isValue[column] !== true) return undefined;
    const cell = record[column] ?? '';
    const f = plainName(rename(record[call] ?? ''));
    if (isPairColumn[column] !== true || !isCasName(f)) return read(cell, f);
    const sides = /^[[{]/.test(cell) ? [] : cell.split(/->|=>|→/);
    return sides.length === 2 ? { value: sides.map((side) => read(side.trim(), f)?.value ?? null), at: 0 } : undefined;
  };
}

/** Most cells are whole numbers, which need none of the rules for dates, separators and words. */
function wholeNumberIn(cell: string): Field | undefined {
  const small = smallInteger(cell, 0, cell.length);
  if (small >= 0) return { value: small, at: 0 };
  return cell.length > exactLength && /^[1-9]\d{0,30}$/.test(cell) ? { value: exactInteger(cell), at: 0 } : undefined;
}

/**
 * Parses a cell as a number, JSON or text; undefined if it is empty. Throws a SyntaxProblem for JSON that exceeds a
 * limit.
 */
function fieldIn(cell: string, delimiter: string): Field | undefined {
  const bare = cell.trim();
  if (bare === '') return undefined;
  if (isPlainText(cell)) return { value: cell, at: 0 };
  if (words.has(cell.toLowerCase())) return { value: words.get(cell.toLowerCase()) ?? null, at: 0 };
  // If the delimiter is not a comma, a comma is a decimal separator.
  const text = delimiter !== ',' && /^-?\d+,\d+$/.test(bare) ? bare.replace(',', '.') : bare;
  try {
    return fieldOf(parseJson(text), 0, text);
  } catch (thrown) {
    // A number with too many digits is kept as text.
    const isTooDeep = thrown instanceof OverLimit && /^[[{]/.test(text);
    if (thrown instanceof SyntaxProblem && !isTooDeep) return { value: cell, at: 0 };
    throw thrown;
  }
}

const words: ReadonlyMap<string, Json> = new Map([
  ['nil', null],
  ['null', null],
  ['none', null],
  ['true', true],
  ['false', false],
]);

const isPlainText = cachedByName((cell) => !/^(?:-?\d|[["{])/.test(cell.trim()) && !words.has(cell.toLowerCase()));
