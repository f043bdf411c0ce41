/** The `deliveries` workload: broadcasts, and reads of what a node has delivered. */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { finalReadsEverywhere } from '../final-reads.ts';
import { mixesOfKeys, readsAndUpdates, type ReadsAndUpdates } from '../mix.ts';
import { nodeClient } from '../node-client.ts';
import { passes } from '../promises.ts';
import type { Workload } from '../workload.ts';
import { deliveriesKind } from './checker.ts';

const messages: ReadsAndUpdates = {
  name: 'deliveries',
  keys: { active: 3, operations: 60, prefix: 'topic' },
  reads: 0.4,
  read: { f: 'read' },
  update: (ordinal) => ({ f: 'send', value: ordinal }),
};

/** The last reads come at least two seconds after the last message. */
const settlesWithinS = 1.9;

export const deliveries: Workload = {
  name: 'deliveries',
  description: 'messages to all nodes, and what each of them has delivered',
  operatesOn: 'other',
  needs: ['read', 'send'],
  comparesNodes: true,
  mixes: mixesOfKeys,
  operationsPerKey: [20, 40, 80],
  generator: (options) => readsAndUpdates(messages, options),
  finalGenerator: ({ nodes, lost }, used) => finalReadsEverywhere(nodes, used, lost),
  open: nodeClient,
  promise: passes(checkerOf('deliveries', deliveriesKind)),
  checkers: () => [checkerOf('deliveries', deliveriesKind, { settlesWithinS })],
};
