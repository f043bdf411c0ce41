/** The state of a cluster as a run sees it, from node events and the history. Reading it sends nothing to any node. */

import { isLeading } from '../../src/core/roles.ts';
import type { Operation } from '../../src/history/operation.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { NemesisTarget } from '../fault.ts';
import { leadersIn } from '../selection/leaders.ts';
import { majorityOf } from '../topology.ts';

/** What the view reads of a cluster's events. */
export interface NodeEvent {
  readonly node: NodeId;
  readonly kind: string;
  readonly name: string;
  readonly detail?: unknown;
}

const statusProbes: ReadonlySet<string> = new Set(['role', 'term', 'leads']);

/** Times are ms since the test started. */
export class ClusterView {
  /** The nodes of one group. Updates count at whichever node they succeed. */
  readonly nodes: readonly NodeId[];
  readonly isUpdate: (invocation: Operation) => boolean;
  /** Whether any node has ever reported that it leads. */
  hasLeaders = false;
  /** Whether `watchSuccessor` has ever found one. */
  hasFailedOver = false;
  /** How many updates have succeeded. */
  updates = 0;
  /** When the most recent of them was invoked. */
  lastUpdateMs = -Infinity;
  /** The members after the latest change. The lists in the statuses of servers lag, and don't count. */
  members = '';
  /** All phases of transactions that a coordinator has reported. */
  readonly phases = new Set<string>();
  /** When an update last ended with any result, or another call with none. */
  #lastAttemptMs = 0;
  readonly #target: Pick<NemesisTarget, 'isCut' | 'state'>;
  readonly #probes = new Map<NodeId, Record<string, unknown>>();
  /** The shards that each node last reported, also while it does not respond. */
  readonly #shards = new Map<NodeId, readonly string[]>();
  readonly #phases = new Map<NodeId, readonly string[]>();
  readonly #down = new Set<NodeId>();
  /** The calls in flight, with null for those that are no update. */
  readonly #pending = new Map<Operation['process'], Operation | null | undefined>();
  readonly #lastUpdateMsAt = new Map<NodeId | undefined, number>();
  #unavailable: readonly NodeId[] | null = null;

  constructor(
    nodes: readonly NodeId[],
    target: Pick<NemesisTarget, 'isCut' | 'state'>,
    isUpdate: (invocation: Operation) => boolean,
  ) {
    this.nodes = nodes;
    this.#target = target;
    this.isUpdate = isUpdate;
  }

