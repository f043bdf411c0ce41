/**
 * Chandy–Lamport snapshots of a running system. Tokens move between nodes, and a snapshot counts each exactly once.
 *
 * Guarantees, while no node fails: a snapshot is a consistent cut. Every message that it records as received is also
 * recorded as sent, and those sent but not received are recorded as in flight. So the total number of tokens is always
 * right. Any node may initiate a snapshot, even while others are in progress.
 *
 * Assumptions: no node crashes or restarts; channels are reliable and FIFO (`parts/channels.ts` provides that).
 *
 * Algorithm (Chandy and Lamport, "Distributed snapshots: determining global states of distributed systems", 1985): a
 * node that initiates a snapshot, or receives its first marker, records its state and sends a marker to all others
 * before any other message. It then records each incoming channel until that channel's marker arrives: those messages
 * were in flight.
 */

import type { Env, NodeId, Protocol, Request, RequestId } from '../../../src/definitions/protocol.ts';
import { entry, joined, withEntry, type VectorTime } from '../../parts/vector-time.ts';

export type Transfer = { readonly type: 'transfer'; readonly amount: number; readonly clock: VectorTime };
export type Marker = { readonly type: 'marker'; readonly snapshot: string };
/** What one node has recorded, sent to the snapshot's initiator. */
export type Part = {
  readonly type: 'part';
  readonly snapshot: string;
  readonly held: number;
  /** The tokens in flight to it, by sender. */
  readonly moving: Readonly<Record<NodeId, number>>;
  readonly clock: VectorTime;
};
export type SnapshotMessage = Transfer | Marker | Part;

/** The initial number of tokens at each node. */
export const tokensAtFirst = 100;
const maxTransfer = 10;
const pauseMs = 20;

interface Recording {
  readonly held: number;
  readonly clock: VectorTime;
  /** Peers whose markers have not arrived yet. */
  readonly open: Set<NodeId>;
  readonly moving: Record<NodeId, number>;
}

export class GlobalSnapshot implements Protocol<SnapshotMessage> {
  protected readonly env: Env<SnapshotMessage>;
  #held = tokensAtFirst;
  #clock: VectorTime = {};
  protected readonly recordings = new Map<string, Recording>();
  /** Snapshots that this node has initiated. */
  readonly #initiated = new Map<string, { readonly client: RequestId; readonly parts: Map<NodeId, Part> }>();
  #count = 0;

  constructor(env: Env<SnapshotMessage>) {
    this.env = env;
  }

  start(): void {
    this.env.setTimer('move', pauseMs);
  }

  /** Sends tokens to a random peer, only so that there is something to record. */
  onTimer(): void {
    this.env.setTimer('move', pauseMs * (0.5 + this.env.random()));
    const { peers } = this.env;
    const to = peers[Math.floor(this.env.random() * peers.length)];
    const amount = Math.ceil(this.env.random() * Math.min(this.#held, maxTransfer));
    if (to === undefined || amount === 0) return;
    this.#held -= amount;
    this.#tick({});
    this.env.send(to, { type: 'transfer', amount, clock: this.#clock });
  }

  onRequest(id: RequestId, { f }: Request): void {
    if (f !== 'snapshot') {
      this.env.reply(id, { type: 'fail', error: `unknown operation ${f}` });
      return;
    }
    const snapshot = `${this.env.self}.${++this.#count}`;
    this.#initiated.set(snapshot, { client: id, parts: new Map() });
    this.begin(snapshot, null);
  }

  onMessage(from: NodeId, message: SnapshotMessage): void {
    switch (message.type) {
      case 'transfer':
        this.#held += message.amount;
        this.#tick(message.clock);
        this.onWay(from, message.amount);
        break;
      case 'marker':
        this.onMarker(from, message.snapshot);
        break;
      case 'part':
        this.#collect(from, message);
    }
  }

  onSynced(): void {
    // Nothing is kept on a disk.
  }

  #tick(received: VectorTime): void {
    const { self } = this.env;
    const known = joined(this.#clock, received);
    this.#clock = withEntry(known, self, entry(known, self) + 1);
  }

  /** `from` sent the first marker, so its channel is recorded as empty. */
  protected begin(snapshot: string, from: NodeId | null): void {
    this.record(snapshot, from);
    this.mark(snapshot);
  }

  protected record(snapshot: string, from: NodeId | null): void {
    const open = new Set(this.env.peers.filter((peer) => peer !== from));
    this.recordings.set(snapshot, { held: this.#held, clock: this.#clock, open, moving: {} });
    this.env.probe('recorded', snapshot);
  }

  protected mark(snapshot: string): void {
    for (const peer of this.env.peers) this.env.send(peer, { type: 'marker', snapshot });
    this.#endIfComplete(snapshot);
  }

  /** Adds arriving tokens to every snapshot that is still recording their channel. */
  protected onWay(from: NodeId, amount: number): void {
    for (const { open, moving } of this.recordings.values()) {
      if (open.has(from)) moving[from] = (moving[from] ?? 0) + amount;
    }
  }

  protected onMarker(from: NodeId, snapshot: string): void {
    const recording = this.recordings.get(snapshot);
    if (recording === undefined) this.begin(snapshot, from);
    else recording.open.delete(from);
    this.#endIfComplete(snapshot);
  }

  #endIfComplete(snapshot: string): void {
    const recording = this.recordings.get(snapshot);
    if (recording === undefined || recording.open.size > 0) return;
    this.recordings.delete(snapshot);
    const { held, moving, clock } = recording;
    const part: Part = { type: 'part', snapshot, held, moving, clock };
    const [initiator = ''] = snapshot.split('.');
    if (initiator === this.env.self) this.#collect(initiator, part);
    else this.env.send(initiator, part);
  }

  #collect(from: NodeId, part: Part): void {
    const pending = this.#initiated.get(part.snapshot);
    if (pending === undefined) return;
    pending.parts.set(from, part);
    if (pending.parts.size <= this.env.peers.length) return;
    this.#initiated.delete(part.snapshot);
    const parts = [...pending.parts].sort(([a], [b]) => (a < b ? -1 : 1));
    const value = Object.fromEntries(parts.map(([node, { held, moving, clock }]) => [node, { held, moving, clock }]));
    this.env.reply(pending.client, { type: 'ok', value });
  }
}
