/** Sets: adds of new elements and reads of the whole set, over many keys. */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { updates } from '../../../checkers/data/updates.ts';
import { linearizable } from '../../../checkers/linearizability/linearizable.ts';
import { set as model } from '../../../checkers/models/set.ts';
import { finalReadsByAll } from '../final-reads.ts';
import { mixesOfKeys, readsAndUpdates, type ReadsAndUpdates } from '../mix.ts';
import { linearizableAs } from '../promises.ts';
import { plainRead, plainUpdate } from '../declarations.ts';
import { declaring } from '../request-client.ts';
import type { Workload } from '../workload.ts';
import { setFullKind } from './checker.ts';
import { plainReads } from '../reads.ts';
import { contentionOf } from '../contention.ts';
import { plainAccesses } from '../accesses.ts';

const adds: ReadsAndUpdates = {
  name: 'set',
  keys: { active: 3, operations: 120, prefix: 'set' },
  reads: 0.3,
  read: { f: 'read' },
  update: (_ordinal, value) => ({ f: 'add', value }),
};

export const set: Workload = {
  name: 'set',
  description: 'adds to and reads of many sets; linearizable by key, nothing lost',
  onRequest: true,
  operatesOn: 'collections',
  needs: ['read', 'add'],
  mixes: mixesOfKeys,
  ...declaring({ read: plainRead, add: plainUpdate }),
  contention: contentionOf('add'),
  finalConflicts: { updates: ['add'] },
  generator: (options) => readsAndUpdates(adds, options),
  reads: { ...plainReads, showsAllUpdates: true },
  accessesOf: plainAccesses({ read: 'read', add: 'add' }),
  finalGenerator: (options, keys) => finalReadsByAll(options, keys, 'set'),
  promise: linearizableAs(model),
  checkers: (budgetMs) => [
    linearizable(model, { budgetMs }),
    { ...checkerOf('set-full', setFullKind), ofLess: updates },
  ],
};
