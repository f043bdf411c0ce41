/** The `training` workload: workers train a model by themselves, and clients keep reading their parameters. */

import { timedReadsEverywhere } from '../final-reads.ts';
import { unfolded } from '../mix.ts';
import { nodeClient } from '../node-client.ts';
import { notRefuted } from '../promises.ts';
import type { Workload } from '../workload.ts';
import { training as checker } from './checker.ts';

const key = 'model';

export const training: Workload = {
  name: 'training',
  description: 'workers train one model together; each shows what it has after a step',
  operatesOn: 'other',
  needs: ['read'],
  generator: () => unfolded<null>(null, () => [{ f: 'read', key, value: null }, null]),
  // Training goes on, so the responses never stop changing.
  finalGenerator: ({ nodes }, used) => timedReadsEverywhere(nodes, used),
  open: nodeClient,
  promise: notRefuted(checker()),
  checkers: () => [checker()],
};
