/** Single-decree Paxos as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { idiom } from './idiom.ts';
import { invariants } from './invariants.ts';
import { mutants } from './mutants.ts';
import { creating, Paxos, type PaxosMessage } from './paxos.ts';

export const system: System<PaxosMessage> = {
  name: 'paxos',
  family: 'leaderless',
  description: 'one decision for each key, with fast ballots and flexible quorums as settings',
  promise: 'at most one value is chosen, and it was proposed; decides while a phase-1 quorum can talk',
  paper: 'Lamport, Paxos Made Simple (2001) and Fast Paxos (2006); Howard, Malkhi, Spiegelman, Flexible Paxos (2016)',
  workloads: ['decision'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  // Phase 1 may need one node more than a majority: see `variations`.
  budget: { progress: (nodes) => Math.max(0, Math.ceil(nodes / 2) - 2), damage: () => 0 },
  idiom,
  invariants,
  variations: { fast: [false, true], fewerAcceptors: [0, 0, 1], retryMs: [30, 50, 100] },
  coverage: ['adopted', 'chosen-fast', 'collision', 'preempted'],
  create: creating(Paxos),
  mutants,
};
