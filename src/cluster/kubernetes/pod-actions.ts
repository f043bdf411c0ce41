/** What the faults of Kubernetes do to pods, beyond the faults of any machine. */

import type { NodeId } from '../../definitions/protocol.ts';
import type { PodFaults, PodOutage } from '../faults.ts';
import type { Isolation, Slot } from './slot.ts';

/** Null while the pod has no agent. */
const reachesApiServer = async ({ pod }: Slot): Promise<boolean | null> =>
  (await pod?.network?.orders.reachesApiServer().catch(() => null)) ?? null;

async function isolate(slot: Slot, from: Isolation): Promise<PodOutage> {
  const couldReach = await reachesApiServer(slot);
  const end = await slot.isolate(from);
  const hasEffect = async (): Promise<boolean | null> => {
    const reaches = await reachesApiServer(slot);
    return reaches === true ? false : reaches === false && couldReach === true ? true : null;
  };
  return { pod: slot.pod?.name ?? '', hasEffect, end };
}

export class PodActions implements PodFaults {
  readonly #slotOf: (node: NodeId) => Slot;
  readonly #operators: readonly Slot[];
  readonly #deleting = new Set<NodeId>();
  /** How many faults keep each of the operator's pods dead. */
  readonly #kills = new Map<Slot, number>();

  constructor(slotOf: (node: NodeId) => Slot, operators: readonly Slot[]) {
    this.#slotOf = slotOf;
    this.#operators = operators;
  }

  isDeleting(node: NodeId): boolean {
    return this.#deleting.has(node);
  }

  podOf(node: NodeId): { readonly name: string; readonly uid: string } | null {
    return this.#slotOf(node).pod?.status.metadata ?? null;
  }

  async deletePod(node: NodeId): Promise<void> {
    this.#deleting.add(node);
    try {
      await this.#slotOf(node).deletePod();
    } finally {
      this.#deleting.delete(node);
    }
  }

  cutOffApiServer(node: NodeId): Promise<PodOutage> {
    return isolate(this.#slotOf(node), 'apiServer');
  }

  isolateOperator(): Promise<readonly PodOutage[]> {
    return Promise.all(this.#operators.map((slot) => isolate(slot, 'all')));
  }

  killOperator(): Promise<readonly PodOutage[]> {
    return Promise.all(this.#operators.map((slot) => this.#kill(slot)));
  }

  /** The kubelet restarts an operator that has exited by itself, and its next container has to count as running. */
  async operatorExited(index: number): Promise<void> {
    const slot = this.#operators[index];
    if (slot !== undefined && (this.#kills.get(slot) ?? 0) === 0) await slot.start();
  }

  async #kill(slot: Slot): Promise<PodOutage> {
    const count = (change: number): number => {
      this.#kills.set(slot, (this.#kills.get(slot) ?? 0) + change);
      return this.#kills.get(slot) ?? 0;
    };
    const wasRunning = slot.process !== null;
    count(1);
    await slot.kill();
    return {
      pod: slot.pod?.name ?? '',
      hasEffect: () => Promise.resolve(wasRunning || null),
      end: async () => (count(-1) === 0 ? slot.start() : undefined),
    };
  }
}
