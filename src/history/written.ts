/**
 * The two readings of a history. Readers translate other tools' names, arguments and results into those of the bundled
 * models, and the columns hold that translation. Where it changed an operation, they also keep what was written.
 */

import { placeIn } from '../core/arrays.ts';
import { outcomes, type HistoryColumns } from './columns.ts';
import type { Json } from './operation.ts';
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
