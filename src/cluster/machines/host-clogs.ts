/** Clogs the links of a protocol on a real cluster. The receiving host queues the messages, so no kernel feature is needed. */

import type { NodeId } from '../../../systems/protocol.ts';
import type { Edge, FaultControl } from '../faults.ts';
import { clogHost } from '../host-client.ts';
import type { HostMachines } from './platform.ts';
import type { Site } from './software.ts';

/** `siteOf` is null until the cluster has started. */
export function withClogs(control: FaultControl, siteOf: () => Site<HostMachines> | null): FaultControl {
  let clogged: readonly Edge[] = [];
  /** What each running host has acknowledged. */
  const applied = new Map<NodeId, string>();
  /** These don't listen yet. */
  const starting = new Set<NodeId>();

  /** A paused host can't respond, and one that is down has lost its queues. They catch up when they are back. */
  async function update(node: NodeId): Promise<void> {
    const site = siteOf();
    const machine = site?.machines.all.find(({ name }) => name === node);
    const peers = clogged.flatMap(([from, to]) => (to === node ? [from] : []));
    if (!site || !machine || site.look(node).status !== 'up' || (applied.get(node) ?? '') === peers.join()) return;
    const { starts } = site.look(node);
    try {
      await clogHost(machine.door.outside, peers);
      applied.set(node, peers.join());
    } catch (thrown) {
      const now = site.look(node);
      if (now.status === 'up' && now.starts === starts && !site.isOver()) throw thrown;
    }
  }

  return {
    ...control,
    get capabilities() {
      return { ...control.capabilities, clog: true as const };
    },
    async clog(edges) {
      clogged = edges;
      await Promise.all(control.nodes.filter((node) => !starting.has(node)).map(update));
    },
    async start(node) {
      if (siteOf()?.look(node).status === 'down') applied.delete(node);
      starting.add(node);
      await control.start(node).finally(() => starting.delete(node));
      await update(node);
    },
    async resume(node) {
      await control.resume(node);
      await update(node);
    },
  };
}
