/**
 * The `txn-rw-register` workload: transactions of two reads or writes over groups of three registers. Every written
 * value is unique. Each group is replaced after some transactions, so that its history stays short enough to check.
 */

import { countingLosses, updates } from '../../checkers/data/updates.ts';
import { linearizable } from '../../checkers/linearizability/linearizable.ts';
import { anyRegisters as model } from '../../checkers/models/multi-register.ts';
import { random } from '../core/random.ts';
import { lift } from './generator/index.ts';
import type { History, Json, Process } from '../history/operation.ts';
import { finalTransactions } from './final-reads.ts';
import { linearizableAs } from './promises.ts';
import { requestClient } from './request-client.ts';
import type { Workload, WorkloadOptions } from './workload.ts';
import { keysOf, transactionReads } from './reads.ts';
import { transactionContention } from './contention.ts';
import type { Finding } from '../../checkers/finding.ts';
import type { LinearizableVerdict } from '../../checkers/linearizability/verdict.ts';
import type { Checker } from '../../checkers/verdict.ts';
import { count } from '../history/format.ts';
import { transactionAccesses } from './accesses.ts';

const ownKeys = 3;
const ownTransactions = 60;
const ownReads = 0.5;
const ownLength = 2;

/** The `ordinal`-th transaction, which touches no key twice in a row. Pure. */
function transaction({ seed, mix = {}, valueOffset = 0 }: WorkloadOptions, ordinal: number): Json {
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
    draw.next() < reads
      ? ['r', `k${group + key}`, null]
      : ['w', `k${group + key}`, valueOffset + transactionLength * ordinal + i],
  );
}

/** Gives each transaction the key of its group. No transaction touches two groups. */
export function byGroups(history: History): History {
  const parents = new Map<string, string>();
  const groupOf = (key: string): string => {
    const parent = parents.get(key) ?? key;
    return parent === key ? key : groupOf(parent);
  };
  for (const [first = '', ...others] of history.map(keysOf))
    for (const key of others) parents.set(groupOf(key), groupOf(first));
  const current = new Map<Process, string>();
  return history.map((operation) => {
    const { process, type } = operation;
    if (process === 'nemesis') return operation;
    if (type === 'invoke') current.set(process, groupOf(keysOf(operation)[0] ?? ''));
    return { ...operation, key: current.get(process) ?? '' };
  });
}

function withoutGroup({ smallest = null, ...finding }: Finding): Finding {
  const operations = smallest?.operations.map(({ key: _group, ...operation }) => operation) ?? [];
  return { ...finding, key: null, smallest: smallest && { ...smallest, operations } };
}

/**
 * Overlapping writes leave retired keys in several possible states, which multiply in a search of the whole history.
 * Linearizability is local, so each group is checked by itself.
 */
function strictlySerializable(budgetMs: number): Checker<LinearizableVerdict> {
  const whole = linearizable(model, { budgetMs });
  return {
    ...whole,
    ofLess: updates,
    summary: ({ operations }) => `${count(operations, 'transaction')} have a valid linearization.`,
    check(history) {
      const verdict = whole.check(byGroups(history));
      // The run's own operations have no key.
      return { ...verdict, findings: verdict.findings.map(withoutGroup) };
    },
  };
}

export const txnRwRegister: Workload = {
  name: 'txn-rw-register',
  description: 'transactions of reads and writes over a few registers; strictly serializable',
  onRequest: true,
  operatesOn: 'transactions',
  needs: ['txn'],
  updates: ['txn'],
  contention: transactionContention,
  mixes: ['reads', 'activeKeys', 'operationsPerKey', 'transactionLength'],
  generator: (options) => lift((_context, ordinal) => ({ f: 'txn', value: transaction(options, ordinal) })),
  reads: transactionReads,
  accessesOf: transactionAccesses,
  finalGenerator: (options, keys) => finalTransactions(options, keys, 1),
  open: requestClient,
  promise: linearizableAs(model),
  checkers: (budgetMs) => [countingLosses(strictlySerializable(budgetMs))],
};
