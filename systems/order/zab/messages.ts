/** Zab's messages, with the paper's names. All are immutable JSON. */

import type { Command } from '../../machines/machine.ts';
import type { PreVoteMessage } from '../../parts/candidacy.ts';
import type { Json, NodeId } from '../../../src/definitions/protocol.ts';

/**
 * Identifies a transaction. The counter continues across epochs, so it is also the transaction's position in every
 * history, from 1. Zxids are ordered by epoch, then by counter.
 */
export type Zxid = readonly [epoch: number, counter: number];

export const isLater = ([epoch, counter]: Zxid, [other, otherCounter]: Zxid): boolean =>
  epoch > other || (epoch === other && counter > otherCounter);

/** ⟨v, z⟩ at its position of a history: the epoch of z, and the command v. */
export type Transaction = { readonly epoch: number; readonly command: Command };

/** The state after all transactions up to `zxid`. */
export type Snapshot = { readonly zxid: Zxid; readonly state: Json };

/**
 * The suffix of a history after its first `after` transactions. If some of the requested transactions were compacted,
 * `snapshot` replaces those first ones.
 */
export type Part = {
  readonly snapshot: Snapshot | null;
  readonly after: number;
  readonly transactions: readonly Transaction[];
};

/** f.p: the latest epoch that was promised, and to whom. */
export type Promised = { readonly epoch: number; readonly leader: NodeId | null };

export type ZabMessage =
  | PreVoteMessage
  /** The output of the leader oracle, which the paper leaves open: the sender leads, or will. */
  | { readonly type: 'oracle' }
  // Phase 1, discovery.
  | { readonly type: 'cepoch'; readonly epoch: number }
  /** The leader needs only the history after the `delivered` transactions that it has. */
  | {
      readonly type: 'newepoch';
      readonly epoch: number;
      readonly delivered: number;
      /** A quorum has acknowledged the epoch, so no other process can lead it. */
      readonly isEstablished: boolean;
    }
  | {
      readonly type: 'ack-e';
      readonly epoch: number;
      /** f.a */
      readonly currentEpoch: number;
      /** h_f: its last transaction, and the part that the leader may lack. */
      readonly last: Zxid;
      readonly history: Part;
      /** The number of transactions that the follower has delivered. It needs only the later ones. */
      readonly delivered: number;
    }
  // Phase 2, synchronization.
  | { readonly type: 'newleader'; readonly epoch: number; readonly history: Part }
  | { readonly type: 'ack-ld'; readonly epoch: number; readonly upTo: number }
  // Phase 3, broadcast.
  /** Transactions of this epoch that come after the first `after` of its history. */
  | {
      readonly type: 'propose';
      readonly epoch: number;
      readonly after: number;
      readonly transactions: readonly Transaction[];
    }
  /** All transactions up to this counter are on the sender's disk. */
  | { readonly type: 'ack'; readonly epoch: number; readonly upTo: number; readonly sentAt: number | null }
  /**
   * All transactions up to this counter are committed, the initial history first. With `sentAt` it is also a
   * heartbeat, which the follower acknowledges.
   */
  | { readonly type: 'commit'; readonly epoch: number; readonly upTo: number; readonly sentAt: number | null };

export type Of<Type extends ZabMessage['type']> = Extract<ZabMessage, { readonly type: Type }>;
