/** Reads a history as transactions on rows, each a list of statements, and the rows that exist before them. */

import { canonical, equal, isList, jsonText, formatValue, type Json } from '../../../src/core/json.ts';
import { NEVER, outcomes, type HistoryColumns } from '../../../src/history/columns.ts';
import { accessCalls, type NoAccess } from '../../dependencies/accesses.ts';
import { isNumeric, numberOfKey } from '../../../src/history/conditions.ts';
import { initOfKey, isPerKey, type Init } from '../../models/init.ts';
import { isTransaction } from '../../models/micro-operations.ts';
import { rowsIn, statementsOf, type Statement } from '../../../src/history/statements.ts';
import { earliestStarts } from '../../../src/history/ties.ts';

export interface Transaction {
  /** Its row in the columns. */
  readonly row: number;
  readonly process: number;
  readonly outcome: 'ok' | 'info' | 'fail';
  /** Positions in the history. `completed` is `NEVER` unless the outcome is `ok`. */
  readonly invoked: number;
  readonly completed: number;
  /** Other processes' transactions precede it in real time if they completed before this position. */
  readonly earliestStart: number;
  /** Those of the completion if the outcome is `ok`, otherwise those of the invocation. */
  readonly statements: readonly Statement[];
}

export interface RowHistory {
  /** In the order of their invocations. */
  readonly transactions: readonly Transaction[];
  /** The initial value of every key that the history names; null is absent. */
  readonly initial: ReadonlyMap<string, Json>;
  /** The rows in the columns of Elle's `init` operations. */
  readonly initRows: readonly number[];
  /** The kinds of change that report a failure somewhere, so that one without a result may have failed too. */
  readonly failing: ReadonlySet<Statement['kind']>;
  readonly isUntimed: boolean;
}

/** `rows` selects the operations, in increasing order. */
export function rowHistory(
  columns: HistoryColumns,
  init: Init,
  rows: Iterable<number> = columns.f.subarray(0, columns.count).keys(),
): RowHistory | NoAccess {
  const { names, f, input, output, outcome, values } = columns;
  const transactions: Transaction[] = [];
  const initial = new Map<string, Json>(isPerKey(init) ? init : []);
  const initRows: number[] = [];
  const starts = earliestStarts(columns);
  const failing = new Set<Statement['kind']>();
  const name = (key: string): void => {
    if (!initial.has(key)) initial.set(key, initOfKey(init, key));
  };
  for (const row of rows) {
    const isOk = outcome[row] === outcomes.ok;
    if (names[f[row] as number] === 'init') {
      const given = rowsIn(values[input[row] as number] ?? values[output[row] as number] ?? {});
      if (given === undefined || !isOk || transactions.length > 0)
        return refusal(row, 'an init takes {key: value, …}, and has to succeed before the first transaction');
      for (const [key, value] of given) initial.set(key, value);
      initRows.push(row);
      continue;
    }
    const statements = statementsOfRow(columns, row);
    if (typeof statements === 'string') return refusal(row, statements);
    for (const statement of statements) {
      if (statement.kind === 'select') for (const [key] of statement.rows ?? []) name(key);
      else name(statement.key);
      if ('isApplied' in statement && statement.isApplied === false) failing.add(statement.kind);
    }
    transactions.push({
      row,
      process: columns.process[row] as number,
      outcome: isOk ? 'ok' : outcome[row] === outcomes.info ? 'info' : 'fail',
      invoked: columns.invoked[row] as number,
      completed: isOk ? (columns.completed[row] as number) : NEVER,
      earliestStart: starts[row] as number,
      statements,
    });
  }
  const history = { transactions, initial, initRows, failing, isUntimed: columns.isUntimed === true };
  return mixedKeys(history) ?? unclearInsert(history) ?? withCounts(history);
}

const refusal = (row: number, objection: string): NoAccess => ({ kind: 'objection', row, objection });

