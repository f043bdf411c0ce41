/**
 * The `append` workload: appends of unique elements and reads of the whole list, over many keys. A list records its own
 * history, so the next read exposes a lost, duplicated or reordered element.
 */

import { append as appendChecker } from '../../checkers/append.ts';
import { linearizable } from '../../checkers/linearizability/linearizable.ts';
import { appendList as model } from '../../checkers/models/append-list.ts';
import { finalReads } from './final-reads.ts';
import { mixesOfKeys, readsAndUpdates, type ReadsAndUpdates } from './mix.ts';
import { linearizableKeys } from './promises.ts';
import { plainRead, plainUpdate } from './declarations.ts';
import { declaring } from './request-client.ts';
import type { Workload } from './workload.ts';
import { plainReads } from './reads.ts';
import { contentionOf } from './contention.ts';
import { plainAccesses } from './accesses.ts';

const appends: ReadsAndUpdates = {
  name: 'append',
  keys: { active: 5, operations: 120 },
  reads: 0.4,
  read: { f: 'read' },
  update: (_ordinal, value) => ({ f: 'append', value }),
};

export const append: Workload = {
  name: 'append',
  description: 'appends to and reads of many lists; linearizable by key, nothing lost, nothing twice',
  operatesOn: 'collections',
  needs: ['read', 'append'],
  mixes: mixesOfKeys,
  ...declaring({ read: plainRead, append: plainUpdate }),
  contention: contentionOf('append'),
  finalConflicts: { updates: ['append'] },
  generator: (options) => readsAndUpdates(appends, options),
  reads: { ...plainReads, showsAllUpdates: true },
  accessesOf: plainAccesses({ read: 'read', append: 'add' }),
  finalGenerator: (options, keys) => finalReads(options, keys, 'list'),
  promise: linearizableKeys,
  checkers: (budgetMs) => [linearizable(model, { budgetMs }), appendChecker()],
};
