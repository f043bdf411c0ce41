/** Counts the situations that a cluster has been in. It observes the cluster, and ignores what the nemesis intended. */

import type { ClusterView } from '../../../../nemesis/scenarios/view.ts';
import { majorityOf } from '../../../../nemesis/topology.ts';
import type { Family, NodeId } from '../../../definitions/protocol.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import { isLeading } from '../../../core/roles.ts';
import type { Operation } from '../../../history/operation.ts';
import { leaderSituations, situations, type Coverage, type Situation } from '../../../store/coverage.ts';
import { familySituations, FamilyWatch } from './family-situations.ts';

/** The probe with which a protocol reports that it has caught up by a snapshot. */
export const snapshotProbe = 'snapshot-installed';

const laggingUpdates = 10;
const recoveryMs = 1000;

/** A leader that has become unavailable. */
interface LostLeader {
  readonly node: NodeId;
  /** How many operations the nemesis had begun by then. */
  readonly faults: number;
  hadClients: boolean;
  hadWrites: boolean;
  /** The crashes of other nodes since then. They were in an election only if another node takes over. */
  crashes: number;
  /** Whether a successor has served an update. */
  isReplaced: boolean;
}

/** Adds up the situations of all tiers. */
export function coverageWatch(tiers: readonly ClusterView[], reportsSnapshots: boolean, family: Family = 'leader') {
  const watches = tiers.map((view) => new TierCoverage(view, tiers, reportsSnapshots));
  return {
    onNodeEvent(event: NodeEvent, atMs: number): void {
      for (const watch of watches) watch.onNodeEvent(event, atMs);
    },
    onOperation(operation: Operation, update: Operation | null): void {
      for (const watch of watches) watch.onOperation(operation, update);
    },
    coverage(): Coverage {
      const sums: Record<string, number> = {};
      for (const [name, times] of watches.flatMap((watch) => Object.entries(watch.coverage(family))))
        sums[name] = (sums[name] ?? 0) + times;
      return sums;
    },
  };
}

class TierCoverage {
  readonly #view: ClusterView;
  readonly #allNodes: readonly NodeId[];
  /** The other tiers, and this one if it is a pair: the view calls a node available that reaches none of them. */
  readonly #partners: readonly ClusterView[];
  readonly #familyWatch: FamilyWatch;
  readonly #counts = new Map<Situation, number>();
  /** Situations that count once an update succeeds that was invoked after `sinceMs`. */
  #unconfirmed: { readonly situation: Situation; readonly sinceMs: number }[] = [];
  readonly #exited = new Set<NodeId>();
  readonly #restartedAtMs = new Map<NodeId, number>();
  /** Since the last change of leader: how many updates each node has missed, and which have installed a snapshot. */
  readonly #missed = new Map<NodeId, number>();
  readonly #restored = new Set<NodeId>();
  #reportsSnapshots: boolean;
  #leader: NodeId | null = null;
  /** The leaders that were lost since all nodes were last available. */
  #lost: LostLeader[] = [];
  #faults = 0;
  #lastFaultMs = 0;
  #isMajorityCounted = false;

  constructor(view: ClusterView, tiers: readonly ClusterView[], reportsSnapshots: boolean) {
    this.#allNodes = tiers.flatMap(({ nodes }) => nodes);
    this.#partners = tiers.filter((tier) => tier !== view || tier.nodes.length === 2);
    this.#view = view;
    this.#familyWatch = new FamilyWatch(view, (situation) => this.#count(situation));
    this.#reportsSnapshots = reportsSnapshots;
  }

