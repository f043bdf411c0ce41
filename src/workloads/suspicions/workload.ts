/**
 * The `suspicions` workload: clients keep asking each node which others it suspects, until a while after the last
 * fault.
 */

import type { Generator } from '../generator/generator.ts';
import { eachThread, lift, phases, sleep } from '../generator/index.ts';
import { unfolded } from '../mix.ts';
import { nodeClient } from '../node-client.ts';
import { notRefuted } from '../promises.ts';
import type { Workload } from '../workload.ts';
import { suspicions as checker } from './checker.ts';
import { suspicionsPicture } from './picture.ts';

const read = { f: 'read', value: null } as const;
const round: Generator = eachThread(lift([read]));
const pause: Generator = eachThread(sleep(0.5));

export const suspicions: Workload = {
  name: 'suspicions',
  description: 'each node reports which others it suspects to be down; compared with the injected faults',
  isStateless: true,
  operatesOn: 'other',
  needs: ['read'],
  comparesNodes: true,
  generator: () => unfolded<null>(null, () => [read, null]),
  finalGenerator: () => phases(eachThread(sleep(1.5)), round, pause, round, pause, round),
  open: nodeClient,
  promise: notRefuted(checker()),
  checkers: () => [checker()],
  picture: suspicionsPicture,
};
