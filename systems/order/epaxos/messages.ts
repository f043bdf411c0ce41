/** The messages of figures 2 and 3, and heartbeats. */

import type { Ballot, Deps, Instance, InstanceId } from './instances.ts';

/** What an instance decides. */
export type Decision = Pick<Instance, 'id' | 'command' | 'deps'>;

/** PreAccept, Accept. */
export type Proposal = Decision & { readonly type: 'pre-accept' | 'accept'; readonly ballot: Ballot };

/** Prepare. */
export type Prepare = { readonly type: 'prepare'; readonly id: InstanceId; readonly ballot: Ballot };

/** A request that a command leader, or a recovering replica, sends to all replicas. */
export type Question = Proposal | Prepare;

/** PreAcceptOK, AcceptOK, PrepareOK: the instance as the replica knows it now. `ballot` is that of the request. */
export type Answer = { readonly type: `${Question['type']}-ok`; readonly ballot: Ballot; readonly instance: Instance };

export type Heartbeat = {
  readonly type: 'heartbeat';
  readonly at: number;
  /** Echoes `at` of the last heartbeat received from the addressee. */
  readonly heard: number | null;
  /** For each replica, the number up to which the sender has durably executed its instances. */
  readonly carriedOut: Deps;
  /** Whether the sender requests the commits after those. */
  readonly isAsking: boolean;
};

export type EPaxosMessage =
  | Question
  | Answer
  | { readonly type: 'commit'; readonly decisions: readonly Decision[] }
  | Heartbeat;
