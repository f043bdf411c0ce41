/** Interprets each row of a table of statements by itself: what it does, and what its result says. */

import { equal, formatValue, isList, jsonText } from '../core/json.ts';
import { outcomes, type HistoryColumns } from './columns.ts';
import { keyRangeIn, numberOfKey } from './conditions.ts';
import { NO_SUCCESS, type Json } from './operation.ts';
import { savepointIn, verbOf, type Verb } from './statement-names.ts';
import { keyText } from './statements.ts';

export interface StatementRow {
  /** Its number in the columns. */
  readonly row: number;
  readonly verb: Verb;
  /** For a row about a savepoint, the savepoint's name. */
  readonly key: string;
  readonly outcome: number;
  /** Its micro-operations as they were invoked, and with their results. */
  readonly input: readonly Json[];
  readonly output: readonly Json[];
  /** An insert or delete reports that it changed nothing. */
  readonly isNoOp?: boolean;
  /** A result whose meaning is unknown. */
  readonly unknownResult?: Json;
}

/** A row that can't be part of a transaction. The message says what it has. */
export class NoStatement extends Error {
  override readonly name = 'NoStatement';
  readonly row: number;
  readonly expected: string;
  /** That of the row's invocation, once a caller has added it. */
  position = -1;

  constructor(row: number, expected: string, found: string) {
    super(found);
    this.row = row;
    this.expected = expected;
  }
}

const expected = {
  statement: 'a statement of a transaction (read, write, update, append, insert, delete, scan or savepoint)',
  scan: 'a scan with its range in "from" and "to", in "prefix", or as a key such as a..f, and its rows in "result"',
};

/** As a database prints it. A value that was read is unlikely to look like this. */
const databaseError = /^(?:ERROR|FATAL|SQLSTATE)(?::|\s+\d)/;

/** The outcome that a result states. Only SQLSTATEs for conflicts and constraints make an error a definite failure. */
function outcomeIn(result: Json, verb: Verb): number | undefined {
  const text = typeof result === 'string' ? result : jsonText(result);
  const isError = /^(?:error|err|fatal|sqlstate|failed|unknown|timeout|timed out)\b/i.test(text);
  if (isError) return /\b(?:40001|40P01|23\d{3})\b/.test(text) ? outcomes.fail : outcomes.info;
  if (/^(?:ok|true|success|succeeded|done|committed)$/i.test(text) || verbOf(text) === verb) return outcomes.ok;
  if (verb === 'rollback to' && verbOf(text) === 'rollback') return outcomes.ok;
  const isFailure = /^(?:false|fail|abort(?:ed)?|roll(?:ed)? ?back|rejected|conflict|deadlock)$/i.test(text);
  return isFailure ? outcomes.fail : undefined;
}

/** Whether a row was changed, from `true`, `0`, `1 row` or PostgreSQL's `UPDATE 1`. */
function isAppliedIn(result: Json): boolean | undefined {
  if (typeof result === 'boolean') return result;
  const [, rows] = /^(?:update |delete |insert 0 )?([01])(?: rows?(?: affected)?)?$/i.exec(keyText(result)) ?? [];
  return rows === undefined ? undefined : rows === '1';
}

/** The range that a key stands for: `a..f`, `1-5`, `[1,5]`, `red/*` or `*`. */
function rangeOfKey(key: string): Json | undefined {
  if (key.endsWith('*')) return key === '*' ? null : { prefix: key.slice(0, -1) };
  const forms = [/^\[\s*(.*?)\s*,\s*(.*?)\s*\]$/, /^([^.]*)\.\.([^.]*)$/, /^(\d+|\p{L})-(\d+|\p{L})$/u];
  const bounds = forms.map((form) => form.exec(key)).find((found) => found !== null);
  return bounds
    ?.slice(1)
    .map((one) => (/^(?:null)?$/.test(one) ? null : (numberOfKey(one) ?? one.replaceAll('"', ''))));
}

interface Cells {
  readonly row: number;
  readonly verb: Verb;
  readonly key: string | undefined;
  readonly input: Json;
  readonly output: Json;
  /** Null if it has none, or only repeats the argument. */
  readonly result: Json;
}

type Meaning = Partial<StatementRow>;

function statedOutcome({ result, verb }: Cells): Meaning {
  if (result === null) return {};
  const outcome = outcomeIn(result, verb);
  return outcome === undefined ? { unknownResult: result } : { outcome };
}

