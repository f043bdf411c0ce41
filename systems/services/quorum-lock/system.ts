/** The quorum lock as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { idiom } from './idiom.ts';
import type { QuorumLockMessage } from './messages.ts';
import { invariants } from './invariants.ts';
import { mutants } from './mutants.ts';
import { creating, QuorumLock } from './quorum-lock.ts';

export const system: System<QuorumLockMessage> = {
  name: 'quorum-lock',
  family: 'leaderless',
  description: 'lock by majority vote, without consensus, with fencing tokens',
  promise: 'tokens increase under all faults; one holder at a time while clock rates differ by at most a factor of 2',
  paper: 'Sanfilippo, Distributed locks with Redis (2014); Kleppmann, How to do distributed locking (2016)',
  workloads: ['locks'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  budget: { progress: (nodes) => Math.floor((nodes - 1) / 2), damage: () => 0 },
  steadyClocks: true,
  idiom,
  invariants,
  variations: { retryMs: [10, 40], workMs: [10, 50] },
  create: creating(QuorumLock),
  mutants,
};
