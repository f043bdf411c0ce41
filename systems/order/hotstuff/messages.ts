/**
 * HotStuff's messages and stored records, in the paper's terms, except that its "node" is a block here. All are
 * immutable JSON.
 */

import type { Command } from '../../machines/machine.ts';
import type { Share, Signed } from '../../parts/signed.ts';
import type { Ending } from '../../parts/trustless.ts';
import type { Json } from '../../../src/definitions/protocol.ts';

/** A reference to a block: its digest, which identifies it, and its height. */
export type BlockRef = { readonly height: number; readonly block: string };

/** A quorum certificate: the votes of a quorum for a block. Any two quorums share a correct replica. */
export type QC = BlockRef & { readonly sigs: readonly Share[] };

/** The root of the tree, which needs no votes. */
export const genesis: QC = { height: 0, block: 'b0', sigs: [] };

/** A timeout certificate: a quorum has abandoned the view before this one. */
export type TC = { readonly view: number; readonly sigs: readonly Share[] };

/** The digest of the state after a committed block. */
export type Digest = { readonly height: number; readonly d: string };

export type Block = {
  readonly height: number;
  /**
   * The parent's certificate. A leader proposes once at each height, so it always extends the block of its `qc_high`.
   */
  readonly justify: QC;
  readonly cmd: readonly Command[];
  /** A state digest. A replica votes for the block only if its own state matches. */
  readonly state: Digest | null;
};

export type Proposal = {
  readonly type: 'proposal';
  readonly block: Block;
  /** The proof that this height may start; null if `justify` certifies the previous height. */
  readonly entry: Entry | null;
};

export type Entry = QC | TC;

export type Vote = Signed<BlockRef & { readonly type: 'vote' }>;

/** Replica i's signed request to start this view. */
export type Wish = Signed<{ readonly type: 'wish'; readonly view: number }>;

export type NewView = {
  readonly type: 'new-view';
  readonly wish: Wish;
  /** The sender's `qc_high`. */
  readonly justify: QC;
  readonly entry: Entry | null;
  /** The height up to which the sender has executed. */
  readonly executed: number;
};

/** The state after a committed block, and a certified block that has its digest. */
export type Checkpoint = BlockRef & {
  readonly state: Json;
  readonly proof: { readonly block: Block; readonly qc: QC };
};

/**
 * The blocks that lead to a certified block, for a replica that lacks them. They start after the receiver's last
 * executed block, or after `checkpoint`.
 */
export type Branch = {
  readonly type: 'branch';
  readonly checkpoint: Checkpoint | null;
  readonly blocks: readonly Block[];
  readonly qc: QC;
  readonly entry: Entry | null;
};

/** Requests the block of the certificate `wanted`, or anything newer than `known`. */
export type Fetch = {
  readonly type: 'fetch';
  readonly wanted: QC | null;
  /** The height of the sender's `qc_high`. */
  readonly known: number;
  readonly executed: number;
};

export type HotStuffMessage =
  | Ending
  | Proposal
  | Vote
  | NewView
  | Branch
  | Fetch
  | { readonly type: 'request'; readonly m: Command };
