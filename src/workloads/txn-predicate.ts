/**
 * The `txn-predicate` workload: transactions that select rows by a range of keys or of values, and insert and delete
 * rows. It provokes phantoms, predicate-many-preceders and write skew on predicates.
 *
 * A few transactions in a row share a group of keys and values, and select only within it, so that they conflict and
 * their results stay small. A key is inserted at most once: databases differ in what an insert does to a row that
 * another transaction has deleted.
 */

import { updates } from '../../checkers/data/updates.ts';
import { isolation } from '../../checkers/spectrum/isolation.ts';
import type { Checker, LesserPromise } from '../../checkers/verdict.ts';
import type { RowOperation } from '../definitions/server.ts';
import { isList } from '../core/json.ts';
import { random } from '../core/random.ts';
import type { Json, Operation } from '../history/operation.ts';
import { finalTransactions } from './final-reads.ts';
import { lift } from './generator/index.ts';
import { passes } from './promises.ts';
import { requestClient } from './request-client.ts';
import type { Workload } from './workload.ts';
import { transactionReads } from './reads.ts';
import { transactionContention } from './contention.ts';

const groupSize = 12;
/** The values of a group. A predicate selects a half of them, or all. */
const valuesPerGroup = 100;
/** The number of keys in each final transaction. */
const finalReads = 24;

/** The key that the `ordinal`-th transaction may insert. Keys have one length, so every collation sorts them alike. */
const keyOf = (ordinal: number): string => `r${String(ordinal).padStart(8, '0')}`;

/** The group of a micro-operation; null for a final read, which may span several. */
export function groupOf(micro: Json): number | null {
  const [f, operand] = micro as unknown as RowOperation;
  if (f === 'r') return null;
  if (f === 'rp') return Math.floor(operand[1][1] / valuesPerGroup);
  return Math.floor(Number((f === 'scan' ? operand[0] : operand).slice(1)) / groupSize);
}

/** The `ordinal`-th transaction. Pure. */
function transaction(seed: number, ordinal: number): readonly RowOperation[] {
  const draw = random(seed, 'txn-predicate', ordinal);
  const group = Math.floor(ordinal / groupSize);
  const [first, least] = [group * groupSize, group * valuesPerGroup];
  const select = (): RowOperation => {
    if (draw.next() < 0.5) return ['scan', [keyOf(first), keyOf(first + groupSize - 1)], null];
    const half = valuesPerGroup / 2;
    const [from, to] = draw.pick([[0, half] as const, [half, valuesPerGroup] as const, [0, valuesPerGroup] as const]);
    return ['rp', ['and', ['>=', least + from], ['<', least + to]], null];
  };
  const insert: RowOperation = ['insert', keyOf(ordinal), least + draw.int(valuesPerGroup)];
  const remove: RowOperation = ['delete', keyOf(first + draw.int(Math.max(1, ordinal - first))), null];
  const repeated = select();
  return draw.pick([
    [insert],
    [select(), insert],
    [select(), insert],
    [select(), remove],
    [repeated, repeated],
    [select(), select(), select()],
  ]);
}

/** Weaker levels allow stale final reads, so lost rows need a check of their own. To it, an insert is a key's only write. */
function lostRows(promise: LesserPromise): Checker {
  const { check, ...rest } = updates(promise);
  const asWrite = (micro: Json): Json => (isList(micro) && micro[0] === 'insert' ? ['w', ...micro.slice(1)] : micro);
  const withWrites = (operation: Operation): Operation =>
    isList(operation.value) ? { ...operation, value: operation.value.map(asWrite) } : operation;
  return { ...rest, check: (history) => check(history.map(withWrites)), ofLess: lostRows };
}

const level = 'strict-serializable';

export const txnPredicate: Workload = {
  name: 'txn-predicate',
  description:
    'transactions that select by ranges, insert and delete; strictly serializable, or as the system promises',
  onRequest: true,
  operatesOn: 'transactions',
  needs: ['txn'],
  updates: ['txn'],
  contention: transactionContention,
  generator: ({ seed }) => lift((_context, ordinal) => ({ f: 'txn', value: transaction(seed, ordinal) })),
  reads: transactionReads,
  finalGenerator: (options, keys) => finalTransactions(options, keys, finalReads),
  open: requestClient,
  promise: passes(isolation(level), { mayLackReads: true }),
  checkers: (timeBudgetMs) => [{ ...isolation(level, { timeBudgetMs }), ofLess: lostRows }],
};
