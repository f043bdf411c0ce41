/**
 * Long forks: keys in groups, each written once, and transactions that read a whole group. Two readers must not see two writes in
 * opposite orders.
 */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { updates } from '../../../checkers/data/updates.ts';
import { random } from '../../core/random.ts';
import { lift } from '../generator/index.ts';
import { finalTransactions } from '../final-reads.ts';
import { passes } from '../promises.ts';
import { requestClient } from '../request-client.ts';
import type { Workload } from '../workload.ts';
import { longForkKind } from './checker.ts';
import { transactionAccesses } from '../accesses.ts';

const keysOfGroup = 3;
/** One in this many operations is a write. */
const writeEvery = 5;
/** Reads go to this many of the latest groups. */
const groupsRead = 4;

/** The number of keys in each final transaction. */
const finalReads = 10 * keysOfGroup;

const keyOf = (number: number): string => `k${number}`;

const checker = checkerOf('long-fork', longForkKind);

export const longFork: Workload = {
  name: 'long-fork',
  description: 'transactions that write one key or read a group of keys; all readers see the writes in one order',
  onRequest: true,
  operatesOn: 'transactions',
  needs: ['txn'],
  generator: ({ seed }) =>
    lift((_context, ordinal) => {
      const written = Math.floor(ordinal / writeEvery);
      if (ordinal % writeEvery === 0) return { f: 'txn', value: [['w', keyOf(written), 1]] };
      const latest = Math.floor(written / keysOfGroup);
      const group = Math.max(0, latest - random(seed, 'long-fork', ordinal).int(groupsRead));
      const keys = Array.from({ length: keysOfGroup }, (_, i) => keyOf(group * keysOfGroup + i));
      return { f: 'txn', value: keys.map((key) => ['r', key, null]) };
    }),
  accessesOf: transactionAccesses,
  finalGenerator: (options, keys) => finalTransactions({ ...options, isLess: true }, keys, finalReads),
  open: requestClient,
  promise: passes(checker),
  checkers: () => [checker, updates({ mayLose: false })],
};
