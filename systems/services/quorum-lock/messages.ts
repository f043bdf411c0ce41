/** The quorum lock's messages, and the records that voters store. */

import type { Json, Response } from '../../../src/definitions/protocol.ts';

/** From 1. */
export type Token = number;

/** A client's lock request. */
export type LockRequest = {
  readonly leaseMs: number;
  /** The name by which the client identifies itself to observers. */
  readonly as: Json;
};

/** The request that a voter has voted for. */
export type Holder = LockRequest & {
  readonly token: Token;
};

/** What a voter has on its disk for a lock. */
export type Vote = {
  /** The largest token that it has voted for; 0 for none. */
  readonly highest: Token;
  /** Null once the vote was released. */
  readonly holder: Holder | null;
};

/**
 * `lock` requests a vote, `renew` extends it, `release` returns it, and `observe` reads it. A node never reuses an
 * `id`.
 */
export type Question =
  | { readonly type: 'lock'; readonly id: number; readonly key: string; readonly holder: Holder }
  | { readonly type: 'renew' | 'release'; readonly id: number; readonly key: string; readonly token: Token }
  | { readonly type: 'observe'; readonly id: number; readonly key: string };

/** A voter's response. */
export type Answer = Vote & {
  readonly type: 'vote';
  readonly id: number;
  readonly key: string;
  readonly isYes: boolean;
};

/** The last value written under a lock. */
export type Guarded = {
  readonly token: Token;
  readonly value: Json;
};

/** A value, and the id of the message that wrote it. */
export type Written = { readonly id: number; readonly guarded: Guarded };

export type Access =
  | { readonly type: 'read'; readonly id: number; readonly key: string }
  | ({ readonly type: 'write'; readonly key: string } & Written);

export type Result = { readonly type: 'result'; readonly id: number; readonly response: Response };

export type QuorumLockMessage = Question | Answer | Access | Result;
