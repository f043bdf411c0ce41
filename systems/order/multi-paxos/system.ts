/** Multi-Paxos as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { KeyValue, keyValueWorkloads } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { sameOrder } from '../../parts/same-order.ts';
import { sameAnswers } from '../../parts/same-answers.ts';
import { sameState } from '../../parts/same-state.ts';
import { idiom } from './idiom.ts';
import { appliedIsChosen, oneValueABallot, promisesDurable, promisesKept } from './invariants.ts';
import { MultiPaxos, type PaxosMessage } from './multi-paxos.ts';
import { mutants } from './mutants.ts';

export const system: System<PaxosMessage> = {
  name: 'multi-paxos',
  description: 'key-value store on a sequence of Paxos instances under one leader',
  promise: 'linearizable; available while a majority of the replicas are connected',
  paper: 'Lamport, Paxos Made Simple (2001); Chandra, Griesemer and Redstone, Paxos Made Live (2007)',
  workloads: keyValueWorkloads,
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  // An acceptor whose disk has lost a promise would have to abstain for a while (Paxos Made Live, section 5.1).
  budget: { progress: (nodes) => Math.floor((nodes - 1) / 2), damage: () => 0 },
  idiom,
  invariants: [sameOrder, sameState, sameAnswers, oneValueABallot, appliedIsChosen, promisesDurable, promisesKept],
  // A term is the round of a ballot, which several nodes may use.
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms'],
  testSettings: { snapshotEvery: 40 },
  variations: {
    maxValuesPerMessage: [16, 64],
    sessionsMax: [10_000, 10_000, 4],
    snapshotEvery: [5, 50, 500],
  },
  coverage: [
    'gap-filled',
    'leader-unheard',
    'proposed-again',
    'refused',
    'session-duplicate',
    'session-expired',
    'snapshot-installed',
    'snapshot-sent',
  ],
  create: replicated(MultiPaxos, KeyValue),
  mutants,
};
