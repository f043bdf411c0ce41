/** Snapshots with one known bug each, for checkers and faults to find. */

import { overChannels, type Packet } from '../../parts/channels.ts';
import type { Env, Mutant, NodeId } from '../../../src/definitions/protocol.ts';
import { GlobalSnapshot, type SnapshotMessage } from './global-snapshot.ts';

const creating = (Kind: new (env: Env<SnapshotMessage>) => GlobalSnapshot) => overChannels((env) => new Kind(env));

class MarksFirst extends GlobalSnapshot {
  protected override begin(snapshot: string, from: NodeId | null): void {
    for (const peer of this.env.peers) this.env.send(peer, { type: 'marker', snapshot });
    // In real code other work would interleave here; the mutant runs the next timer.
    super.onTimer();
    this.record(snapshot, from);
  }
}

class NothingOnItsWay extends GlobalSnapshot {
  protected override onWay(): void {
    this.env.probe('forgotten');
  }
}

/** Records every channel until all markers have arrived. */
class NeverStops extends GlobalSnapshot {
  readonly #marked = new Map<string, Set<NodeId>>();

  protected override onMarker(from: NodeId, snapshot: string): void {
    const marked = this.#marked.get(snapshot) ?? new Set();
    this.#marked.set(snapshot, marked.add(from));
    if (!this.recordings.has(snapshot)) this.begin(snapshot, null);
    if (marked.size === this.env.peers.length) for (const peer of marked) super.onMarker(peer, snapshot);
  }
}

export const mutants: readonly Mutant<Packet<SnapshotMessage>>[] = [
  {
    name: 'overtaken-marker',
    broken: 'Channels are not FIFO, so a marker can overtake tokens that were sent before it.',
    source: 'Chandy and Lamport 1985, section 2.1 (channels deliver in the order sent)',
    faults: ['packet'],
    killedBy: 'snapshots',
    create: overChannels((env) => new GlobalSnapshot(env), { inOrder: false }),
  },
  {
    name: 'marks-first',
    broken: 'A node sends its markers, keeps working, and only then records its state.',
    source: 'Chandy and Lamport 1985, section 3.1 (the marker-sending rule)',
    faults: [],
    killedBy: 'snapshots',
    create: creating(MarksFirst),
  },
  {
    name: 'nothing-on-its-way',
    broken: 'A snapshot records the state of the nodes, but not the messages in flight.',
    source: 'Chandy and Lamport 1985, section 2.2 (the token that is lost)',
    faults: [],
    killedBy: 'snapshots',
    create: creating(NothingOnItsWay),
  },
  {
    name: 'never-stops',
    broken:
      'A node keeps recording a channel after its marker, and so counts tokens that were sent after the snapshot.',
    source: 'Chandy and Lamport 1985, section 3.1 (the marker-receiving rule)',
    faults: [],
    killedBy: 'snapshots',
    create: creating(NeverStops),
  },
];
