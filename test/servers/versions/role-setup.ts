/** Servers with roles, whose `setup` functions record what they see. The last one throws that record. */

import { defineSystem, type ServerNode } from 'clew/system';
import { about } from './members.ts';
import { system as roles } from './roles.ts';

const calls: string[] = [];

async function record(nodes: readonly ServerNode[]): Promise<void> {
  const broker = nodes[0]?.nodes.at(-1) as ServerNode;
  // Time enough for a broker that was started too early.
  await new Promise((resolve) => setTimeout(resolve, 2000));
  const state = await about(broker).then(
    () => 'up',
    () => 'down',
  );
  calls.push(`${nodes.map(({ name }) => name).join()} with brokers ${state}`);
}

export const system = defineSystem({
  ...roles,
  roles: Object.fromEntries(
    Object.entries(roles.roles ?? {}).map(([name, role]) => [name, { ...role, setup: record }]),
  ),
  setup: () => Promise.reject(new Error(calls.join(', then '))),
});
