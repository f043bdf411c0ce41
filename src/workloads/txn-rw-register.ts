/**
 * The `txn-rw-register` workload: transactions of two reads or writes over groups of three registers. Every written
 * value is unique. Each group is replaced after some transactions, so that its history stays short enough to check.
 */

import { updates } from '../../checkers/data/updates.ts';
import { linearizable } from '../../checkers/linearizability/linearizable.ts';
import { anyRegisters as model } from '../../checkers/models/multi-register.ts';
import { random } from '../core/random.ts';
import { lift } from './generator/index.ts';
import type { Json } from '../history/operation.ts';
import { finalTransactions } from './final-reads.ts';
import { linearizableAs } from './promises.ts';
import { requestClient } from './request-client.ts';
import type { Workload, WorkloadMix } from './workload.ts';
import { transactionReads } from './reads.ts';
import { transactionContention } from './contention.ts';

const ownKeys = 3;
const ownTransactions = 60;
const ownReads = 0.5;
const ownLength = 2;

/** The `ordinal`-th transaction, which touches no key twice in a row. Pure. */
function transaction(seed: number, ordinal: number, mix: WorkloadMix = {}): Json {
  const { reads = ownReads, activeKeys = ownKeys, transactionLength = ownLength, operationsPerKey } = mix;
  const transactions =
    operationsPerKey === undefined ? ownTransactions : Math.ceil((operationsPerKey * activeKeys) / transactionLength);
  const draw = random(seed, 'txn-rw-register', ordinal);
  const group = Math.floor(ordinal / transactions) * activeKeys;
  const keys = [draw.int(activeKeys)];
  while (keys.length < transactionLength) {
    keys.push(((keys.at(-1) ?? 0) + 1 + draw.int(activeKeys - 1)) % activeKeys);
  }
  return keys.map((key, i) =>
    draw.next() < reads ? ['r', `k${group + key}`, null] : ['w', `k${group + key}`, transactionLength * ordinal + i],
  );
}

export const txnRwRegister: Workload = {
  name: 'txn-rw-register',
  description: 'transactions of reads and writes over a few registers; strictly serializable',
  onRequest: true,
  needs: ['txn'],
  updates: ['txn'],
  contention: transactionContention,
  mixes: ['reads', 'activeKeys', 'operationsPerKey', 'transactionLength'],
  generator: ({ seed, mix }) => lift((_context, ordinal) => ({ f: 'txn', value: transaction(seed, ordinal, mix) })),
  reads: transactionReads,
  finalGenerator: (options, keys) => finalTransactions(options, keys, 1),
  open: requestClient,
  promise: linearizableAs(model),
  checkers: (budgetMs) => [{ ...linearizable(model, { budgetMs }), ofLess: updates }],
};
