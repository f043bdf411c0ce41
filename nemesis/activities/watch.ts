/** Follows one group of simulated nodes: says what each is in the middle of, and reports the faults that interrupt it. */

import type { Edge } from '../../src/cluster/faults.ts';
import type { HeldSite, Site } from '../../src/cluster/sites.ts';
import type { Fields } from '../../src/core/checks.ts';
import { pairName, stallMinMs, type ActivityName, type Interruption, type PairName } from '../../src/core/pairs.ts';
import { isLeading } from '../../src/core/roles.ts';
import type { Operation } from '../../src/history/operation.ts';
import type { Family, NodeId } from '../../src/definitions/protocol.ts';
import type { NodeEvent } from '../scenarios/view.ts';
import { edgeKey } from '../topology.ts';
import { membership, namesIn, upgrade } from './administration.ts';
import { certain, type Detector, type Proof } from './detector.ts';
import { fork, splitWrites, transaction, update } from './families.ts';
import type { FaultEvent } from './fault-events.ts';
import type { GroupState } from './group-state.ts';
import { byzantineLeader, election, newLeader } from './leadership.ts';
import { catchUp, recovery, snapshot } from './replicas.ts';

const detectors: Readonly<Record<ActivityName, (group: GroupState) => Detector>> = {
  election,
  newLeader,
  catchUp,
  snapshot,
  recovery,
  membership,
  upgrade,
  transaction,
  byzantineLeader,
  update,
  splitWrites,
  fork,
};

const withLeader = ['election', 'newLeader', 'catchUp', 'snapshot', 'recovery', 'membership', 'upgrade'] as const;

export const familyActivities: Readonly<Record<Family, readonly ActivityName[]>> = {
  leader: withLeader,
  coordinator: ['transaction', ...withLeader],
  byzantine: ['byzantineLeader', ...withLeader],
  leaderless: ['update', 'splitWrites', 'catchUp', 'recovery', 'membership', 'upgrade'],
  chain: ['fork', 'update', 'splitWrites', 'recovery', 'upgrade'],
};

interface Stall {
  readonly node: NodeId;
  readonly sinceMs: number;
  untilMs: number | null;
}

interface Candidate {
  readonly activity: ActivityName;
  readonly pair: PairName;
  readonly isProven: Proof;
  readonly stall: Stall | undefined;
}

export class ActivityWatch {
  /** Whether any node has led. */
  hasLeaders = false;
  readonly #group: GroupState;
  readonly #byName: ReadonlyMap<ActivityName, Detector>;
  readonly #detectors: readonly Detector[];
  readonly #candidates: Candidate[] = [];
  /** These need no further look. */
  readonly #proven = new Set<PairName>();
  /** By hold, and for disks by node. */
  readonly #stalls = new Map<HeldSite | NodeId, Stall>();
  /** The kill of a protocol may wait for its next message. */
  readonly #dying = new Set<NodeId>();

  constructor(group: GroupState, family: Family) {
    this.#group = group;
    this.#byName = new Map(familyActivities[family].map((name) => [name, detectors[name](group)]));
    this.#detectors = [...this.#byName.values()];
  }

  /** Null unless the node is in the middle of the activity, as far as is known now. It may be called inside an event. */
  at(activity: ActivityName, node: NodeId): Proof | null {
    return this.#group.isRunning(node) ? (this.#byName.get(activity)?.at(node) ?? null) : null;
  }

  /** The pairs so far. One that is both proven and uncertain has occurred several times. */
  result(): { observable: ActivityName[]; proven: PairName[]; uncertain: PairName[] } {
    this.#beforeChange();
    const observable = [...this.#byName].flatMap(([name, detector]) =>
      detector.isObservable?.() === false ? [] : name,
    );
    const hasLasted = ({ sinceMs, untilMs }: Stall): boolean =>
      (untilMs ?? this.#group.nowMs()) - sinceMs >= stallMinMs;
    const all = this.#candidates.filter(
      ({ activity, stall }) => observable.includes(activity) && (stall === undefined || hasLasted(stall)),
    );
    const pairs = (isProven: boolean) => all.filter((one) => one.isProven() === isProven).map(({ pair }) => pair);
    return { observable, proven: pairs(true), uncertain: pairs(false) };
  }

