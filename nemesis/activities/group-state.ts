/**
 * What the detectors of activities know about one group of simulated nodes. Unlike `ClusterView`, it changes at the very
 * moment of a fault, and knows how old a status is. Reading it does not change a run.
 */

import type { Edge, FaultControl } from '../../src/cluster/faults.ts';
import type { HeldSite } from '../../src/cluster/sites.ts';
import type { Fields } from '../../src/core/checks.ts';
import { isLeading, termProbes } from '../../src/core/roles.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { edgeKey, majorityOf } from '../topology.ts';

export type ClusterReadings = Pick<FaultControl, 'peek' | 'membershipOf' | 'versions'> & {
  readonly clock: Pick<FaultControl['clock'], 'now'>;
  /** Whether a server has a listening socket. */
  readonly listens?: (node: NodeId) => boolean | undefined;
};

interface AwaitedPoll {
  readonly sinceMs: number;
  status: Fields | null;
}

export class NodeProcess {
  isUp = true;
  isPaused = false;
  /** A server's last status, or a protocol's probes without its gauges. */
  status: Record<string, unknown> = {};
  /** When the poll for that status was sent. */
  polledMs = -Infinity;
  /** The calls on files at which its threads wait, each with the time since which it does. */
  readonly heldAtFiles = new Map<HeldSite, number>();
  #awaited: AwaitedPoll[] = [];

  onStatus(status: Fields, sentMs: number): void {
    this.status = status;
    this.polledMs = sentMs;
    for (const poll of this.#awaited) if (sentMs >= poll.sinceMs) poll.status = status;
    this.#awaited = this.#awaited.filter((poll) => poll.status === null);
  }

  /** Gets the status from the first poll that is sent from then on, if this process lives to answer one. */
  nextPoll(sinceMs: number): Readonly<AwaitedPoll> {
    const poll = { sinceMs, status: null };
    this.#awaited.push(poll);
    return poll;
  }
}

export const numberOrNull = (value: unknown): number | null => (typeof value === 'number' ? value : null);

/** The positions of different shards have nothing in common. */
export const positionIn = (status: Fields): number | null =>
  'leads' in status ? null : numberOrNull(status['applied'] ?? status['commit']);

export const termIn = (status: Fields): number | null =>
  [...termProbes].map((name) => status[name]).find((value) => typeof value === 'number') ?? null;

export class GroupState {
  readonly nodes: readonly NodeId[];
  readonly cluster: ClusterReadings;
  /** The nodes are servers, whose state is known only from polls. */
  readonly isPolled: boolean;
  members: readonly NodeId[];
  /** The members that run and reach a majority, each with the time since which it does. */
  readonly available = new Map<NodeId, number>();
  readonly blocked = { cut: new Set<string>(), clog: new Set<string>() };
  readonly #processes = new Map<NodeId, NodeProcess>();

  constructor(nodes: readonly NodeId[], cluster: ClusterReadings, isPolled: boolean) {
    this.nodes = nodes;
    this.members = nodes;
    this.cluster = cluster;
    this.isPolled = isPolled;
    for (const node of nodes) this.available.set(node, -Infinity);
  }

  nowMs(): number {
    return this.cluster.clock.now();
  }

  start(node: NodeId): NodeProcess {
    const process = new NodeProcess();
    this.#processes.set(node, process);
    return process;
  }

  processOf(node: NodeId): NodeProcess {
    return this.#processes.get(node) ?? this.start(node);
  }

  /** With a protocol's gauges, unless it is paused or down. */
  statusOf(node: NodeId): Fields {
    return (this.isPolled ? null : this.cluster.peek?.(node)?.probes) ?? this.processOf(node).status;
  }

  isRunning(node: NodeId): boolean {
    const { isUp, isPaused } = this.processOf(node);
    return isUp && !isPaused;
  }

  isBlocked(edge: Edge): boolean {
    const { cut, clog } = this.blocked;
    return cut.size + clog.size > 0 && (cut.has(edgeKey(edge)) || clog.has(edgeKey(edge)));
  }

  areConnected(a: NodeId, b: NodeId): boolean {
    return !this.isBlocked([a, b]) && !this.isBlocked([b, a]);
  }

  /** Of two nodes neither is a majority, and yet one takes over from the other. */
  quorum(): number {
    return this.members.length < 3 ? 1 : majorityOf(this.members.length);
  }

  /** Returns the nodes that have become available. */
  updateAvailable(): readonly NodeId[] {
    const running = this.members.filter((node) => this.isRunning(node));
    const now = running.filter((a) => running.filter((b) => this.areConnected(a, b)).length >= this.quorum());
    const returned = now.filter((node) => !this.available.has(node));
    for (const node of this.nodes) if (!now.includes(node)) this.available.delete(node);
    for (const node of returned) this.available.set(node, this.nowMs());
    return returned;
  }

  /** The Byzantine node that this one follows. Such a node does not report that it leads. */
  byzantineLeaderOf(node: NodeId): NodeId | undefined {
    const { leader } = this.processOf(node).status;
    return this.nodes.find((one) => one === leader && this.processOf(one).status['role'] === 'traitor');
  }

  /** The available leader with the highest term. */
  leader(): NodeId | undefined {
    const available = [...this.available.keys()];
    const termOf = (node: NodeId): number => termIn(this.processOf(node).status) ?? 0;
    const leading = available.filter((node) => isLeading(this.processOf(node).status['role']));
    if (leading.length > 0) return leading.reduce((a, b) => (termOf(b) > termOf(a) ? b : a));
    return available.flatMap((node) => this.byzantineLeaderOf(node) ?? []).find((node) => this.available.has(node));
  }
}
