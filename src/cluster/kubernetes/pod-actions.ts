/** What the faults of Kubernetes do to pods, beyond the faults of any machine. */

import type { NodeId } from '../../definitions/protocol.ts';
import type { PodFaults, PodOutage } from '../faults.ts';
import type { PodNetwork } from './network.ts';
import type { Isolation, Slot } from './slot.ts';

/** Null while the pod has no agent. */
async function reachesApiServer({ pod }: Slot): Promise<boolean | null> {
  const agent = pod?.network ?? null;
  if (pod === null || agent === null) return null;
  const results = await Promise.all(pod.apiServer.map((address) => agent.orders.reaches(address))).catch(() => null);
  return results?.includes(true) ?? null;
}

const wasDown = 'was down or cut off before';

/** Why a pod that is cut off from the API server may reach it at another address; null if it can't. */
type Doubt = () => Promise<string | null>;

async function isolate(slot: Slot, from: Isolation, watch?: () => Promise<Doubt>): Promise<PodOutage> {
  await slot.pod?.findApiServer();
  const couldReach = await reachesApiServer(slot);
  const end = await slot.isolate(from);
  const doubt = await watch?.();
  const hasEffect = async (): Promise<boolean | string> => {
    // First, since the agent's own attempt to connect is dropped too.
    const why = await doubt?.();
    const reaches = await reachesApiServer(slot);
    return reaches === true ? false : reaches === false && couldReach === true ? (why ?? true) : wasDown;
  };
  return { pod: slot.pod?.name ?? '', hasEffect, end };
}

export class PodActions implements PodFaults {
  readonly #slotOf: (node: NodeId) => Slot;
  readonly #operators: readonly Slot[];
  readonly #network: PodNetwork;
  readonly #deleting = new Set<NodeId>();
  /** How many faults keep each of the operator's pods dead. */
  readonly #kills = new Map<Slot, number>();

  constructor(slotOf: (node: NodeId) => Slot, operators: readonly Slot[], network: PodNetwork) {
    this.#network = network;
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
    const slot = this.#slotOf(node);
    const dropped = async (): Promise<number> => (await slot.pod?.firewall?.droppedOfApiServer().catch(() => 0)) ?? 0;
    return isolate(slot, 'apiServer', async () => {
      const [sinceMs, before] = [performance.now(), await dropped()];
      return async () => {
        if ((await dropped()) > before) return null;
        const other = await this.#network.calledElsewhere(node, performance.now() - sinceMs);
        return other && `sent the API server nothing, but exchanged packets with ${other}, which may lead to it`;
      };
    });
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
      hasEffect: () => Promise.resolve(wasRunning || wasDown),
      end: async () => (count(-1) === 0 ? slot.start() : undefined),
    };
  }
}
