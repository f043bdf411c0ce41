/** Tells the hosts of a protocol on a real cluster the faults of their messages (`inbox.ts`) and syncs (`disk-faults.ts`). */

import type { NodeId } from '../../definitions/protocol.ts';
import { serial, type Serial } from '../../core/serial.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { packetEffects, type DiskTrouble, type Edge, type FaultControl, type PacketRule } from '../faults.ts';
import { setHostFaults } from '../host-client.ts';
import { lateCopiesUs, localNetwork } from '../network-model/network.ts';
import type { HostFaults } from '../protocol-host/api.ts';
import type { DiskFaults } from '../protocol-host/disk-faults.ts';
import type { LinkFaults } from '../protocol-host/inbox.ts';
import type { HostMachine, HostMachines } from './platform.ts';
import type { Site } from './software.ts';
import { withRetries } from './slow-nodes.ts';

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

function diskFaults(faults: readonly DiskTrouble[]): DiskFaults {
  const slowMs = faults.reduce((sum, fault) => sum + (fault.kind === 'slow' ? fault.syncMs : 0), 0);
  return omitUndefined({
    slowMs: slowMs || undefined,
    isStalled: faults.some(({ kind }) => kind === 'stall') || undefined,
    isFailing: faults.some(({ kind }) => kind === 'io-error') || undefined,
  });
}

const noFaults = JSON.stringify({ links: {}, disk: {} } satisfies HostFaults);

/** `siteOf` is null until the cluster has started. */
export function withHostFaults(control: FaultControl, siteOf: () => Site<HostMachines> | null): FaultControl {
  let clogged: readonly Edge[] = [];
  let rules: readonly PacketRule[] = [];
  const injected = new Map<NodeId, readonly DiskTrouble[]>();
  /** What each running host has acknowledged. Null after a request without a response, which it may yet execute. */
  const applied = new Map<NodeId, string | null>();
  /** These don't listen yet. */
  const starting = new Set<NodeId>();
  /** Two updates of a node at once could arrive in the wrong order. */
  const queues = new Map<NodeId, Serial>();

  /** A paused host can't respond, and one that is down has lost its queues. They catch up when they are back. */
  async function send(site: Site<HostMachines>, machine: HostMachine): Promise<void> {
    const node = machine.name;
    if (site.isOver() || site.look(node).status !== 'up' || starting.has(node)) return;
    const links = control.nodes.map((from) => [from, linkFaults(from, node, clogged, rules)] as const);
    const faults: HostFaults = {
      links: Object.fromEntries(links.filter(([, link]) => Object.keys(link).length > 0)),
      disk: diskFaults(injected.get(node) ?? []),
    };
    const text = JSON.stringify(faults);
    if (text === (applied.has(node) ? applied.get(node) : noFaults)) return;
    applied.set(node, null);
    await setHostFaults(machine.door.outside, faults);
    applied.set(node, text);
  }
  function update(node: NodeId): Promise<void> {
    const site = siteOf();
    const machine = site?.machines.all.find(({ name }) => name === node);
    if (!site || !machine) return Promise.resolve();
    const enqueue = queues.get(node) ?? serial();
    queues.set(node, enqueue);
    return enqueue(() => withRetries(control.clock, machine, () => send(site, machine)));
  }

  return {
    ...control,
    get capabilities() {
      return { ...control.capabilities, clog: true as const, disk: true as const };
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
    async disk(node, next) {
      injected.set(node, next);
      await update(node);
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
