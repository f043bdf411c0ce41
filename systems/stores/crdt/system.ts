/** Replicated data types as a system under test. */

import type { Idiom, System } from '../../../src/definitions/protocol.ts';
import { mutants, notPlanted } from './mutants.ts';
import { creating, type ReplicaMessage, type ReplicaState } from './replica.ts';

const idiom: Idiom = {
  glyph: () => '·',
  copies: {
    // Copies that have seen the same updates are equal.
    look: (state) =>
      new Map([...(state as ReplicaState).copies].map(([key, { seen }]) => [key, Object.keys(seen).sort().join(' ')])),
  },
  message(message) {
    const sent = message as unknown as ReplicaMessage;
    if (sent.type === 'merged')
      return { kind: 'merged', text: `has all up to ${sent.upTo}`, brief: 'merged', routine: true };
    const parts = sent.changes.map((change) => {
      const what =
        'delta' in change
          ? JSON.stringify(change.delta)
          : JSON.stringify(change.operations.map(({ operation }) => operation));
      return `${change.key} ${what}`;
    });
    return {
      kind: 'changes',
      text: parts.join(', '),
      brief: sent.changes.map(({ key }) => key).join(', '),
      routine: false,
    };
  },
  legend: 'An arrow names the objects that have changed.',
};

export const system: System<ReplicaMessage> = {
  name: 'crdt',
  family: 'leaderless',
  description: 'conflict-free replicated counters, sets, registers, maps and texts, with a copy on every node',
  promise:
    'copies that have seen the same updates are equal, and eventually see all; every node serves its clients whatever the others do',
  paper:
    'Shapiro et al., Conflict-Free Replicated Data Types (2011); Almeida et al., Delta State Replicated Data Types (2018)',
  workloads: ['crdt'],
  dataTypes: {
    counter: ['grow-only', 'sum'],
    set: ['grow-only', 'two-phase', 'add-wins'],
    register: ['last-write-wins', 'multi-value'],
    map: 'put-wins',
    list: 'keeps-order',
  },
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  // Every node serves clients alone. So an update may be acknowledged while only one node has it, and is lost with that
  // disk.
  budget: { progress: (nodes) => nodes - 1, damage: () => 0 },
  idiom,
  variations: { ship: ['states', 'deltas', 'operations'], gossipMs: [50, 100, 200] },
  create: creating(),
  mutants,
  notPlanted,
};