  #count(situation: Situation): void {
    this.#counts.set(situation, (this.#counts.get(situation) ?? 0) + 1);
  }

  onNodeEvent(event: NodeEvent, atMs: number): void {
    const { node, kind, name, detail } = event;
    if (!this.#view.nodes.includes(node)) return;
    this.#familyWatch.onNodeEvent(event);
    if (kind === 'exit' && atMs >= 0) this.#onExit(node, atMs);
    else if (kind === 'start' && this.#exited.delete(node)) {
      this.#restartedAtMs.set(node, atMs);
      this.#unconfirmed.push({ situation: 'recoveries', sinceMs: atMs });
    } else if (kind === 'probe' && name === snapshotProbe) {
      this.#reportsSnapshots = true;
      this.#restored.add(node);
    } else if (kind === 'probe' && name === 'role' && isLeading(detail) && node !== this.#leader) this.#onLeader(node);
  }

  #onExit(node: NodeId, atMs: number): void {
    if (atMs - (this.#restartedAtMs.get(node) ?? -Infinity) < recoveryMs) this.#count('recoveryCrashes');
    const lost = this.#lost.at(-1);
    if (lost?.isReplaced === false && lost.node !== node && lost.faults < this.#faults) lost.crashes++;
    if (this.#view.phasesOf(node).length > 0)
      this.#unconfirmed.push({ situation: 'coordinatorCrashes', sinceMs: atMs });
    this.#exited.add(node);
    if (!this.#allNodes.some((one) => this.#view.isUp(one)))
      this.#unconfirmed.push({ situation: 'fullRestarts', sinceMs: atMs });
  }

  #onLeader(node: NodeId): void {
    for (const lost of this.#lost) for (; lost.crashes > 0; lost.crashes--) this.#count('electionCrashes');
    if (this.#leader !== null && this.#view.updates > 0) this.#count('leaderChanges');
    if ((this.#missed.get(node) ?? 0) >= laggingUpdates) this.#count('laggingLeaders');
    if (this.#restored.has(node)) this.#count('snapshotLeaders');
    this.#missed.clear();
    this.#restored.clear();
    this.#leader = node;
  }

  /** `update` is the invocation, if the operation is the success of an update. */
  onOperation(operation: Operation, update: Operation | null): void {
    const { process, type, time, node = '' } = operation;
    this.#familyWatch.onOperation(operation, update);
    if (process === 'nemesis') {
      if (type === 'invoke') this.#faults++;
      else this.#isMajorityCounted = false;
      this.#lastFaultMs = time / 1e6;
      return;
    }
    this.#watchLeader(operation);
    if (update !== null && this.#view.isAvailable(node)) this.#onUpdate(update.time / 1e6);
  }

  #isLost(leader: NodeId): boolean {
    const reaches = (node: NodeId): boolean => node !== leader && this.#view.areConnected(leader, node);
    return !this.#view.isAvailable(leader) || this.#partners.some(({ nodes }) => !nodes.some(reaches));
  }

  #watchLeader(operation: Operation): void {
    const view = this.#view;
    const leader = this.#leader;
    if (view.unavailable().length === 0 && !this.#lost.some(({ node }) => this.#isLost(node))) this.#lost = [];
    if (leader !== null && this.#isLost(leader) && this.#lost.at(-1)?.node !== leader)
      this.#lost.push({
        node: leader,
        faults: this.#faults,
        hadClients: false,
        hadWrites: false,
        crashes: 0,
        isReplaced: false,
      });
    const lost = this.#lost.at(-1);
    if (lost === undefined || !view.isUp(lost.node)) return;
    const { node = '' } = operation;
    const isProxy = this.#allNodes.includes(node) && !view.nodes.includes(node);
    lost.hadClients ||= node === lost.node || (isProxy && view.areConnected(node, lost.node));
    if (lost.hadWrites || lost.node !== leader || operation.type !== 'invoke' || !view.isUpdate(operation)) return;
    lost.hadWrites = true;
    if (this.#lost.at(-2)?.hadWrites === true)
      this.#unconfirmed.push({ situation: 'divergingLogs', sinceMs: operation.time / 1e6 });
  }

  #onUpdate(invokedMs: number): void {
    const view = this.#view;
    for (const { situation, sinceMs } of this.#unconfirmed) if (invokedMs >= sinceMs) this.#count(situation);
    this.#unconfirmed = this.#unconfirmed.filter(({ sinceMs }) => invokedMs < sinceMs);
    if (invokedMs < this.#lastFaultMs) return;
    const unavailable = view.unavailable();
    for (const node of unavailable) this.#missed.set(node, (this.#missed.get(node) ?? 0) + 1);
    const isBare = unavailable.length > 0 && view.nodes.length - unavailable.length === majorityOf(view.nodes.length);
    if (isBare && !this.#isMajorityCounted) this.#count('bareMajorities');
    this.#isMajorityCounted ||= isBare;
    const lost = this.#lost.at(-1);
    if (lost === undefined || lost.isReplaced || lost.node === this.#leader) return;
    lost.isReplaced = true;
    if (lost.hadClients && view.isUp(lost.node) && this.#isLost(lost.node)) this.#count('deposedLeaders');
  }

  #isObservable(situation: Situation): boolean {
    if (leaderSituations.includes(situation) && !this.#view.hasLeaders) return false;
    if (situation === 'snapshotLeaders') return this.#reportsSnapshots;
    if (situation === 'coordinatorCrashes') return this.#view.phases.size > 0;
    return situation !== 'movedSessions' || this.#familyWatch.hasMovingClients;
  }

  coverage(family: Family): Coverage {
    const all = Object.keys(situations) as Situation[];
    const observable = all.filter((one) => familySituations[family].includes(one) && this.#isObservable(one));
    return Object.fromEntries(observable.map((situation) => [situation, this.#counts.get(situation) ?? 0]));
  }
}
