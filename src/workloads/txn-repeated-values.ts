/**
 * The `txn-repeated-values` workload: transactions on registers that hold one of three values, as flags and states do.
 * A store that detects conflicts by comparing values, or that skips a write of the current value, is right while all
 * values are unique, and wrong here.
 */

import { updates } from '../../checkers/data/updates.ts';
import { isolation } from '../../checkers/spectrum/isolation.ts';
import type { MicroOperation } from '../definitions/server.ts';
import { random } from '../core/random.ts';
import { finalTransactions } from './final-reads.ts';
import { lift } from './generator/index.ts';
import { passes } from './promises.ts';
import { requestClient } from './request-client.ts';
import type { Workload } from './workload.ts';
import { transactionReads } from './reads.ts';
import { transactionContention } from './contention.ts';

/** Each write of a value is another possible source of a read, so a pair of keys is replaced after so many transactions. */
const groupSize = 8;
const values = 3;
const finalReads = 2;

/** The `ordinal`-th transaction. Pure. */
function transaction(seed: number, ordinal: number): readonly MicroOperation[] {
  const draw = random(seed, 'txn-repeated-values', ordinal);
  const first = 2 * Math.floor(ordinal / groupSize);
  const [a = '', b = ''] = draw.shuffle([`k${first}`, `k${first + 1}`]);
  const read = (key: string): MicroOperation => ['r', key, null];
  const write = (key: string): MicroOperation => ['w', key, draw.int(values)];
  return draw.pick([
    [write(a), write(b)],
    [read(a), write(a)],
    [read(a), read(b), write(a)],
    [read(a), read(b), read(a)],
  ]);
}

const level = 'strict-serializable';

export const txnRepeatedValues: Workload = {
  name: 'txn-repeated-values',
  description: 'transactions on registers with few values; strictly serializable, or as the system promises',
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
  checkers: (timeBudgetMs) => [{ ...isolation(level, { timeBudgetMs }), ofLess: updates }],
};
