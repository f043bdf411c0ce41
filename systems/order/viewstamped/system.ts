/** Viewstamped Replication as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { KeyValue, keyValueWorkloads } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { sameOrder } from '../../parts/same-order.ts';
import { sameAnswers } from '../../parts/same-answers.ts';
import { sameState } from '../../parts/same-state.ts';
import { idiom } from './idiom.ts';
import { answersThisRecovery, committedKept, preparedByMajority, viewLogKept } from './invariants.ts';
import { mutants } from './mutants.ts';
import { Viewstamped, type VrMessage } from './viewstamped.ts';

const minority = (nodes: number): number => Math.floor((nodes - 1) / 2);

export const system: System<VrMessage> = {
  name: 'viewstamped',
  description: 'key-value store whose replicas keep everything in memory',
  promise: 'linearizable; available while a majority of the replicas are connected and not recovering',
  paper: 'Liskov and Cowling, Viewstamped Replication Revisited (2012)',
  workloads: keyValueWorkloads,
  survives: ['partition', 'packet', 'kill', 'pause', 'clock'],
  budget: { progress: minority, damage: () => 0, amnesia: minority },
  idiom,
  invariants: [sameOrder, sameState, sameAnswers, committedKept, viewLogKept, answersThisRecovery, preparedByMajority],
  claims: ['replicas-agree', 'monotonic-terms', 'one-leader-per-term'],
  testSettings: { checkpointEvery: 40 },
  variations: {
    checkpointEvery: [5, 50, 500],
    maxOperationsPerMessage: [16, 64],
    sessionsMax: [10_000, 10_000, 4],
  },
  coverage: [
    'message-of-earlier-life',
    'primary-unheard',
    'recovered',
    'session-duplicate',
    'session-expired',
    'state-sent',
  ],
  create: replicated(Viewstamped, KeyValue),
  mutants,
};