  onNodeEvent({ node, kind, name, detail }: NodeEvent): void {
    const group = this.#group;
    if (!group.nodes.includes(node)) return;
    if (kind === 'probe') this.#onProbe(node, name, detail);
    else if (kind === 'exit') this.#onExit(node, this.#dying.delete(node));
    else if (kind === 'start') {
      this.#dying.delete(node);
      this.#change(() => group.start(node));
      for (const detector of this.#detectors) detector.onStart?.(node);
    }
  }

  onStatus(node: NodeId, status: Fields, sentMs: number): void {
    if (!this.#group.nodes.includes(node)) return;
    const process = this.#group.processOf(node);
    const hasNewRole = status['role'] !== process.status['role'];
    if (hasNewRole) this.#beforeChange();
    this.hasLeaders ||= isLeading(status['role']);
    for (const detector of this.#detectors) detector.onStatus?.(node, status);
    process.onStatus(status, sentMs);
    if (hasNewRole) this.#countStalledWinner(node);
  }

  onOperation(operation: Operation, isUpdate: (invocation: Operation) => boolean): void {
    for (const detector of this.#detectors) detector.onOperation?.(operation, isUpdate);
  }

  onFault(event: FaultEvent): void {
    if ('edges' in event) {
      this.#onEdges(event.kind, event.edges);
      return;
    }
    const { kind, node } = event;
    if (kind === 'request' || kind === 'response')
      for (const detector of this.#detectors) detector.onRequest?.(node, kind === 'request');
    if (!this.#group.nodes.includes(node)) return;
    if (kind === 'pause' || kind === 'resume') this.#setPaused(node, kind === 'pause');
    else if (kind === 'disk') this.#setStalled(node, node, event.isStalled);
    else if (kind === 'kill' && this.#group.isPolled) this.#onExit(node, true);
    else if (kind === 'kill') this.#dying.add(node);
  }

  onSite(node: NodeId, site: Site): void {
    if (this.#group.nodes.includes(node)) for (const detector of this.#detectors) detector.onSite?.(node, site);
  }

  onHeld(held: HeldSite, site: Site): void {
    const { node, stops, fails = 'hang' } = held;
    if (!this.#group.nodes.includes(node) || (stops === 'thread' && fails !== 'hang')) return;
    for (const detector of this.#detectors) detector.onHeld?.(held, site);
    if (site.onDisk !== undefined) this.#group.processOf(node).heldAtFiles.set(held, this.#group.nowMs());
    if (stops === 'node') this.#setPaused(node, true);
    else this.#setStalled(held, node, true);
  }

  onReleased(held: HeldSite): void {
    if (!this.#group.nodes.includes(held.node)) return;
    for (const detector of this.#detectors) detector.onReleased?.(held);
    this.#group.processOf(held.node).heldAtFiles.delete(held);
    if (held.stops === 'node') this.#setPaused(held.node, false);
    else this.#setStalled(held, held.node, false);
  }

  #beforeChange(): void {
    for (const detector of this.#detectors) detector.beforeChange?.();
  }

  #change(apply: () => void): void {
    this.#beforeChange();
    apply();
    for (const node of this.#group.updateAvailable()) for (const detector of this.#detectors) detector.onReturn?.(node);
  }

  #onProbe(node: NodeId, name: string, detail: unknown): void {
    const group = this.#group;
    for (const detector of this.#detectors) detector.onProbe?.(node, name, detail);
    if (group.isPolled) {
      if (name === 'members') this.#setMembers(detail);
      return;
    }
    const { status } = group.processOf(node);
    if (status[name] === detail) return;
    const mayEndLeadership =
      name === 'role' ? isLeading(status['role']) : name === 'leader' && group.byzantineLeaderOf(node) !== undefined;
    if (mayEndLeadership) this.#beforeChange();
    status[name] = detail;
    if ((name !== 'role' && name !== 'members') || !isLeading(status['role'])) return;
    this.hasLeaders = true;
    this.#setMembers(status['members']);
  }

  /** The lists in the statuses of servers lag, and don't count. */
  #setMembers(members: unknown): void {
    if (typeof members !== 'string') return;
    const names = namesIn(members);
    this.#change(() => (this.#group.members = this.#group.nodes.filter((node) => names.includes(node))));
  }

  #onExit(node: NodeId, isFault: boolean): void {
    this.#stop(node, isFault);
    for (const stall of this.#stalls.values()) if (stall.node === node) stall.untilMs ??= this.#group.nowMs();
    this.#change(() => (this.#group.processOf(node).isUp = false));
  }

  #setPaused(node: NodeId, isPaused: boolean): void {
    if (isPaused) this.#stop(node, true);
    this.#change(() => (this.#group.processOf(node).isPaused = isPaused));
  }

  #stop(node: NodeId, isFault: boolean): void {
    const group = this.#group;
    if (!group.isRunning(node)) return;
    if (isFault) this.#interrupt('nodeLoss', [node]);
    // A server may have been replaced while it was away.
    const isCurrent = !group.isPolled || group.processOf(node).polledMs >= (group.available.get(node) ?? 0);
    if (isFault && isCurrent && group.leader() === node)
      this.#interrupt(
        'leaderLoss',
        group.nodes.filter((one) => one !== node && group.areConnected(one, node)),
      );
    for (const detector of this.#detectors) detector.onStop?.(node);
  }

  #setStalled(key: HeldSite | NodeId, node: NodeId, isStalled: boolean): void {
    const known = this.#stalls.get(key);
    if (isStalled && known === undefined) {
      const stall = { node, sinceMs: this.#group.nowMs(), untilMs: null };
      this.#stalls.set(key, stall);
      this.#interrupt('stall', [node], stall);
    } else if (!isStalled && known !== undefined) {
      known.untilMs ??= this.#group.nowMs();
      this.#stalls.delete(key);
    }
  }

  /** A winner's first calls come before any poll can show that it leads, so their stalls count at that poll. */
  #countStalledWinner(node: NodeId): void {
    if (this.at('newLeader', node) === null) return;
    const { polledMs } = this.#group.processOf(node);
    for (const stall of this.#stalls.values()) {
      if (stall.node !== node || stall.untilMs !== null || stall.sinceMs > polledMs) continue;
      this.#candidates.push({ activity: 'newLeader', pair: 'newLeader/stall', isProven: certain, stall });
    }
  }

  #onEdges(kind: 'cut' | 'clog', edges: readonly Edge[]): void {
    const group = this.#group;
    const isInUse = (edge: Edge): boolean => edge.every((node) => group.nodes.includes(node) && group.isRunning(node));
    const added = edges.filter((edge) => !group.isBlocked(edge) && isInUse(edge));
    const leader = group.leader();
    // A follower works with its leader, and hardly notices that another follower is cut off.
    const relevant = leader === undefined ? added : added.filter((edge) => edge.includes(leader));
    this.#interrupt('partition', [...new Set(relevant.flat())]);
    this.#change(() => (group.blocked[kind] = new Set(edges.map(edgeKey))));
  }

  #interrupt(interruption: Interruption, nodes: readonly NodeId[], stall?: Stall): void {
    for (const activity of this.#byName.keys()) {
      // A second leader has been deposed, and is not waiting for its first commit.
      if (activity === 'newLeader' && interruption === 'leaderLoss') continue;
      const pair = pairName(activity, interruption);
      for (const node of nodes) {
        const isProven = this.#proven.has(pair) ? null : this.at(activity, node);
        if (isProven !== null) this.#candidates.push({ activity, pair, isProven, stall });
        if (isProven === certain && stall === undefined) this.#proven.add(pair);
      }
    }
  }
}
