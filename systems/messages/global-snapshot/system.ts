/** Global snapshots as a system under test. */

import { idiomOverChannels, overChannels, type Packet } from '../../parts/channels.ts';
import type { System } from '../../../src/definitions/protocol.ts';
import { GlobalSnapshot, type SnapshotMessage } from './global-snapshot.ts';
import { mutants } from './mutants.ts';

function toText(message: SnapshotMessage): string {
  if (message.type === 'transfer') return message.amount === 1 ? '1 token' : `${message.amount} tokens`;
  return message.type === 'marker' ? `marker ${message.snapshot}` : `${message.snapshot}: had ${message.held}`;
}

export const system: System<Packet<SnapshotMessage>> = {
  name: 'global-snapshot',
  family: 'leaderless',
  description: 'consistent snapshots of all nodes and of the messages in flight, while the nodes keep running',
  promise: 'each snapshot is a consistent cut, and counts every token exactly once',
  paper: 'Chandy and Lamport, Distributed Snapshots (1985)',
  workloads: ['snapshots'],
  // Not kill: a node that restarts has lost its tokens.
  survives: ['partition', 'packet', 'pause', 'clock'],
  idiom: idiomOverChannels({
    glyph: () => '·',
    message(message) {
      const sent = message as unknown as SnapshotMessage;
      return { kind: sent.type, text: toText(sent), brief: toText(sent), routine: false };
    },
    legend: 'n1.2 is the second snapshot that n1 has begun.',
  }),
  create: overChannels((env) => new GlobalSnapshot(env)),
  mutants,
};
