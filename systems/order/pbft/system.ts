/** Practical Byzantine Fault Tolerance as a system under test. */

import { KeyValue, keyValueWorkloads } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { byzantineBudget } from '../../parts/quorum.ts';
import { NamedSessions } from '../../parts/sessions.ts';
import type { System } from '../../../src/definitions/protocol.ts';
import { idiom } from './idiom.ts';
import { invariants } from './invariants.ts';
import type { PbftMessage } from './messages.ts';
import { mutants, notPlanted } from './mutants.ts';
import { Pbft } from './pbft.ts';
import { traitors } from './traitors.ts';

export const system: System<PbftMessage> = {
  name: 'pbft',
  family: 'byzantine',
  description: 'Byzantine fault-tolerant state machine replication',
  promise: 'linearizable while at most f of 3f + 1 replicas are Byzantine; available while 2f + 1 are connected',
  paper: 'Castro and Liskov, Practical Byzantine Fault Tolerance (1999)',
  workloads: keyValueWorkloads,
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk', 'byzantine'],
  budget: byzantineBudget,
  sizes: [4, 7],
  variations: { checkpointEvery: [4, 16, 64], maxUnderWay: [1, 4, 16], timeoutMs: [300, 500, 1000] },
  // Several consecutive views may have a crashed primary, and each takes twice as long as the one before.
  settlesWithinS: 30,
  idiom,
  invariants,
  coverage: ['checkpoint-stable', 'session-duplicate', 'state-transferred', 'view-changed'],
  traitors,
  create: replicated(Pbft, KeyValue, NamedSessions),
  mutants,
  notPlanted,
};
