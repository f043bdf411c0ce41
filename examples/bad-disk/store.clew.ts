/**
 * A store of one or three nodes that survives every fault of one disk. `--set bug=no-checksum` plants a bug, as do
 * `ignores-errors`, `leftover` and `waits-for-all`.
 */

import { defineSystem, httpRequest, type Json, type ServerNode } from 'clew/system';

async function call({ host }: ServerNode, body: object): Promise<Json> {
  const response = await httpRequest(`http://${host}:8080`, { json: body });
  return response.json();
}

export const system = defineSystem({
  name: 'store',
  workloads: ['register'],
  recognizableValues: true,
  sizes: [3],
  claims: ['majority-progress'],
  badDisk: { survives: ['errors', 'hangs', 'corruption', 'loss'] },
  recoversWithinS: 5,
  run: ({ name, nodes, settings: { bug = 'none' } }) => ({
    command: [
      'node',
      `${import.meta.dirname}/store.mjs`,
      ...nodes.filter((node) => node.name !== name).map(({ host }) => host),
    ],
    env: { BUG: bug as string },
  }),
  ready: (node) => call(node, { f: 'ping' }),
  client: (node) => ({
    read: (key) => call(node, { f: 'read', key }),
    write: (key, value) => call(node, { f: 'write', key, value }),
  }),
});
