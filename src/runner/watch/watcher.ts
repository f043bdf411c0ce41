/** The interface of everything that follows a run while it goes on. `../execute/watchers/list.ts` has the list of them. */

import type { NodeId } from '../../definitions/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { Fields } from '../../core/json.ts';
import type { Operation } from '../../history/operation.ts';

/** The moments at which watchers stop, in their order. */
export type StopMoment =
  /** The clients have made their last call. */
  | 'last-operation'
  /** The replicas have been compared. */
  | 'comparison'
  /** The cluster is about to be removed, so what the nodes do next is no part of the test. */
  | 'removal';

/** Each method is optional. All times are in ms since the test started. */
export interface Watcher {
  /** The nodes are ready, and the first operation is about to begin. */
  start?(): void;
  /** Gets each invocation and completion of a client or the nemesis, once it is in the history. */
  onOperation?(operation: Operation): void;
  /** Gets each event of a node. Those of the cluster's start come before `start`, and have negative times. */
  onNodeEvent?(event: NodeEvent, atMs: number): void;
  /** Gets each result of a server's `status`. */
  onStatus?(node: NodeId, status: Fields, atMs: number): void;
  /** Called twice a second until the last operation. That does not change a simulated run. */
  poll?(): void;
  /** When `stop` is called. Default: `last-operation`. */
  readonly stopsAt?: StopMoment;
  /** Not called in a run that breaks. Later events still arrive, so a watcher has to ignore those that it doesn't want. */
  stop?(): void | Promise<void>;
}
