/** What invariants may see of a Raft server. */

import type { NodeId } from '../../../src/definitions/protocol.ts';
import type { ReplicaState } from '../../parts/same-order.ts';
import type { MembershipView } from './membership.ts';
import type { Entry, Snapshot } from './messages.ts';

export type Role = 'follower' | 'candidate' | 'leader';

/** A read-only view of a log, from its base entry on. */
export interface LogView {
  /** Index of the base, whose command is not used any more. */
  readonly first: number;
  readonly lastIndex: number;
  /** The index up to which the server considers its entries durable. */
  readonly durableIndex: number;
  entry(index: number): Entry;
  matches(index: number, term: number): boolean;
}

export interface RaftState extends ReplicaState {
  readonly term: number;
  readonly votedFor: NodeId | null;
  readonly role: Role;
  /** Committed entries are applied immediately. */
  readonly commitIndex: number;
  readonly log: LogView;
  readonly snapshot: Snapshot | null;
  /** The maximum number of committed entries in the log. */
  readonly logMax: number;
  /** The servers that have voted for this candidate or leader. */
  readonly voters: ReadonlySet<NodeId>;
  /** For each follower, the messages with entries in flight and its durable match index. Empty except on the leader. */
  readonly followers: ReadonlyMap<NodeId, { readonly inflight: number; readonly matchIndex: number }>;
  readonly membership: MembershipView;
  /** The latest timestamp received from the current leader. */
  readonly leaderTime: number;
  /** This leader's latest timestamp that it considers acknowledged by a majority, and has used to serve reads. */
  readonly readTime: number;
  /** Whether this leader holds a lease, and so may serve reads locally. */
  readonly hasLease: boolean;
}