function changeOf(cells: Cells): Meaning {
  const { verb, key = 'x', input, result } = cells;
  const micro =
    verb === 'delete' ? [verb, key, null] : [verb === 'write' || verb === 'update' ? 'w' : verb, key, input];
  const plain = { input: [micro], output: [micro] };
  const isApplied = isAppliedIn(result);
  if (isApplied === undefined) return { ...plain, ...statedOutcome(cells) };
  if (verb === 'insert' || verb === 'delete') {
    const output = [verb === 'insert' ? [...micro, isApplied] : [verb, key, isApplied]];
    return { ...plain, output, isNoOp: !isApplied };
  }
  if (isApplied) return plain;
  // The row may exist all the same: MySQL does not count a row that already had the value.
  if (verb === 'update') return {};
  // Other writes have no condition, so their 0 may be a status code.
  return { ...plain, ...(result === false ? { outcome: outcomes.info } : { unknownResult: result }) };
}

function meaningOf(cells: Cells): Meaning {
  const { row, verb, key, input, output, result } = cells;
  const error = typeof result === 'string' && databaseError.test(result) ? statedOutcome(cells) : {};
  switch (verb) {
    case 'read':
      return { input: [['r', key ?? 'x', null]], output: [['r', key ?? 'x', output]], ...error };
    case 'scan': {
      const range = input ?? (key === undefined ? null : rangeOfKey(key));
      if (range === undefined || keyRangeIn(range) === null)
        throw new NoStatement(row, expected.scan, formatValue(input ?? key ?? null));
      return { input: [['scan', range, null]], output: [['scan', range, output]], ...error };
    }
    case 'txn':
      if (!isList(input)) throw new NoStatement(row, 'a list of micro-operations', formatValue(input));
      return { input, ...(isList(output) ? { output } : { output: input, ...statedOutcome(cells) }) };
    case 'write':
    case 'update':
    case 'insert':
    case 'append':
    case 'delete':
      return changeOf(cells);
    case 'commit':
      // A table without a column for results has them in `value`, as for reads.
      return statedOutcome({
        ...cells,
        result: result ?? (typeof input === 'string' && outcomeIn(input, verb) !== undefined ? input : null),
      });
    case 'rollback':
      return {};
    default:
      return statedOutcome(cells);
  }
}

export interface TableOptions {
  /** By row, the field for the result, where the format has one. */
  readonly resultAt: (row: number) => Json | undefined;
  readonly ignores: (name: string) => boolean;
}

/** Throws NoStatement. */
export function statementRows(columns: HistoryColumns, { resultAt, ignores }: TableOptions): readonly StatementRow[] {
  const { names, keys, values } = columns;
  const verbs = names.map(verbOf);
  const all = Array.from(columns.f, (f, row) => {
    const name = names[f] ?? '';
    const verb = verbs[f];
    if (verb === undefined) throw new NoStatement(row, expected.statement, formatValue(name));
    const key = keys[columns.key[row] as number];
    const input = values[columns.input[row] as number] ?? null;
    const output = values[columns.output[row] as number] ?? null;
    const savepoint = (savepointIn(name) ?? key ?? keyText(input ?? '')).toLowerCase();
    return {
      row,
      verb,
      key,
      input,
      output,
      savepoint,
      result: resultAt(row) ?? (equal(input, output) ? null : output),
    };
  });
  const savepoints = new Set(all.flatMap(({ verb, savepoint }) => (verb === 'savepoint' ? savepoint : [])));
  // An update to 0 that returns 0 counts rows only if other updates don't return their value.
  const counting = new Set(
    all.flatMap(({ verb, input, result }) => (result === null || equal(input, result) ? [] : verb)),
  );
  return all.map((cells): StatementRow => {
    const { row, savepoint, input } = cells;
    const isPartial =
      cells.verb === 'rollback' && savepoint !== '' && (savepoints.has(savepoint) || ignores('savepoint'));
    const verb = isPartial ? 'rollback to' : cells.verb;
    const isEcho = equal(input, cells.result) && !(counting.has(verb) && isAppliedIn(input) !== undefined);
    const result = isEcho || (input !== null && ignores('result')) ? null : cells.result;
    const { outcome: stated = outcomes.ok, ...meaning } = meaningOf({ ...cells, verb, result });
    // For operations outside transactions, the reader takes a result of false for an unknown outcome.
    const recorded =
      result === false && columns.errors.get(row) === NO_SUCCESS ? outcomes.ok : (columns.outcome[row] as number);
    const key = /^(?:savepoint|rollback to|release)$/.test(verb) ? savepoint : (cells.key ?? 'x');
    return { row, verb, key, input: [], output: [], ...meaning, outcome: recorded === outcomes.ok ? stated : recorded };
  });
}
