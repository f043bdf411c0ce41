/**
 * Backs etcd up while clients write, and restores the backup after a crash of the leader.
 * `npx clew test ./examples/jepsen/backup.clew.ts`
 */

import { faultScript } from 'clew/fault';
import { defineSystem } from 'clew/system';
import { commands, counters } from './backup.ts';
import { cluster } from './cluster.ts';

const backup = faultScript({
  name: 'backup',
  description: 'takes a backup, kills the leader, and restores the backup',
  steps: [
    { waitS: 1 },
    { start: 'back-up', forS: 2 },
    { start: 'kill:leader', forS: 7 },
    { waitS: 2 },
    { start: 'restore', forS: 1 },
  ],
});

export const system = defineSystem({
  ...cluster,
  name: 'etcd-backup',
  workloads: [counters],
  faultCommands: commands,
  survives: [backup],
});
