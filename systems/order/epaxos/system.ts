/** Egalitarian Paxos as a system under test. */

import type { FaultBudget, System } from '../../../src/definitions/protocol.ts';
import { KeyValue, keyValueWorkloads } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { EPaxos } from './epaxos.ts';
import { idiom } from './idiom.ts';
import { invariants } from './invariants.ts';
import type { EPaxosMessage } from './messages.ts';
import { mutants, notPlanted } from './mutants.ts';

/**
 * A replica that accepts commands over a lossy link delays all commands that interfere with them, and those delay
 * others in turn. If the loss is permanent, responses can take longer than the clients' timeout.
 */
export const budget: FaultBudget = {
  progress: (nodes) => Math.floor((nodes - 1) / 2),
  halfHeard: () => 0,
  damage: () => 0,
};

export const system: System<EPaxosMessage> = {
  name: 'epaxos',
  family: 'leaderless',
  description: 'replicated commands without a leader; only those that interfere are ordered',
  promise: 'linearizable; available while a majority of the replicas are connected',
  paper: 'Moraru, Andersen and Kaminsky, There Is More Consensus in Egalitarian Parliaments (2013)',
  workloads: keyValueWorkloads,
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  budget,
  idiom,
  invariants,
  claims: ['replicas-agree', 'majority-progress'],
  testSettings: { compactEvery: 200 },
  variations: {
    compactEvery: [20, 200, 10_000],
    heartbeatMs: [50, 100],
    patienceMs: [200, 500],
    sessionsMax: [10_000, 10_000, 4],
  },
  coverage: [
    'compacted',
    'fast-path',
    'recovered-accepted',
    'recovered-command',
    'recovered-fast-path',
    'recovered-nothing',
    'session-duplicate',
    'session-expired',
    'slow-path',
  ],
  create: replicated(EPaxos, KeyValue),
  mutants,
  notPlanted,
};
