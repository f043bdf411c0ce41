/** Supports a server that a system needs as `localhost`: each machine reaches it at its own loopback address. */

import type { NodeId, SystemFace } from '../../definitions/protocol.ts';
import { isServerSystem } from '../../definitions/server.ts';
import { messageOf, RunError } from '../../core/errors.ts';
import type { AgentClient } from './agent-client.ts';
import { namespaceOf } from './network.ts';

const name = 'localhost';

/** $1 is the address of the server, $2 its port. */
const redirectScript = `echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
nft -f - <<END
table ip clew_localhost {
  chain out { type nat hook output priority -100; ip daddr 127.0.0.1 tcp dport $2 dnat to $1; }
  chain leave { type nat hook postrouting priority 100; ip saddr 127.0.0.0/8 oif != lo masquerade; }
}
END`;

/**
 * Redirects what nodes and clients send to that port of `localhost` to the server, over the network that faults affect.
 */
export async function redirectLocalhost(
  { orders }: AgentClient,
  system: SystemFace,
  addresses: Readonly<Record<NodeId, string>>,
): Promise<void> {
  const needed = isServerSystem(system) ? system.needs?.[name] : undefined;
  const address = addresses[name];
  if (needed === undefined || typeof needed === 'function' || address === undefined) return;
  const script = ['sh', '-ec', redirectScript, 'sh', address, String(needed.port)] as const;
  const others = Object.keys(addresses).filter((node) => node !== name);
  const all = [script, ...others.map((node) => ['nsenter', `--net=${namespaceOf(node)}`, ...script] as const)];
  await Promise.all(all.map((argv) => orders.run({ argv, input: '' }))).catch((thrown: unknown) => {
    throw new RunError(
      `the server that ${system.name} needs as localhost can't be reached by that name: ${messageOf(thrown)}`,
    );
  });
}
