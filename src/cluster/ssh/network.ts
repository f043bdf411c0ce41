/**
 * Network faults on hosts. Each host drops, delays or duplicates what it receives from the addresses of the other nodes,
 * in nftables tables of its own. All other traffic and the host's own rules are untouched, and SSH is never dropped.
 */

import { networkInterfaces } from 'node:os';
import type { NodeId } from '../../definitions/protocol.ts';
import { bridgeCauses, bridgeTable, countersOf } from '../bridge-table.ts';
import { iptablesQueueRule } from '../delay-queue.ts';
import type { Capabilities, NetworkFaults, PacketCapability } from '../faults.ts';
import { faultsOf, nodeTables } from '../node-tables.ts';
import type { Command } from '../tools.ts';
import { findBypass, readFlows, trafficRules, type Flow, type Traffic } from '../traffic.ts';
import { group, sendScript } from './machine.ts';
import type { HostFacts } from './probe.ts';
import type { Session } from './session.ts';

export interface NetworkHost {
  readonly name: NodeId;
  readonly facts: HostFacts;
  readonly session: Session;
}

type NetworkCapabilities = Pick<Capabilities, PacketCapability | 'cut'>;

/** What all hosts can do, or why the first of them can't. */
export function networkCapabilities(hosts: readonly HostFacts[]): NetworkCapabilities {
  const ofAll = (capability: 'filter' | 'duplicate' | 'delay'): true | string =>
    hosts.map((host) => host[capability]).find((answer) => answer !== true) ?? true;
  const [cut, delay] = [ofAll('filter'), ofAll('delay')];
  return { cut, loss: cut, bandwidth: cut, duplicate: ofAll('duplicate'), delay, reorder: delay };
}

interface Exceptions {
  /** The declarations of the sets that the rules name. */
  readonly sets?: readonly string[];
  /** Rules that accept packets before any fault sees them. */
  readonly spared: readonly string[];
}

/** Replaces the table `name` with one without faults. */
export const hostTable = (name: string, { sets = [], spared }: Exceptions): string => `add table inet ${name}
delete table inet ${name}
table inet ${name} {
  ${countersOf(bridgeCauses)}
  ${['cut { type ipv4_addr . ipv4_addr; }', ...sets].map((set) => `set ${set}`).join('\n  ')}
  ${trafficRules}
  chain input {
    type filter hook input priority -200; policy accept;
    ${spared.join('\n    ')}
    ip saddr . ip daddr @cut jump links
    ip saddr . ip daddr @cut counter name by_cut drop
    jump lose
  }
  chain lose { }
  chain links { }
}
`;

const name = 'clew_ssh';

function hostFaults(
  { name: self, facts, session }: NetworkHost,
  all: readonly NetworkHost[],
  capabilities: NetworkCapabilities,
): NetworkFaults & { traffic(withinMs: number): Promise<Traffic> } {
  const addresses = Object.fromEntries(all.map((host) => [host.name, host.facts.address]));
  const asRoot = (argv: readonly string[]) => [...facts.asRoot, ...argv] as unknown as Command['argv'];
  const run = ({ argv, input }: Command): Promise<string> => session.orders.run({ argv: asRoot(argv), input });
  const nft = (input: string): Promise<string> => run({ argv: ['nft', '-f', '-'], input });
  // One node may be the jump host of another, or the control node itself.
  const sshPorts = [...new Set(all.map((host) => host.facts.sshPort))];
  /** The guard learns how to remove a table before the table exists. */
  const install = async (): Promise<void> => {
    await session.atEnd(asRoot(['nft', 'delete', 'table', 'inet', name]));
    await session.atEnd(asRoot(['nft', 'delete', 'table', 'ip', 'clew']));
    const spared = ['dport', 'sport'].map((end) => `tcp ${end} { ${sshPorts.join(', ')} } accept`);
    await nft(`add table ip clew\ndelete table ip clew\n${hostTable(name, { spared })}`);
  };
  const inNode = nodeTables({
    addresses,
    // netem would replace the queueing discipline of the host's interface.
    delayedBy: 'queue',
    namespaceOf: (node) => Promise.resolve(node === self ? '/proc/self/ns/net' : null),
    run,
    async serve(argv) {
      await session.atEnd(asRoot(['iptables', '-t', 'mangle', '-D', ...iptablesQueueRule.split(' ')]));
      await session.orders.serve(
        asRoot([...argv.slice(0, -2), session.node, await sendScript(session, argv.at(-1) ?? '')]),
      );
      // It ends with the agent.
      return () => undefined;
    },
  });
  const faults = faultsOf(bridgeTable({ name, family: 'inet', addresses, run: nft }), inNode, capabilities);
  // A run without network faults leaves the host's firewall alone.
  let installed: Promise<void> | null = null;
  const isNeeded = async (changes: readonly unknown[]): Promise<boolean> => {
    if (changes.length > 0) installed ??= install();
    await installed;
    return installed !== null;
  };
  return {
    cut: async (edges) => ((await isNeeded(edges)) ? faults.cut(edges) : undefined),
    shape: async (rules) => ((await isNeeded(rules)) ? faults.shape(rules) : undefined),
    dropped: async (cause, edges) => ((await isNeeded([])) ? faults.dropped(cause, edges) : 0),
    async traffic(withinMs) {
      const [flows, ports] = await Promise.all([
        (await isNeeded([])) ? readFlows(nft, name, withinMs) : [],
        session.orders.openPorts(group),
      ]);
      const isSsh = ({ port, localPort }: Flow): boolean => sshPorts.includes(port) || sshPorts.includes(localPort);
      return { addresses: [facts.address], flows: flows.filter((flow) => !isSsh(flow)), ports };
    },
  };
}

export function sshNetwork(hosts: readonly NetworkHost[]): NetworkFaults {
  const capabilities = networkCapabilities(hosts.map(({ facts }) => facts));
  const all = hosts.map((host) => hostFaults(host, hosts, capabilities));
  return {
    async cut(edges) {
      await Promise.all(all.map((host) => host.cut(edges)));
    },
    async shape(rules) {
      await Promise.all(all.map((host) => host.shape(rules)));
    },
    async bypass(edges, withinMs) {
      const traffic = await Promise.all(all.map((host) => host.traffic(withinMs)));
      const own = Object.values(networkInterfaces()).flatMap((found = []) => found.map(({ address }) => address));
      const clients = [...own, ...hosts.map(({ facts }) => facts.loginFrom)];
      return findBypass(new Map(traffic.map((one, i) => [hosts[i]?.name ?? '', one])), edges, clients);
    },
    dropped: async (cause, edges) =>
      (await Promise.all(all.map((host) => host.dropped(cause, edges)))).reduce<number>(
        (sum, own) => sum + (own ?? 0),
        0,
      ),
  };
}
