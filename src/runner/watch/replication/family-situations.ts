/** Says which situations each family of systems has, and observes those that are about no failover. */

import type { ClusterView } from '../../../../nemesis/scenarios/view.ts';
import type { Family, NodeId } from '../../../definitions/protocol.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import type { Operation } from '../../../history/operation.ts';
import { leaderSituations, type Situation } from '../../../store/coverage.ts';

const ofCrashes: readonly Situation[] = ['recoveries', 'recoveryCrashes', 'fullRestarts'];

export const familySituations: Readonly<Record<Family, readonly Situation[]>> = {
  leader: [...ofCrashes, ...leaderSituations, 'bareMajorities'],
  leaderless: [...ofCrashes, 'bareMajorities', 'splitWrites', 'movedSessions'],
  // A majority of all nodes is no quorum for the other three.
  coordinator: [...ofCrashes, ...leaderSituations, 'coordinatorCrashes'],
  byzantine: [...ofCrashes, ...leaderSituations, 'byzantineLeaders'],
  chain: [...ofCrashes, 'splitWrites', 'reorganisations'],
};

export class FamilyWatch {
  /** Whether any client has used two nodes. Those of some workloads never do. */
  hasMovingClients = false;
  readonly #view: ClusterView;
  readonly #count: (situation: Situation) => void;
  readonly #traitors = new Set<unknown>();
  /** The leader that each honest node follows. */
  readonly #followed = new Map<NodeId, unknown>();
  readonly #lastNodes = new Map<Operation['process'], NodeId>();
  /** The nodes that have got an update since the last step of the nemesis. */
  readonly #written = new Set<NodeId>();
  /** Two nodes that the last counted partition still separates. */
  #split: readonly [NodeId, NodeId] | null = null;

  constructor(view: ClusterView, count: (situation: Situation) => void) {
    this.#view = view;
    this.#count = count;
  }

  onNodeEvent({ node, kind, name, detail }: NodeEvent): void {
    if (kind === 'exit') this.#followed.delete(node);
    if (kind !== 'probe') return;
    if (name === 'reorganised') this.#count('reorganisations');
    if (name !== 'role' && name !== 'leader') return;
    const hadByzantineLeader = this.#hasByzantineLeader();
    if (name === 'leader') this.#followed.set(node, detail);
    else if (detail === 'traitor') this.#traitors.add(node);
    if (!hadByzantineLeader && this.#hasByzantineLeader()) this.#count('byzantineLeaders');
  }

  #hasByzantineLeader(): boolean {
    return [...this.#followed].some(([node, leader]) => !this.#traitors.has(node) && this.#traitors.has(leader));
  }

  /** `update` is the invocation, if the operation is the success of an update. */
  onOperation(operation: Operation, update: Operation | null): void {
    const { process, type, node } = operation;
    const view = this.#view;
    if (process === 'nemesis') {
      this.#written.clear();
      if (this.#split !== null && view.areConnected(...this.#split)) this.#split = null;
    }
    if (node === undefined || !view.nodes.includes(node)) return;
    if (type === 'invoke' && view.isUpdate(operation) && view.isUp(node)) this.#written.add(node);
    if (type !== 'ok') return;
    const last = this.#lastNodes.get(process) ?? node;
    this.#lastNodes.set(process, node);
    this.hasMovingClients ||= last !== node;
    if (last !== node && !view.areConnected(last, node)) this.#count('movedSessions');
    if (update !== null && this.#split === null && this.#written.has(node)) this.#findSplit(node);
  }

  #findSplit(node: NodeId): void {
    const other = [...this.#written].find((one) => !this.#view.areConnected(one, node));
    if (other === undefined) return;
    this.#split = [node, other];
    this.#count('splitWrites');
  }
}
