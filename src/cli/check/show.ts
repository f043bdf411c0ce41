/** `--show`: prints the first operations of a history as they were parsed. */

import { operationReader } from '../../../checkers/models/model.ts';
import { REQUEST } from '../../../checkers/models/requests.ts';
import { describeRequest } from '../../../checkers/models/store.ts';
import { formatValue } from '../../core/json.ts';
import { ABSENT, NEVER, outcomes, type HistoryColumns } from '../../history/columns.ts';
import { historyOf } from '../../history/history-of.ts';
import { duration } from '../../history/format.ts';
import type { ColumnsRead } from '../../history/read-columns.ts';
import { labelsOf, type LineLabel } from '../../history/line-label.ts';

const endings: Readonly<Record<number, string>> = {
  [outcomes.ok]: '',
  [outcomes.info]: 'outcome unknown',
  [outcomes.mismatch]: 'comparison failed',
  [outcomes.fail]: 'failed',
};

/** One line per operation: its lines in the file, client, request, result and times. */
export function shownOperations(
  read: Pick<ColumnsRead, 'columns' | 'lineOf' | 'fileOf'>,
  most: number,
): readonly string[] {
  const { columns } = read;
  const lineOf = labelsOf(read);
  const rows = Array.from({ length: Math.min(most, columns.count) }, (_, row) => cellsOf(columns, row, lineOf));
  const widths = [0, 1, 2, 3].map((column) => Math.max(0, ...rows.map((row) => (row[column] ?? '').length)));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

function cellsOf(columns: HistoryColumns, row: number, lineOf: (position: number) => LineLabel): readonly string[] {
  const { process, f, key, outcome, invoked, completed, invokedAt, completedAt, names, keys, errors } = columns;
  const [invocation, answered] = historyOf(columns, [row]);
  const from = lineOf(invoked[row] as number);
  const to = completed[row] === NEVER ? from : lineOf(completed[row] as number);
  const keyed = (key[row] as number) < 0 ? '' : ` ${keys[key[row] as number] ?? ''}`;
  const request = names[f[row] as number] === REQUEST ? describeRequest(operationReader(columns)(row)) : null;
  const argument = invocation?.value ?? null;
  const input = argument === null ? '' : ` ${formatValue(argument)}`;
  const isOk = outcome[row] === outcomes.ok;
  const output =
    isOk && answered !== undefined && (columns.output[row] !== ABSENT || invocation?.value === null)
      ? `= ${formatValue(answered.value)}`
      : '';
  const error = errors.get(row);
  const ending = `${endings[outcome[row] as number] ?? ''}${error === undefined ? '' : ` (${error})`}`;
  const [begin, end] = [invokedAt[row] as number, completedAt[row] as number];
  const time = Number.isNaN(begin) ? '' : `${duration(begin)} to ${Number.isNaN(end) ? 'never' : duration(end)}`;
  return [
    from === to ? `line ${from}` : `lines ${from} and ${to}`,
    `client ${process[row]}`,
    request ?? `${names[f[row] as number] ?? ''}${keyed}${input}`,
    isOk ? (request === null ? output : '') : ending,
    time,
  ];
}
