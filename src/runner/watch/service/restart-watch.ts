/** Follows which restarted servers have yet to respond, and their versions. It sends nothing. */

import type { NodeId } from '../../../definitions/protocol.ts';
import type { PhaseName, VersionPhase } from '../../../definitions/version-phases.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import type { Version } from '../../../cluster/faults.ts';
import { restartProbe, versionProbe } from '../../../core/roles.ts';
import type { SlowRecoveries } from './slow-recoveries.ts';

/** So many exits in this time are a loop. */
const exitLoop = { exits: 3, withinMs: 60_000 } as const;

interface RestartOptions {
  readonly startsWithinS?: number | undefined;
  /** See `Timeouts`. */
  readonly grace: number;
  readonly slow: SlowRecoveries;
}

export class RestartWatch {
  /** When each of them was restarted. */
  readonly silentSinceMs = new Map<NodeId, number>();
  /** The nodes that have ever reported a status. */
  readonly withStatus = new Set<NodeId>();
  /** The latest first start of each node with the other version. */
  readonly versions = new Map<NodeId, { readonly to: Version; readonly atMs: number }>();
  /** The nodes without a status whose `ready` has failed since their restart. */
  readonly unready = new Set<NodeId>();
  readonly #options: RestartOptions;
  /** When each restarted node reported its first status. */
  readonly #firstStatusMs = new Map<NodeId, number>();
  /** When each restarted node served its first call. */
  readonly #firstServedMs = new Map<NodeId, number>();
  readonly #lastLines = new Map<NodeId, string>();
  /** The latest exits that the definition's `restarts` has excused. */
  readonly #exits = new Map<NodeId, readonly { readonly atMs: number; readonly text: string }[]>();
  #firstStartMs = 0;

  constructor(options: RestartOptions) {
    this.#options = options;
  }

  onNodeEvent({ node, kind, name, detail }: NodeEvent, atMs: number): void {
    if (kind === 'log') this.#lastLines.set(node, name);
    else if (kind === 'probe' && name === versionProbe) this.versions.set(node, { to: detail as Version, atMs });
    else if (kind === 'probe' && name === restartProbe) this.#onExcusedExit(node, atMs, detail);
    else if (kind === 'exit') this.silentSinceMs.delete(node);
    else if (kind === 'start') {
      this.#lastLines.delete(node);
      this.#firstServedMs.delete(node);
      if (atMs > 0) this.silentSinceMs.set(node, atMs);
      else this.#firstStartMs = Math.max(this.#firstStartMs, -atMs);
    }
  }

  #onExcusedExit(node: NodeId, atMs: number, how: unknown): void {
    const line = this.#lastLines.get(node);
    const words = line === undefined ? 'it has printed nothing' : `its last words: ${line}`;
    const exit = { atMs, text: `${node} keeps exiting with ${String(how)}; ${words}` };
    this.#exits.set(node, [...(this.#exits.get(node) ?? []), exit].slice(-exitLoop.exits));
  }

  /** A clause about the first node that had kept exiting shortly before `atMs`; null if none had. */
  describeExitLoop(atMs: number): string | null {
    const isLoop = (exits: readonly { readonly atMs: number }[]): boolean =>
      exits.length === exitLoop.exits && exits.every((exit) => exit.atMs >= atMs - exitLoop.withinMs);
    return [...this.#exits.values()].find(isLoop)?.at(-1)?.text ?? null;
  }

  onStatus(node: NodeId, atMs: number): void {
    this.withStatus.add(node);
    if (this.silentSinceMs.has(node)) this.#firstStatusMs.set(node, atMs);
    this.onReady(node, atMs);
  }

  onServed(node: NodeId, invokedMs: number, atMs: number): void {
    const sinceMs = this.silentSinceMs.get(node) ?? Infinity;
    if (invokedMs >= sinceMs && !this.#firstServedMs.has(node))
      this.#firstServedMs.set(node, Math.min(atMs, sinceMs + this.limitMs()));
  }

  /** When the last of these nodes served its first call after a restart, or at the latest has to. */
  servedAtMs(nodes: readonly NodeId[]): number {
    const timeOf = (node: NodeId): number =>
      this.#firstServedMs.get(node) ?? (this.silentSinceMs.get(node) ?? -Infinity) + this.limitMs();
    return Math.max(0, ...nodes.map(timeOf));
  }

  onReady(node: NodeId, atMs: number): void {
    const { grace, slow } = this.#options;
    const tookMs = atMs - (this.silentSinceMs.get(node) ?? atMs);
    this.silentSinceMs.delete(node);
    this.unready.delete(node);
    if (grace > 1)
      slow.add({ field: 'startsWithinS', what: `${node} was starting`, tookMs, defaultMs: this.limitMs() / grace });
  }

  /** How long a restart may take: what the definition says, or else three times as long as the first start, and at least `leastMs`. */
  limitMs(leastMs = 60_000): number {
    const { startsWithinS, grace } = this.#options;
    return startsWithinS === undefined ? grace * Math.max(leastMs, 3 * this.#firstStartMs) : 1000 * startsWithinS;
  }

  /** When the last of these nodes reported its first status, or at the latest has to. Nodes without any status count only while they are `unready`. */
  statusAtMs(nodes: readonly NodeId[]): number {
    const timeOf = (node: NodeId): number => {
      const sinceMs = this.withStatus.has(node) || this.unready.has(node) ? this.silentSinceMs.get(node) : undefined;
      return sinceMs === undefined ? (this.#firstStatusMs.get(node) ?? 0) : sinceMs + this.limitMs();
    };
    return Math.max(0, ...nodes.map(timeOf));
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
