/** The interface of the code that recognizes one activity. */

import type { HeldSite, Site } from '../../src/cluster/sites.ts';
import type { Fields } from '../../src/core/checks.ts';
import type { Operation } from '../../src/history/operation.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { GroupState } from './group-state.ts';

/** Whether something is proven for the moment at which this function was made. Later polls may turn it true. */
export type Proof = () => boolean;

export const certain: Proof = () => true;

export interface Detector {
  /** Null unless this running node is in the middle of the activity, as far as is known now. */
  at(node: NodeId): Proof | null;
  /** Whether the nodes have reported what the detector needs. Default: it needs nothing. */
  isObservable?(): boolean;
  /** Called before anything that may change the leader, or which nodes are available. */
  beforeChange?(): void;
  onStart?(node: NodeId): void;
  /** The node is about to exit or to be paused. */
  onStop?(node: NodeId): void;
  /** The node is available again. */
  onReturn?(node: NodeId): void;
  /** This and `onStatus` are called while the group still has the earlier value. */
  onProbe?(node: NodeId, name: string, detail: unknown): void;
  onStatus?(node: NodeId, status: Fields): void;
  /** An administrator's request to the node begins or ends. */
  onRequest?(node: NodeId, isOpen: boolean): void;
  onSite?(node: NodeId, site: Site): void;
  onHeld?(held: HeldSite, site: Site): void;
  onReleased?(held: HeldSite): void;
  onOperation?(operation: Operation, isUpdate: (invocation: Operation) => boolean): void;
}

/**
 * For a condition that never holds again once it has ended. If it holds at a server's next poll, it holds now. If it held at a
 * poll during a call on a file that is still waiting, then that call belongs to the activity, which is therefore unfinished.
 */
export function whileStatus(group: GroupState, node: NodeId, holds: (status: Fields) => boolean): Proof | null {
  if (!holds(group.statusOf(node))) return null;
  if (!group.isPolled) return certain;
  const process = group.processOf(node);
  if ([...process.heldAtFiles.values()].some((sinceMs) => sinceMs <= process.polledMs)) return certain;
  const poll = process.nextPoll(group.nowMs());
  return () => poll.status !== null && holds(poll.status);
}