function statementsOfRow(columns: HistoryColumns, row: number): readonly Statement[] | string {
  const { names, f, keys, input, output, outcome, values } = columns;
  const name = names[f[row] as number] as string;
  const isOk = outcome[row] === outcomes.ok;
  const argument = values[input[row] as number] ?? null;
  const result = values[output[row] as number] ?? null;
  if (isTransaction(name)) {
    const invoked = statementsOf(argument);
    if (!isOk || typeof invoked === 'string') return invoked;
    const done = isList(result) ? statementsOf(result) : [];
    if (typeof done === 'string') return done;
    const at = invoked.findIndex((statement, i) => !agree(statement, done[i]));
    if (at >= 0 || done.length !== invoked.length) {
      const [a, b] = [argument, result].map((list) => (at >= 0 && isList(list) ? (list[at] ?? list) : list));
      return `a txn of ${formatValue(a ?? null)} can't complete with ${formatValue(b ?? null)}`;
    }
    const open = done.findIndex((statement) => statement.kind === 'select' && statement.rows === null);
    if (open < 0) return done;
    return `${jsonText((result as readonly Json[])[open])} succeeded without a result: write {} if it found no rows`;
  }
  const call = name === 'insert' ? name : accessCalls.of(name);
  if (call === undefined) return `transactions are made of reads and writes; "${name}" is neither`;
  const key = keys[columns.key[row] as number];
  if (key === undefined) return `a ${name} among transactions needs a key`;
  if (call === 'read') return [{ kind: 'read', key, value: result }];
  const change = { kind: 'write', key, isApplied: null } as const;
  if (call !== 'cas') return [{ ...change, value: call === 'delete' ? null : argument }];
  const [from, to, ...more] = isList(argument) ? argument : [];
  if (from === undefined || to === undefined || more.length > 0) return 'a cas takes a pair [from, to]';
  return [
    { kind: 'read', key, value: from },
    { ...change, value: to },
  ];
}

function agree(invoked: Statement, done: Statement | undefined): boolean {
  if (invoked.kind === 'select') return done?.kind === 'select' && done.condition.text === invoked.condition.text;
  if (done?.kind !== invoked.kind || done.key !== invoked.key) return false;
  return invoked.kind === 'read' || done.value === invoked.value || canonical(done.value) === canonical(invoked.value);
}

/**
 * Refuses an insert of unknown outcome into a row that its transaction has just written, if inserts may fail. The row
 * may hold either value then, and the search knows one version for each transaction and key.
 */
function unclearInsert({ transactions, failing }: RowHistory): NoAccess | null {
  for (const { row, outcome, statements } of failing.has('insert') ? transactions : []) {
    const written = new Map<string, Json>();
    for (const one of outcome === 'info' ? statements : []) {
      if (one.kind === 'select' || one.kind === 'read') continue;
      if (one.kind === 'insert' && (written.get(one.key) ?? null) !== null)
        return refusal(
          row,
          `its outcome is unknown, and so is whether its insert replaced its own write of ${one.key}`,
        );
      written.set(one.key, one.value);
    }
  }
  return null;
}

/** Refuses a range of numbers if some key is not a number, since the history does not say where that key belongs. */
function mixedKeys({ transactions, initial }: RowHistory): NoAccess | null {
  const scan = transactions.find(({ statements }) =>
    statements.some((statement) => statement.kind === 'select' && isNumeric(statement.condition)),
  );
  const key = scan === undefined ? undefined : [...initial.keys()].find((one) => numberOfKey(one) === null);
  if (scan === undefined || key === undefined) return null;
  return refusal(scan.row, `a scan has numbers as its bounds, but the key ${formatValue(key)} is not a number`);
}

/**
 * A delete that returned 0 or 1 gives a count of rows, unless the row may have held that value. Then 1 still means
 * that it found a row, but 0 is ambiguous.
 */
function withCounts(history: RowHistory): RowHistory | NoAccess {
  const isCount = (one: Statement): boolean =>
    one.kind === 'delete' && one.isApplied === null && (one.found === 0 || one.found === 1);
  if (!history.transactions.some(({ statements }) => statements.some(isCount))) return history;
  const zeros = new Set([...history.initial].flatMap(([key, value]) => (value === 0 ? [key] : [])));
  for (const { statements } of history.transactions) {
    for (const one of statements) if (one.kind !== 'select' && equal(one.value, 0)) zeros.add(one.key);
  }
  const transactions: Transaction[] = [];
  for (const transaction of history.transactions) {
    const statements: Statement[] = [];
    for (const one of transaction.statements) {
      if (one.kind !== 'delete' || !isCount(one)) statements.push(one);
      else if (one.found === 1 || !zeros.has(one.key))
        statements.push({ kind: 'delete', key: one.key, value: null, isApplied: one.found === 1 });
      else
        return refusal(
          transaction.row,
          `a delete of ${one.key} returned 0, which may be the value or the number of rows: write true or false for whether it found a row`,
        );
    }
    transactions.push({ ...transaction, statements });
  }
  return { ...history, transactions };
}
