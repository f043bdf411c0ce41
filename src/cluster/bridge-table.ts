/**
 * Partitions, packet loss and bandwidth limits on the bridge that joins a cluster's nodes, as one nftables table of the
 * bridge family on the host. The table sees every frame between two nodes and none between a node and the host. It
 * survives node restarts, and changes in one transaction, so all edges of a partition are cut at the same moment.
 */

import type { NodeId } from '../definitions/protocol.ts';
import { RunError, UsageError } from '../core/errors.ts';
import { packetCausesBy, type Edge, type PacketCause, type PacketEffectBy, type PacketRule } from './faults.ts';

export interface BridgeTableOptions {
  /** The table's name, unique within the network namespace. `[a-zA-Z0-9_]+`. */
  readonly name: string;
  /** `inet` is for a table with the same sets and chains on a host, which the caller installs. Default: `bridge`. */
  readonly family?: 'bridge' | 'inet';
  /** Each node's IPv4 address on the bridge. */
  readonly addresses: Readonly<Record<NodeId, string>>;
  /** Runs the script with `nft -f -` in the bridge's namespace. Resolves to its output, and rejects if it fails. */
  readonly run: (script: string) => Promise<string>;
}

/** All links of nine nodes. A transaction with many more rules could exceed an ordinary user's netlink buffer. */
const countedLinksMax = 72;

/** `meta random` has 32 bits. Unlike `numgen` it is part of nf_tables itself, and some kernels lack that module. */
const steps = 2 ** 32;

/** The nftables expression, with a trailing space, that matches this fraction of packets. `share` must be above 0. */
export function someOf(share: number): string {
  const drawn = Math.max(1, Math.round(share * steps));
  return drawn < steps ? `meta random < ${drawn} ` : '';
}

export const bridgeCauses = packetCausesBy('bridge');

/** Declares a table's counters. */
export const countersOf = (causes: readonly PacketCause[]): string =>
  causes.map((cause) => `counter by_${cause} { }`).join('\n  ');

/** The packets of one cause, or of all, in the output of `list counters`. Null if it has no such counter. */
export function packetsIn(listing: string, cause?: PacketCause): number | null {
  const counters = [...listing.matchAll(/counter by_(\w+) \{\s*packets (\d+)/g)].filter(
    ([, name]) => name === (cause ?? name),
  );
  return counters.length === 0 ? null : counters.reduce((sum, [, , packets]) => sum + Number(packets), 0);
}

/** The table without any faults. */
export const newTable = (name: string): string => `table ${name} {
  ${countersOf(bridgeCauses)}
  set cut { type ipv4_addr . ipv4_addr; }
  chain forward {
    type filter hook forward priority -200; policy accept;
    ip saddr . ip daddr @cut jump links
    ip saddr . ip daddr @cut counter name by_cut drop
    jump lose
  }
  chain lose { }
  chain links { }
}
`;

export function bridgeTable({ name, family = 'bridge', addresses, run }: BridgeTableOptions) {
  const table = `${family} ${name}`;

  const element = ([from, to]: Edge): string => `${addressOf(from)} . ${addressOf(to)}`;
  const elements = (edges: readonly Edge[]): string => [...new Set(edges.map(element))].join(', ');
  const addressOf = (node: NodeId): string => {
    const address = addresses[node];
    if (address === undefined) throw new UsageError(`no node "${node}" on this network`);
    return address;
  };
  /** The links that have a counter of their own, which tells overlapping cuts apart. */
  const counted = new Set<string>();
  const counterOf = (edge: Edge): string => `link_${edge.map(addressOf).join('_').replaceAll('.', '_')}`;
  const countingRule = ([counter, [from, to]]: readonly [string, Edge]): string =>
    `add counter ${table} ${counter}\nadd rule ${table} links ip saddr ${addressOf(from)} ip daddr ${addressOf(to)} counter name ${counter}\n`;
  const lossRule = (rule: PacketRule): string[] => {
    const loss = rule.loss ?? 0;
    if (!(loss >= 0 && loss <= 1)) throw new UsageError(`a loss of ${loss} is not a fraction between 0 and 1`);
    if (loss === 0 || rule.edges.length === 0) return [];
    return [
      `add rule ${table} lose ip saddr . ip daddr { ${elements(rule.edges)} } ${someOf(loss)}counter name by_loss drop`,
    ];
  };
  /** One rule for each edge, because edges in the same rule would share the limit. */
  const limitRules = ({ edges, bandwidthKbps = 0 }: PacketRule): string[] => {
    if (!(bandwidthKbps >= 0)) throw new UsageError(`${bandwidthKbps} kbit/s is not a valid bandwidth`);
    if (bandwidthKbps === 0) return [];
    const limit = `limit rate over ${Math.ceil(bandwidthKbps * 125)} bytes/second`;
    return edges.map(
      ([from, to]) =>
        `add rule ${table} lose ip saddr ${addressOf(from)} ip daddr ${addressOf(to)} ${limit} counter name by_bandwidth drop`,
    );
  };
  const rulesOf: Readonly<Record<PacketEffectBy<'bridge'>, (rule: PacketRule) => readonly string[]>> = {
    loss: lossRule,
    bandwidthKbps: limitRules,
  };

  return {
    /** Creates the empty table, replacing any earlier one of this name. */
    async install(): Promise<void> {
      // Deleting what does not exist would fail the transaction: add first.
      await run(`add table ${table}\ndelete table ${table}\n${newTable(table)}`);
      counted.clear();
    },
    /** Drops all packets on exactly these edges. */
    async cut(edges: readonly Edge[]): Promise<void> {
      const add = edges.length > 0 ? `add element ${table} cut { ${elements(edges)} }\n` : '';
      const fresh = [...new Map(edges.map((edge) => [counterOf(edge), edge]))]
        .filter(([counter]) => !counted.has(counter))
        .slice(0, Math.max(0, countedLinksMax - counted.size));
      await run(`flush set ${table} cut\n${add}${fresh.map(countingRule).join('')}`);
      for (const [counter] of fresh) counted.add(counter);
    },
    /** Applies exactly the losses and bandwidth limits of these rules. `node-tables.ts` handles the other effects. */
    async shape(rules: readonly PacketRule[]): Promise<void> {
      const added = Object.values(rulesOf).flatMap((rulesFor) => rules.flatMap(rulesFor));
      await run(`${[`flush chain ${table} lose`, ...added].join('\n')}\n`);
    },
    /** Packets dropped since `install`. */
    async dropped(cause?: PacketCause, edges?: readonly Edge[]): Promise<number> {
      const listing = await run(`list counters table ${table}\n`);
      const packets = packetsIn(listing, cause);
      if (packets === null) throw new RunError(`nft listed no counter of table ${table}: ${listing.trim()}`);
      if (edges === undefined) return packets;
      const wanted = new Set(edges.map(counterOf));
      const links = [...listing.matchAll(/counter (\w+) \{\s*packets (\d+)/g)];
      return links.reduce((sum, [, counter = '', own]) => sum + (wanted.has(counter) ? Number(own) : 0), 0);
    },
  };
}
