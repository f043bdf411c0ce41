/** Follows which restarted servers have yet to respond. It sends nothing. */

import type { NodeId } from '../../../systems/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { Version } from '../../cluster/faults.ts';
import { versionProbe } from '../../core/roles.ts';

export class RestartWatch {
  /** When each of them was restarted. */
  readonly silentSinceMs = new Map<NodeId, number>();
  /** The nodes that have ever reported a status. */
  readonly withStatus = new Set<NodeId>();
  /** How long the cluster took to start. */
  firstStartMs = 0;
  /** Each first start of a node with the other version. */
  readonly versionChanges: { readonly node: NodeId; readonly to: Version; readonly atMs: number }[] = [];

  onNodeEvent({ node, kind, name, detail }: NodeEvent, atMs: number): void {
    if (kind === 'probe' && name === versionProbe) this.versionChanges.push({ node, to: detail as Version, atMs });
    if (kind === 'exit') this.silentSinceMs.delete(node);
    else if (kind === 'start' && atMs > 0) this.silentSinceMs.set(node, atMs);
    else if (kind === 'start') this.firstStartMs = Math.max(this.firstStartMs, -atMs);
  }

  onStatus(node: NodeId): void {
    this.withStatus.add(node);
    this.silentSinceMs.delete(node);
  }
}
