/**
 * On a bridge of Clew's own, the clients reach every node from the gateway, and no fault cuts that way. So a node that calls
 * a program on the control node, such as a proxy, may reach its peers through it.
 */

import type { NodeId } from '../definitions/protocol.ts';
import type { NetworkFaults } from './faults.ts';
import { bypassDoubt } from '../history/nemesis-record.ts';
import { recentElements, remembersMs } from './traffic.ts';

interface GatewayOptions {
  /** Of the bridge's table, which has to exist. */
  readonly name: string;
  readonly addresses: Readonly<Record<NodeId, string>>;
  readonly gateway: string;
  readonly run: (script: string) => Promise<string>;
}

/** Call it before the nodes start: only the first packet of a connection tells a node's call from its response to a client. */
export async function recordGatewayCalls({
  name,
  addresses,
  gateway,
  run,
}: GatewayOptions): Promise<NonNullable<NetworkFaults['bypass']>> {
  const table = `bridge ${name}`;
  const [type, call] = ['type ipv4_addr . inet_service', 'ip saddr . tcp dport'];
  const script = [
    `add set ${table} called { ${type}; size 65535; flags dynamic; }`,
    `add set ${table} calling { ${type}; size 65535; flags dynamic, timeout; timeout ${remembersMs}ms; }`,
    `add chain ${table} to_gateway { type filter hook input priority -200; policy accept; }`,
    `add rule ${table} to_gateway ip daddr ${gateway} tcp flags & (syn | ack) == syn add @called { ${call} }`,
    `add rule ${table} to_gateway ip daddr ${gateway} ${call} @called update @calling { ${call} }`,
  ];
  await run(`${script.join('\n')}\n`);
  return async (edges, withinMs) => {
    const calls = recentElements(await run(`list set ${table} calling\n`), withinMs);
    for (const node of new Set(edges.flat())) {
      const [, port] = calls.find(([address]) => address === addresses[node]) ?? [];
      if (port !== undefined) return `${bypassDoubt}: ${node} talked to ${gateway}:${port} on the control node`;
    }
    return null;
  };
}
