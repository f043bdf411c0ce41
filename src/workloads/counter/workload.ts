/** The `counter` workload: increments and reads of many keys. */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { finalReadsByAll } from '../final-reads.ts';
import { mixesOfKeys, readsAndUpdates, type ReadsAndUpdates } from '../mix.ts';
import { passes } from '../promises.ts';
import { plainRead, plainUpdate } from '../declarations.ts';
import { declaring } from '../request-client.ts';
import type { Workload } from '../workload.ts';
import { counterKind, pnCounterKind, settledCounter } from './checker.ts';
import { plainReads } from '../reads.ts';
import { contentionOf } from '../contention.ts';
import { plainAccesses } from '../accesses.ts';

/** Powers of two, so that the difference in a wrong sum shows which increment is missing, as long as few are. */
const amounts = [1, 2, 4, 8, 16, 32];

const increments: ReadsAndUpdates = {
  name: 'counter',
  keys: { active: 3, operations: 120, prefix: 'counter' },
  reads: 0.4,
  read: { f: 'read' },
  update: (ordinal) => ({ f: 'increment', value: amounts[ordinal % amounts.length] ?? 1 }),
};

export const counter: Workload = {
  name: 'counter',
  description: 'increments and reads of many counters; every acknowledged increment counts, and counts once',
  onRequest: true,
  operatesOn: 'other',
  needs: ['read', 'increment'],
  mixes: mixesOfKeys,
  ...declaring({ read: plainRead, increment: plainUpdate }),
  contention: contentionOf('increment'),
  finalConflicts: { updates: ['increment'] },
  generator: (options) => readsAndUpdates(increments, options),
  reads: plainReads,
  accessesOf: plainAccesses({ read: 'read', increment: 'increment' }),
  finalGenerator: (options, keys) => finalReadsByAll(options, keys, 'counter'),
  promise: passes(checkerOf('counter', counterKind)),
  checkers: () => [
    { ...checkerOf('counter', counterKind), holdsIf: 'linearizable' },
    {
      ...checkerOf('pn-counter', pnCounterKind),
      ofLess: (promise) => checkerOf('pn-counter', settledCounter(promise)),
    },
  ],
};
