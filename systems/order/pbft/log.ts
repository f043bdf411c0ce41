/**
 * A replica's message log: the state of each sequence number between the watermarks (sections 4.2 and 4.3). The low
 * watermark is the stable checkpoint, and earlier slots are dropped. Accepted proposals and prepared certificates are
 * also on disk.
 */

import type { Durable } from '../../parts/durable.ts';
import type { ReplicaState } from '../../parts/same-order.ts';
import type { DiskImage, NodeId } from '../../../src/definitions/protocol.ts';
import type { Certificate, Checkpoint, NewView, PbftMessage, PrePrepare, Status, Vote } from './messages.ts';

export interface Slot {
  readonly n: number;
  /** The pre-prepare of the current view's primary. */
  proposal: PrePrepare | null;
  /** Votes in the current view. */
  prepare: Vote[];
  commit: Vote[];
  readonly checkpoint: Vote[];
  /** The requests that were prepared here, in the latest view in which any were. */
  prepared: Certificate | null;
  committed: Certificate | null;
}

/** The durable part of a slot: the accepted proposal and the prepared certificate. */
export type Kept = Pick<Slot, 'n' | 'proposal' | 'prepared'>;

/** What invariants see of a replica. */
export interface PbftState extends ReplicaState {
  readonly view: number;
  readonly isChanging: boolean;
  readonly executed: number;
  readonly stable: Checkpoint;
  readonly slots: ReadonlyMap<number, Slot>;
  /** Counts the prepared certificates, so that invariants can tell when `slots` has a new one. */
  readonly certificates: number;
  /** The last proposal that it has accepted since it started. */
  readonly accepted: PrePrepare | null;
  /** The message that began its view. */
  readonly newView: NewView | null;
  /** The disk key of the slot with this sequence number. */
  readonly keptAs: (n: number) => string;
}

export class Log {
  readonly slots = new Map<number, Slot>();
  stable: Checkpoint = { n: 0, state: null, votes: [] };
  readonly #disk: Durable;
  readonly #length: number;

  constructor(disk: Durable, length: number) {
    this.#disk = disk;
    this.#length = length;
  }

  /** Whether `n` is between the watermarks. */
  isOpen(n: number): boolean {
    return n > this.stable.n && n <= this.stable.n + this.#length;
  }

  /** The slot for a sequence number between the watermarks. */
  slot(n: number): Slot {
    let slot = this.slots.get(n);
    if (slot === undefined) {
      slot = { n, proposal: null, prepare: [], commit: [], checkpoint: [], prepared: null, committed: null };
      this.slots.set(n, slot);
    }
    return slot;
  }

  keep({ n, proposal, prepared }: Kept): void {
    this.#disk.put(this.keptAs(n), { n, proposal, prepared });
  }

  /** Numbers between the watermarks never share a key. */
  readonly keptAs = (n: number): string => `slot ${n % this.#length}`;

  /** Recovers the log from disk, and returns the proposals accepted in this view. */
  recall({ values }: DiskImage, view: number): readonly PrePrepare[] {
    this.stable = (values.get('stable') as Checkpoint | undefined) ?? this.stable;
    const proposals: PrePrepare[] = [];
    for (let index = 0; index < this.#length; index++) {
      const kept = values.get(`slot ${index}`) as Kept | undefined;
      if (kept === undefined || !this.isOpen(kept.n)) continue;
      this.slot(kept.n).prepared = kept.prepared;
      if (kept.proposal?.vote.v === view) proposals.push(kept.proposal);
    }
    return proposals;
  }

  /** Clears proposals and votes for a new view. Prepared certificates remain. */
  enterView(): void {
    for (const slot of this.slots.values()) {
      slot.proposal = null;
      slot.prepare = [];
      slot.commit = [];
    }
  }

  /** Moves the watermarks. */
  stabilize(checkpoint: Checkpoint): void {
    this.stable = checkpoint;
    this.#disk.put('stable', checkpoint);
    for (const n of this.slots.keys()) if (n <= checkpoint.n) this.slots.delete(n);
  }

  /** The messages that a replica with this status lacks: a checkpoint, commit certificates, or the votes of `self`. */
  lackedBy({ executed, stable }: Status, self: NodeId): readonly PbftMessage[] {
    if (executed < this.stable.n) return [{ type: 'state', checkpoint: this.stable }];
    const lacked: PbftMessage[] = stable < this.stable.n ? [...this.stable.votes] : [];
    const certificates: Certificate[] = [];
    for (const { n, proposal, prepare, commit, checkpoint, committed } of this.slots.values()) {
      const votes = n > executed && committed === null ? [...prepare, ...commit, ...checkpoint] : checkpoint;
      if (n > executed && committed !== null) certificates.push(committed);
      if (n > executed && committed === null && proposal?.vote.i === self) lacked.push(proposal);
      lacked.push(...votes.filter(({ i }) => i === self));
    }
    return certificates.length === 0 ? lacked : [...lacked, { type: 'committed', certificates }];
  }
}
