/** Clogs the links of a protocol on a real cluster. The receiving host queues the messages, so no kernel feature is needed. */

import type { NodeId } from '../../../systems/protocol.ts';
import { serial, type Serial } from '../../core/serial.ts';
import type { Edge, FaultControl } from '../faults.ts';
import { clogHost } from '../host-client.ts';
import type { HostMachines } from './platform.ts';
import type { Site } from './software.ts';

const retries = 4;
const retryMs = 200;

/** `siteOf` is null until the cluster has started. */
export function withClogs(control: FaultControl, siteOf: () => Site<HostMachines> | null): FaultControl {
  let clogged: readonly Edge[] = [];
  /** What each running host has acknowledged. Null after a request without a response, which it may yet execute. */
  const applied = new Map<NodeId, string | null>();
  /** These don't listen yet. */
  const starting = new Set<NodeId>();
  /** Two updates of a node at once could arrive in the wrong order. */
  const queues = new Map<NodeId, Serial>();

  /** A paused host can't respond, and one that is down has lost its queues. They catch up when they are back. */
  async function send(node: NodeId, attemptsLeft: number): Promise<void> {
    const site = siteOf();
    const machine = site?.machines.all.find(({ name }) => name === node);
    if (!site || !machine || site.isOver() || site.look(node).status !== 'up' || starting.has(node)) return;
    const peers = clogged.flatMap(([from, to]) => (to === node ? [from] : []));
    if (applied.has(node) ? applied.get(node) === peers.join() : peers.length === 0) return;
    applied.set(node, null);
    try {
      await clogHost(machine.door.outside, peers);
      applied.set(node, peers.join());
    } catch (thrown) {
      if (attemptsLeft === 0) throw thrown;
      // Another fault or a crash may have hit the node, which its status shows a moment later.
      await site.clock.sleep(retryMs);
      await send(node, attemptsLeft - 1);
    }
  }
  function update(node: NodeId): Promise<void> {
    const enqueue = queues.get(node) ?? serial();
    queues.set(node, enqueue);
    return enqueue(() => send(node, retries));
  }

  return {
    ...control,
    get capabilities() {
      return { ...control.capabilities, clog: true as const };
    },
    async clog(edges) {
      clogged = edges;
      await Promise.all(control.nodes.map(update));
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
