/** Partitions and lost packets between pods. Each pod drops what it receives, in a table that follows its peers' addresses. */

import type { NodeId } from '../../definitions/protocol.ts';
import { bridgeTable } from '../bridge-table.ts';
import type { Edge, NetworkFaults, PacketCause, PacketRule } from '../faults.ts';
import { hostTable } from '../ssh/network.ts';
import type { PodAgent } from './agent-containers.ts';
import { clientPortRange, linkTableName } from './firewall.ts';
import type { Slot } from './slot.ts';

/** The table of one pod. */
interface Table {
  readonly faults: ReturnType<typeof bridgeTable>;
  /** The addresses and faults that it has now. */
  applied: string;
  /** Its latest count for each question. */
  readonly counts: Map<string, number>;
}

export class PodNetwork implements NetworkFaults {
  readonly #slots: ReadonlyMap<NodeId, Slot>;
  readonly #addresses: Record<NodeId, string> = {};
  readonly #tables = new WeakMap<PodAgent, Table>();
  /** For each question to `dropped`, the packets so far. They include those of pods that are gone. */
  readonly #totals = new Map<string, number>();
  #edges: readonly Edge[] = [];
  #rules: readonly PacketRule[] = [];
  #queue: Promise<unknown> = Promise.resolve();

  constructor(slots: ReadonlyMap<NodeId, Slot>) {
    this.#slots = slots;
  }

  cut(edges: readonly Edge[]): Promise<void> {
    this.#edges = edges;
    return this.refresh();
  }

  shape(rules: readonly PacketRule[]): Promise<void> {
    this.#rules = rules;
    return this.refresh();
  }

  async dropped(cause?: PacketCause, edges?: readonly Edge[]): Promise<number> {
    const question = JSON.stringify([cause, edges]);
    await this.#onEachAgent(async (agent) => {
      const table = this.#tables.get(agent);
      if (table === undefined) return;
      const count = await table.faults.dropped(cause, edges);
      // The count of a link begins anew when one of its ends gets another address.
      const more = Math.max(0, count - (table.counts.get(question) ?? 0));
      table.counts.set(question, count);
      this.#totals.set(question, (this.#totals.get(question) ?? 0) + more);
    });
    return this.#totals.get(question) ?? 0;
  }

  /** Applies the faults to the pods and the addresses that there are now. */
  refresh(): Promise<void> {
    return this.#onEachAgent(async (agent, node, slot) => {
      const peers = [...this.#slots.values()].flatMap((other) => (other === slot ? [] : (other.pod?.address ?? [])));
      await agent.orders.ping(node, slot.isAwake ? peers : []);
      await this.#updateTable(agent);
    });
  }

  async #updateTable(agent: PodAgent): Promise<void> {
    const [edges, rules] = [this.#edges, this.#rules];
    let table = this.#tables.get(agent);
    if (table === undefined) {
      if (edges.length + rules.length === 0) return;
      await agent.nft(hostTable(linkTableName, [clientPortRange]));
      const faults = bridgeTable({ name: linkTableName, family: 'ip', addresses: this.#addresses, run: agent.nft });
      table = { faults, applied: '', counts: new Map() };
      this.#tables.set(agent, table);
    }
    const wanted = JSON.stringify([this.#addresses, edges, rules]);
    if (table.applied === wanted) return;
    // Each is one transaction, so that no other link opens meanwhile.
    await table.faults.cut(edges);
    await table.faults.shape(rules);
    table.applied = wanted;
  }

  /** One piece of work at a time, each with the latest addresses. A pod may vanish at any moment. */
  #onEachAgent(work: (agent: PodAgent, node: NodeId, slot: Slot) => Promise<void>): Promise<void> {
    const done = this.#queue.then(async () => {
      // Another pod may get the address of one that is gone, so such a node has one that nobody has.
      for (const [i, [node, slot]] of [...this.#slots].entries())
        this.#addresses[node] = slot.pod?.address ?? `0.0.0.${i + 1}`;
      await Promise.all(
        [...this.#slots].map(async ([node, slot]) => {
          const agent = slot.pod?.network ?? null;
          if (agent !== null) await work(agent, node, slot).catch(agent.unlessOver);
        }),
      );
    });
    this.#queue = done.catch(() => undefined);
    return done;
  }
}
