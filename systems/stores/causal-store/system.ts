/** The causal store as a system under test. */

import type { System } from '../../../src/definitions/protocol.ts';
import { CausalStore, creating } from './causal-store.ts';
import { idiom } from './idiom.ts';
import type { CausalMessage } from './messages.ts';
import { mutants } from './mutants.ts';

export const create = creating(CausalStore);

export const system: System<CausalMessage> = {
  name: 'causal-store',
  family: 'leaderless',
  description: 'key-value store whose nodes exchange writes in the background',
  promise: 'causal and convergent, with session guarantees; every node serves its clients whatever the others do',
  paper: 'Lloyd et al., Don’t Settle for Eventual (2011); Ahamad et al., Causal Memory (1995)',
  workloads: ['kv-sessions', 'kv-fixed-sessions'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  // Every node serves clients alone. So a write may be acknowledged while only one node has it, and is lost with that
  // disk.
  budget: { progress: (nodes) => nodes - 1, damage: () => 0 },
  idiom,
  variations: {
    gossipMs: [150, 250, 350],
    waitMs: [50, 300],
    maxWritesPerMessage: [16, 64],
    maxQueued: [2, 10_000],
    compactEvery: [10, 100, 500],
  },
  create,
  mutants,
};
