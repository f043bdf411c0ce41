/** Raft as a system under test. */

import type { FaultBudget, System } from '../../../src/definitions/protocol.ts';
import { KeyValue, keyValueWorkloads } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { idiom } from './idiom.ts';
import { invariants } from './invariants/index.ts';
import type { RaftMessage } from './messages.ts';
import { mutants } from './mutants/index.ts';
import { notPlanted } from './not-planted.ts';
import { Raft } from './raft.ts';

const create = replicated(Raft, KeyValue);

const minority = (nodes: number): number => Math.floor((nodes - 1) / 2);

const budget: FaultBudget = {
  progress: minority,
  damage: minority,
  // A leader with lossy links may keep its majority, and each loss restarts its pipeline. Without batches it then
  // commits a few entries a second, so every queued write times out.
  halfHeard: (nodes, settings) => (settings?.['maxEntriesPerMessage'] === 1 ? 0 : minority(nodes)),
};

export const system: System<RaftMessage> = {
  name: 'raft',
  description: 'replicated log with a strong leader',
  promise: 'linearizable; available while a majority of the servers are connected',
  paper: 'Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014)',
  workloads: [...keyValueWorkloads, 'read-levels'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk', 'membership', 'takeover'],
  budget,
  membership: {
    change: (voters) => ({ f: 'change-members', value: voters === null ? null : { voters, learners: [] } }),
    lead: (member) => ({ f: 'transfer-leadership', value: member }),
  },
  idiom,
  invariants,
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms', 'one-leader-per-term'],
  testSettings: { snapshotEvery: 40, snapshotRetain: 5 },
  variations: {
    electionSpreadMs: [10, 50, 400],
    leaderPatienceMs: [400, 400, 2000],
    maxEntriesPerMessage: [1, 64],
    maxInflight: [4, 8],
    sessionsMax: [10_000, 10_000, 4],
    snapshotEvery: [10, 50, 500, 2000],
    snapshotRetain: [0, 5, 200],
  },
  coverage: [
    'abdicated',
    'check-quorum-stepped-down',
    'election-won',
    'fast-backtrack',
    'log-truncated',
    'read-index-confirmed',
    'session-duplicate',
    'session-expired',
    'snapshot-installed',
    'snapshot-sent',
    'vote-denied-log',
  ],
  create,
  mutants,
  notPlanted,
};
