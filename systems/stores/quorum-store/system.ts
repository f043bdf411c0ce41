/** The quorum store as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { idiom } from './idiom.ts';
import { invariants } from './invariants.ts';
import type { QuorumMessage } from './messages.ts';
import { mutants } from './mutants.ts';
import { creating, QuorumStore } from './quorum-store.ts';

export const create = creating(QuorumStore);

export const system: System<QuorumMessage> = {
  name: 'quorum-store',
  family: 'leaderless',
  description: 'Dynamo-style key-value store with a consistency level for each request',
  promise: 'linearizable registers at QUORUM and ALL, convergence at ONE; without a leader',
  paper: 'Attiya, Bar-Noy and Dolev, Sharing Memory Robustly (1995); DeCandia et al., Dynamo (2007)',
  workloads: ['levels'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  // Each key has three replicas. A write on two of them is lost if one's disk is damaged while the other is
  // unreachable.
  budget: { progress: (nodes) => (nodes < 3 ? 0 : 1), damage: () => 0 },
  idiom,
  invariants,
  coverage: ['write-back', 'read-repair', 'hint', 'level-lowered', 'compared'],
  variations: {
    patienceMs: [300, 500],
    retryMs: [50, 100],
    hintMs: [1000, 10_000],
    compareMs: [50, 100],
    buckets: [1, 4],
  },
  create,
  mutants,
};
