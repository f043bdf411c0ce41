/** Partitions and lost packets between pods. Each pod drops what it receives, in a table that follows its peers' addresses. */

import { isIPv4 } from 'node:net';
import type { NodeId } from '../../definitions/protocol.ts';
import { bridgeTable } from '../bridge-table.ts';
import type { Edge, NetworkFaults, PacketCause, PacketRule } from '../faults.ts';
import type { TcpAddress } from '../local-ports.ts';
import { elsewhere, endpointOf, findBypass, type Flow, type Traffic } from '../traffic.ts';
import type { PodAgent } from './agent-containers.ts';
import { tableName, type PodFirewall } from './firewall.ts';
import { probedPorts } from './pod-status.ts';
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
  /** The addresses that each node has had so far. */
  readonly #everAt = new Map<NodeId, readonly string[]>();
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

  async bypass(edges: readonly Edge[], withinMs: number): Promise<string | null> {
    const nodes = new Set(edges.flat());
    return findBypass(await this.#traffic((node) => nodes.has(node), withinMs), edges);
  }

  /** An address that the node's pod has called in the last `withinMs`, other than a node or the API server. */
  async calledElsewhere(node: NodeId, withinMs: number): Promise<string | null> {
    const traffic = (await this.#traffic((one) => one === node, withinMs)).get(node);
    const flow = traffic && elsewhere(traffic, new Set([...this.#everAt.values()].flat())).called[0];
    return flow === undefined ? null : endpointOf(flow);
  }

  /** Only the wanted nodes have flows, and only while they have an agent. */
  async #traffic(isWanted: (node: NodeId) => boolean, withinMs: number): Promise<ReadonlyMap<NodeId, Traffic>> {
    const recorded = new Map<NodeId, Omit<Traffic, 'addresses'>>();
    await this.#onEachAgent(async (agent, node, { pod }) => {
      if (!pod?.firewall || !isWanted(node)) return;
      const [flows, ports] = await Promise.all([pod.firewall.flows(withinMs), agent.orders.openPorts()]);
      const keyOf = ({ host, port }: TcpAddress): string => `${host} ${port}`;
      const [own, known] = [new Set(pod.clientPorts.all), new Set([...this.#clients(), ...pod.apiServer].map(keyOf))];
      const isKnown = (flow: Flow): boolean =>
        flow.protocol === 'tcp' && (own.has(flow.localPort) || known.has(keyOf(flow)));
      recorded.set(node, {
        flows: flows.filter((flow) => !isKnown(flow)),
        ports,
        probedPorts: probedPorts(pod.status),
      });
    });
    const nothing = { flows: [], ports: { listening: [], ofServer: null } };
    return new Map(
      [...this.#everAt].map(([node, addresses]) => [node, { addresses, ...(recorded.get(node) ?? nothing) }]),
    );
  }

  /** The sockets from which the agents connect clients to Services. */
  #clients(): readonly TcpAddress[] {
    return [...this.#slots.values()].flatMap(({ pod }) => {
      const host = pod?.address ?? '';
      return pod !== null && isIPv4(host) ? pod.clientPorts.all.map((port) => ({ host, port })) : [];
    });
  }

  /** Applies the faults to the pods and the addresses that there are now. */
  refresh(): Promise<void> {
    return this.#onEachAgent(async (agent, node, slot) => {
      const peers = [...this.#slots.values()].flatMap((other) => (other === slot ? [] : (other.pod?.address ?? [])));
      await agent.orders.ping(node, slot.isAwake ? peers : []);
      const firewall = slot.pod?.firewall ?? null;
      if (firewall !== null) await this.#updateTable(agent, firewall);
    });
  }

  async #updateTable(agent: PodAgent, firewall: PodFirewall): Promise<void> {
    const [edges, rules] = [this.#edges, this.#rules];
    if (edges.length + rules.length === 0 && !firewall.isInstalled) return;
    await firewall.spare(this.#clients());
    let table = this.#tables.get(agent);
    if (table === undefined) {
      const faults = bridgeTable({ name: tableName, family: 'inet', addresses: this.#addresses, run: firewall.nft });
      table = { faults, applied: '', counts: new Map() };
      this.#tables.set(agent, table);
    }
    const wanted = edges.length + rules.length === 0 ? '' : JSON.stringify([this.#addresses, edges, rules]);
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
      for (const [i, [node, { pod }]] of [...this.#slots].entries()) {
        this.#addresses[node] = pod?.address ?? `0.0.0.${i + 1}`;
        this.#everAt.set(node, [...new Set([...(this.#everAt.get(node) ?? []), ...(pod?.addresses ?? [])])]);
      }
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
