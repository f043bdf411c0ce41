/** Follows which restarted servers have yet to respond, and their versions. It sends nothing. */

import type { NodeId } from '../../../../systems/protocol.ts';
import type { PhaseName, VersionPhase } from '../../../../systems/version-phases.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import type { Version } from '../../../cluster/faults.ts';
import { versionProbe } from '../../../core/roles.ts';

export class RestartWatch {
  /** When each of them was restarted. */
  readonly silentSinceMs = new Map<NodeId, number>();
  /** The nodes that have ever reported a status. */
  readonly withStatus = new Set<NodeId>();
  /** The latest first start of each node with the other version. */
  readonly versions = new Map<NodeId, { readonly to: Version; readonly atMs: number }>();
  #firstStartMs = 0;

  onNodeEvent({ node, kind, name, detail }: NodeEvent, atMs: number): void {
    if (kind === 'probe' && name === versionProbe) this.versions.set(node, { to: detail as Version, atMs });
    if (kind === 'exit') this.silentSinceMs.delete(node);
    else if (kind === 'start' && atMs > 0) this.silentSinceMs.set(node, atMs);
    else if (kind === 'start') this.#firstStartMs = Math.max(this.#firstStartMs, -atMs);
  }

  onStatus(node: NodeId): void {
    this.withStatus.add(node);
    this.silentSinceMs.delete(node);
  }

  /** How long a restart may take: what the definition says, or else three times as long as the first start, and at least `leastMs`. */
  limitMs(startsWithinS: number | undefined, leastMs = 60_000): number {
    return startsWithinS === undefined ? Math.max(leastMs, 3 * this.#firstStartMs) : 1000 * startsWithinS;
  }

  /** A rollback counts only after all nodes were new, since many systems change their formats only then. */
  phaseAmong(phases: readonly VersionPhase[], wasNew: boolean): PhaseName {
    const nodesTo = (version: Version) => phases.flatMap(({ nodes, to }) => (to === version ? nodes : []));
    const isNew = (node: NodeId): boolean => this.versions.get(node)?.to === 'new';
    if (nodesTo('new').every(isNew)) return 'new';
    if (wasNew && !nodesTo('old').some(isNew)) return 'rolled back';
    return nodesTo('new').some(isNew) ? 'mixed' : 'old';
  }
}
