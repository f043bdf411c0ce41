/** The `snapshots` workload: clients request global snapshots from any node, possibly several at a time. */

import { lift } from '../generator/index.ts';
import { unfolded } from '../mix.ts';
import { nodeClient } from '../node-client.ts';
import { notRefuted } from '../promises.ts';
import type { Workload } from '../workload.ts';
import { snapshots as checker } from './checker.ts';

const snapshot = { f: 'snapshot', value: null } as const;

export const snapshots: Workload = {
  name: 'snapshots',
  description: 'snapshots of all nodes, while tokens move between them; each snapshot must contain every token',
  isStateless: true,
  operatesOn: 'other',
  needs: ['snapshot'],
  generator: () => unfolded<null>(null, () => [snapshot, null]),
  finalGenerator: () => lift([snapshot, snapshot]),
  isFinalRead: ({ f }) => f === 'snapshot',
  open: nodeClient,
  promise: notRefuted(checker()),
  checkers: () => [checker()],
};
