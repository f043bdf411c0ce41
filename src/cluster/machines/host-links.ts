/** Tells the hosts of a protocol on a real cluster which messages to queue, duplicate or reorder (see `inbox.ts`). */

import type { NodeId } from '../../../systems/protocol.ts';
import { serial, type Serial } from '../../core/serial.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { packetEffects, type Edge, type FaultControl, type PacketRule } from '../faults.ts';
import { setHostLinks } from '../host-client.ts';
import { lateCopiesUs, localNetwork } from '../network-model/network.ts';
import type { IncomingFaults, LinkFaults } from '../protocol-host/inbox.ts';
import type { HostMachines } from './platform.ts';
import type { Site } from './software.ts';

const retries = 4;
const retryMs = 200;

/** As in the simulator. */
const delaysUs = { duplicate: lateCopiesUs, reorder: localNetwork.heldBackUs };

function linkFaults(from: NodeId, to: NodeId, clogged: readonly Edge[], rules: readonly PacketRule[]): LinkFaults {
  const isIn = (edges: readonly Edge[]): boolean => edges.some((edge) => edge[0] === from && edge[1] === to);
  const own = rules.filter(({ edges }) => isIn(edges));
  const delayOf = (effect: keyof typeof delaysUs) => {
    const share = own.reduce((all, rule) => packetEffects[effect].merge(all, rule[effect] ?? 0), 0);
    return share === 0 ? undefined : { share, delaysMs: delaysUs[effect].map((us) => us / 1000) };
  };
  return omitUndefined({
    isClogged: isIn(clogged) || undefined,
    duplicate: delayOf('duplicate'),
    reorder: delayOf('reorder'),
  });
}

/** `siteOf` is null until the cluster has started. */
export function withLinkFaults(control: FaultControl, siteOf: () => Site<HostMachines> | null): FaultControl {
  let clogged: readonly Edge[] = [];
  let rules: readonly PacketRule[] = [];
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
    const links = control.nodes.map((from) => [from, linkFaults(from, node, clogged, rules)] as const);
    const faults: IncomingFaults = Object.fromEntries(links.filter(([, link]) => Object.keys(link).length > 0));
    const text = JSON.stringify(faults);
    if (text === (applied.has(node) ? applied.get(node) : '{}')) return;
    applied.set(node, null);
    try {
      await setHostLinks(machine.door.outside, faults);
      applied.set(node, text);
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
    async shape(next) {
      // The packets get these rules too, since the kernel counts them and pings measure their delays.
      await control.shape(next);
      rules = next;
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
