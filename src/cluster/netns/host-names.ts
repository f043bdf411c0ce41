/** Host names in the namespaces. Many servers look up their own name when they start, as Java's `getLocalHost()` does. */

import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { NodeId } from '../../definitions/protocol.ts';
import type { AgentClient } from './agent-client.ts';
import { outside } from './network.ts';

/**
 * Mounts a private `/etc/hosts` in the namespaces, and names each machine after its node. Resolves to the paths of
 * their UTS namespaces. A machine that can't have one keeps the real machine's name, which resolves too.
 */
export async function nameHosts(
  { orders }: AgentClient,
  home: string,
  addresses: Readonly<Record<NodeId, string>>,
): Promise<Readonly<Record<NodeId, string>>> {
  const all = { clients: outside, [hostname()]: '127.0.1.1', ...addresses, localhost: '127.0.0.1' };
  const file = join(home, 'hosts');
  writeFileSync(
    file,
    Object.entries(all)
      .map(([name, address]) => `${address} ${name}\n`)
      .join(''),
  );
  await orders.run({ argv: ['mount', '--bind', file, '/etc/hosts'], input: '' });
  const named = Object.keys(addresses).map((node, i) => {
    const namespace = join(home, `uts-${i}`);
    writeFileSync(namespace, '');
    // Not every distribution installs `hostname`, and it refuses some names that nodes may have.
    return orders.run({ argv: ['unshare', `--uts=${namespace}`, 'hostname', node], input: '' }).then(
      () => [[node, namespace] as const],
      () => [],
    );
  });
  return Object.fromEntries((await Promise.all(named)).flat());
}
