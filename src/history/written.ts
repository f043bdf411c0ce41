/**
 * The two readings of a history. Readers translate other tools' names, arguments and results into those of the bundled
 * models, and the columns hold that translation. Where it changed an operation, they also keep what was written.
 */

import { placeIn } from '../core/arrays.ts';
import { isFields } from '../core/json.ts';
import { outcomes, type HistoryColumns } from './columns.ts';
import type { Json } from './operation.ts';
import { valueNames } from './readers/canonical-names.ts';
import { plainName } from './readers/field-reader.ts';
import { valueTable } from './value-table.ts';

export type Reading = 'written' | 'translated';

/** Columns that have only this reading, with the same rows and positions. */
export function inReading(columns: HistoryColumns, reading: Reading = 'translated'): HistoryColumns {
  if (columns.written === undefined) return columns;
  const { written, unreadAsWritten, ...translated } = columns;
  if (reading === 'translated') return translated;
  const names: string[] = [];
  const nameNumbers = new Map<string, number>();
  const keys = [...columns.keys];
  const keyNumbers = new Map(keys.map((key, number) => [key, number]));
  const values = valueTable();
  const valueOf = (own: Json | undefined, number: number): number =>
    values.numberOf(own === undefined ? (columns.values[number] ?? null) : own);
  const isOk = (row: number): boolean => written.get(row)?.isOk === true;
  return {
    ...translated,
    f: columns.f.map((f, row) => {
      const name = written.get(row)?.f ?? columns.names[f] ?? '';
      return placeIn(nameNumbers, names, name, name);
    }),
    key: columns.key.map((number, row) => {
      const key = written.get(row)?.key;
      return key === undefined ? number : placeIn(keyNumbers, keys, key, key);
    }),
    input: columns.input.map((number, row) => valueOf(written.get(row)?.input, number)),
    output: columns.output.map((number, row) => valueOf(written.get(row)?.output, number)),
    outcome: columns.outcome.map((outcome, row) => (isOk(row) ? outcomes.ok : outcome)),
    names,
    keys,
    values: values.all,
    errors: new Map([...columns.errors].filter(([row]) => !isOk(row))),
    ...(unreadAsWritten !== undefined && { unread: unreadAsWritten }),
  };
}

/**
 * For operations that are named by codes: the codes as they were written, with only the `Value` of each input and
 * output. Null if there are other names, or if it would drop a field.
 */
export function withPlainValues(written: HistoryColumns, translated: HistoryColumns): HistoryColumns | null {
  const isValue = (name: string): boolean => valueNames.includes(plainName(name.replace(/^(?:in|out)put\./i, '')));
  if (
    !written.names.every((name) => /^\d+$/.test(name)) ||
    translated.unread?.some(({ name }) => !isValue(name)) === true
  )
    return null;
  const values = valueTable();
  const plainOf = (number: number): number => {
    const whole = written.values[number] ?? null;
    return values.numberOf(
      isFields(whole) ? (Object.entries(whole).find(([name]) => isValue(name))?.[1] ?? null) : whole,
    );
  };
  const { outcome, errors } = translated;
  const [input, output] = [written.input.map(plainOf), written.output.map(plainOf)];
  return { ...written, input, output, outcome, errors, values: values.all };
}
