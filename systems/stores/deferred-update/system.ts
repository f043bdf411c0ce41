/** Deferred update replication as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { idiom } from '../../order/epaxos/idiom.ts';
import { budget } from '../../order/epaxos/system.ts';
import type { EPaxosMessage } from '../../order/epaxos/messages.ts';
import { sameOrder } from '../../parts/same-order.ts';
import { sameState } from '../../parts/same-state.ts';
import { creating, DeferredUpdate } from './deferred-update.ts';
import { mutants } from './mutants.ts';

export const system: System<EPaxosMessage> = {
  name: 'deferred-update',
  family: 'leaderless',
  description: 'transactions that one replica executes and all replicas certify, at several levels of isolation',
  consistency: (_workload, { isolation }) => (typeof isolation === 'string' ? isolation : 'strict-serializable'),
  promise:
    'the isolation level of the setting isolation, by default strict serializability; available while a majority of the replicas are connected',
  paper: 'Pedone, Guerraoui and Schiper, The Database State Machine Approach (2003)',
  workloads: ['txn-list-append'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  budget,
  idiom,
  invariants: [sameOrder, sameState],
  testSettings: { commitsKept: 1 },
  variations: {
    stepMs: [1, 5, 20, 50],
    compactEvery: [20, 200, 10_000],
    heartbeatMs: [50, 100],
    commitsKept: [1000, 1],
  },
  create: creating(DeferredUpdate),
  mutants,
};
