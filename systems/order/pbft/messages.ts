/**
 * PBFT's messages and stored records, in the paper's notation: v is a view, n a sequence number, d a digest, m
 * requests, and i the replica that signed. All are immutable JSON.
 */

import type { Command } from '../../machines/machine.ts';
import type { Signed } from '../../parts/signed.ts';
import type { Ending } from '../../parts/trustless.ts';
import type { Json } from '../../../src/definitions/protocol.ts';

/** The batch of requests at one sequence number (section 4.2). An empty batch is the null request of section 4.4. */
export type Requests = readonly Command[];

/**
 * Replica i votes for the requests with digest d at n. For a checkpoint, d is the digest of the state after n, and v is
 * 0.
 */
export type Vote = Signed<{
  readonly type: 'prepare' | 'commit' | 'checkpoint';
  readonly v: number;
  readonly n: number;
  readonly d: string;
}>;

/** The primary proposes m. `vote` is the primary's prepare vote; it sends no other. */
export type PrePrepare = { readonly type: 'pre-prepare'; readonly vote: Vote; readonly m: Requests };

/** A quorum's votes for m at n in view v: a prepared or a commit certificate. */
export type Certificate = {
  readonly v: number;
  readonly n: number;
  readonly m: Requests;
  readonly votes: readonly Vote[];
};

/** The state after n (section 4.3), made stable by the votes of a quorum. The initial state needs none. */
export type Checkpoint = { readonly n: number; readonly state: Json; readonly votes: readonly Vote[] };

/**
 * Replica i requests view v. Its stable checkpoint is n, proven by `stable` (C in the paper); `prepared` is the set P.
 */
export type ViewChange = Signed<{
  readonly type: 'view-change';
  readonly v: number;
  readonly n: number;
  readonly stable: readonly Vote[];
  readonly prepared: readonly Certificate[];
}>;

/**
 * The primary starts view v, justified by `changes` (the set V). `votes` is the set O, whose requests are already in V.
 */
export type NewView = Signed<{
  readonly type: 'new-view';
  readonly v: number;
  readonly changes: readonly ViewChange[];
  readonly votes: readonly Vote[];
}>;

/**
 * A replica's progress, so that others can send what it lacks: its view, last executed number and stable checkpoint.
 */
export type Status = {
  readonly type: 'status';
  readonly v: number;
  readonly isChanging: boolean;
  readonly executed: number;
  readonly stable: number;
};

export type PbftMessage =
  | Ending
  | { readonly type: 'request'; readonly m: Command }
  | PrePrepare
  | Vote
  | ViewChange
  | NewView
  | Status
  | { readonly type: 'committed'; readonly certificates: readonly Certificate[] }
  | { readonly type: 'state'; readonly checkpoint: Checkpoint };
