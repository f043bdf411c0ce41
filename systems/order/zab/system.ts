/** Zab as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { keyValueWorkloads } from '../../machines/key-value.ts';
import { LocalReads } from '../../machines/local-reads.ts';
import { replicated } from '../../parts/order.ts';
import { sameOrder } from '../../parts/same-order.ts';
import { sameAnswers } from '../../parts/same-answers.ts';
import { sameState } from '../../parts/same-state.ts';
import { idiom } from './idiom.ts';
import { invariants } from './invariants.ts';
import type { ZabMessage } from './messages.ts';
import { mutants } from './mutants.ts';
import { Zab } from './zab.ts';

const minority = (nodes: number): number => Math.floor((nodes - 1) / 2);

export const system: System<ZabMessage> = {
  name: 'zab',
  description: 'key-value store on the atomic broadcast of ZooKeeper',
  promise:
    'writes and reads after a sync are linearizable, local reads sequential; available while a majority of the processes are connected',
  paper: 'Junqueira, Reed and Serafini, Zab: High-performance broadcast for primary-backup systems (2011)',
  workloads: [...keyValueWorkloads, 'local-reads'],
  consistency: (workload) => (workload === 'local-reads' ? 'sequential' : 'linearizable'),
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  budget: { progress: minority, damage: minority },
  idiom,
  invariants: [sameOrder, sameState, sameAnswers, ...invariants],
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms', 'one-leader-per-term'],
  testSettings: { snapshotEvery: 40 },
  variations: {
    maxOutstanding: [4, 512],
    maxTransactionsPerMessage: [1, 64],
    sessionsMax: [10_000, 10_000, 4],
    snapshotEvery: [5, 50, 500],
  },
  coverage: [
    'follower-left-behind',
    'joined-broadcast',
    'later-promise',
    'leader-unheard',
    'proposed-again',
    'session-expired',
    'snapshot-installed',
  ],
  create: replicated(Zab, LocalReads),
  mutants,
};
