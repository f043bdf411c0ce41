/**
 * A suite for etcd with two workloads of its own, and a nemesis that follows a script.
 * `npx clew test-all ./examples/jepsen/etcd.clew.ts --faults island`
 */

import { faultScript } from 'clew/fault';
import { defineSystem } from 'clew/system';
import { cluster } from './cluster.ts';
import { tables } from './tables.ts';
import { versioned } from './versioned.ts';

const island = faultScript({
  name: 'island',
  description: 'isolates the leader, and restarts the other nodes meanwhile',
  repeats: true,
  steps: [
    { start: 'partition:leader' },
    { waitS: 4 },
    { start: 'kill', at: 'others', forS: 1 },
    { waitS: 4 },
    { stop: 'partition' },
    { waitS: 3 },
  ],
});

export const system = defineSystem({
  ...cluster,
  name: 'etcd-suite',
  workloads: [versioned, tables],
  survives: ['partition', 'kill', 'pause', island],
});
