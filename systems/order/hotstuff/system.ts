/** HotStuff as a system under test. */

import { KeyValue, keyValueWorkloads } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { byzantineBudget } from '../../parts/quorum.ts';
import { NamedSessions } from '../../parts/sessions.ts';
import type { System } from '../../../src/definitions/protocol.ts';
import { HotStuff } from './hotstuff.ts';
import { idiom } from './idiom.ts';
import { invariants } from './invariants.ts';
import type { HotStuffMessage } from './messages.ts';
import { mutants } from './mutants.ts';
import { traitors } from './traitors.ts';

export const system: System<HotStuffMessage> = {
  name: 'hotstuff',
  family: 'byzantine',
  description: 'Byzantine fault-tolerant state machine replication, by a chain of quorum certificates',
  promise: 'linearizable while at most f of 3f + 1 replicas are Byzantine; available while 2f + 1 are connected',
  paper: 'Yin et al., HotStuff: BFT Consensus with Linearity and Responsiveness (2019)',
  workloads: keyValueWorkloads,
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk', 'byzantine'],
  budget: byzantineBudget,
  sizes: [4, 7],
  variations: { checkpointEvery: [16, 64, 256], timeoutMs: [300, 500, 1000] },
  // Several consecutive views may have a crashed leader, and each takes twice as long as the one before.
  settlesWithinS: 30,
  idiom,
  invariants,
  coverage: ['session-duplicate', 'state-transferred', 'view-changed'],
  traitors,
  create: replicated(HotStuff, KeyValue, NamedSessions),
  mutants,
};