  onNodeEvent({ node, kind, name, detail }: NodeEvent): void {
    if (kind === 'exit' || kind === 'start') {
      if (kind === 'exit') this.#down.add(node);
      else this.#down.delete(node);
      if (kind === 'start') this.#phases.delete(node);
      this.#unavailable = null;
    } else if (kind === 'probe' && name === 'phases') {
      this.#phases.set(node, Array.isArray(detail) ? detail.map(String) : []);
      for (const phase of this.phasesOf(node)) this.phases.add(phase);
    } else if (kind === 'probe' && name === 'members' && typeof detail === 'string') this.members = detail;
    else if (kind === 'probe' && statusProbes.has(name)) {
      this.#probes.set(node, { ...this.#probes.get(node), [name]: detail });
      if (name === 'leads' && Array.isArray(detail))
        this.#shards.set(
          node,
          detail.map((shard) => JSON.stringify(shard)),
        );
      this.hasLeaders ||= name === 'role' && isLeading(detail) && this.nodes.includes(node);
    }
  }

  /** Returns the invocation if the operation is the success of an update. */
  onOperation(operation: Operation): Operation | null {
    const { process, type, time, node } = operation;
    if (process === 'nemesis') {
      this.#unavailable = null;
      return null;
    }
    if (type === 'invoke') {
      this.#pending.set(process, this.isUpdate(operation) ? operation : null);
      return null;
    }
    const invocation = this.#pending.get(process) ?? null;
    // Deleting a process that calls again would rebuild the map every few operations.
    if (type === 'info') this.#pending.delete(process);
    else this.#pending.set(process, undefined);
    if (invocation !== null || type === 'info') this.#lastAttemptMs = time / 1e6;
    if (invocation === null || type !== 'ok') return null;
    this.updates++;
    this.lastUpdateMs = Math.max(this.lastUpdateMs, invocation.time / 1e6);
    this.#lastUpdateMsAt.set(node, invocation.time / 1e6);
    return invocation;
  }

  /** Whether a node that is available has acknowledged an update that was invoked after `sinceMs`. */
  isServing(sinceMs: number): boolean {
    if (this.lastUpdateMs < sinceMs) return false;
    return [...this.#lastUpdateMsAt].some(([node, atMs]) => atMs >= sinceMs && this.isAvailable(node ?? ''));
  }

  /** Whether no client has tried an update since then, as when a workload has run out of them. A client that waits for a read is not idle. */
  isIdle(sinceMs: number): boolean {
    return this.#lastAttemptMs < sinceMs && [...this.#pending.values()].every((call) => call === undefined);
  }

  isUp(node: NodeId): boolean {
    return !this.#down.has(node);
  }

  /** The nodes that are down or paused, or can't exchange messages with a majority. */
  unavailable(): readonly NodeId[] {
    if (this.#unavailable !== null) return this.#unavailable;
    const running = this.nodes.filter((node) => this.isUp(node) && this.#target.state(node).status !== 'paused');
    const hasMajority = (node: NodeId): boolean =>
      running.filter((peer) => this.areConnected(node, peer)).length >= majorityOf(this.nodes.length);
    // Of two nodes neither is a majority, and yet one takes over from the other.
    const available = this.nodes.length < 3 ? running : running.filter(hasMajority);
    return (this.#unavailable = this.nodes.filter((node) => !available.includes(node)));
  }

  isAvailable(node: NodeId): boolean {
    return !this.unavailable().includes(node);
  }

  areConnected(a: NodeId, b: NodeId): boolean {
    return !this.#target.isCut([a, b]) && !this.#target.isCut([b, a]);
  }

  /** In how many directions no message gets through between the node and any of these. A paused node has both. */
  directionsCut(node: NodeId, others: readonly NodeId[]): number {
    const target = this.#target;
    if (target.state(node).status === 'paused') return 2;
    const isMute = others.every((other) => target.isCut([node, other]));
    return Number(isMute) + Number(others.every((other) => target.isCut([other, node])));
  }

  /** The nodes that are up and report that they lead, highest term first. */
  leaders(): readonly NodeId[] {
    const up = this.nodes.filter((node) => this.isUp(node));
    return leadersIn(up.map((node) => ({ node, probes: this.#probes.get(node) })));
  }

  /** Returns a function that finds the node which has taken over from `victims` since this call. */
  watchSuccessor(victims: readonly NodeId[]): () => NodeId | undefined {
    // The leaders of other shards, and a deposed leader that has yet to notice, are no successors.
    const before = new Map(this.leaders().map((node) => [node, this.statusOf(node)]));
    const shardsOf = (node: NodeId) => this.#shards.get(node) ?? [];
    const vacant = victims.flatMap(shardsOf);
    const takesShard = (node: NodeId) => vacant.length === 0 || shardsOf(node).some((shard) => vacant.includes(shard));
    return () => {
      const found = this.leaders()
        .filter(takesShard)
        .find((node) => !victims.includes(node) && before.get(node) !== this.statusOf(node));
      this.hasFailedOver ||= found !== undefined;
      return found;
    };
  }

  /** The phases of the transactions that the node coordinates, or did when it exited. */
  phasesOf(node: NodeId): readonly string[] {
    return this.#phases.get(node) ?? [];
  }

  /** False also while the node has no status, as just after a pause. */
  follows(node: NodeId): boolean {
    return !isLeading(this.#probes.get(node)?.['role'] ?? 'leader');
  }

  /** The node's role, term and shards, as a text that changes whenever one of them does. */
  statusOf(node: NodeId): string {
    return JSON.stringify(this.#probes.get(node) ?? {});
  }
}
