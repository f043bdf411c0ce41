/** Replicas of registers and sets, which send each update to their peers. Their scripts come from `files`. */

import { defineSystem, type Json, type ServerNode } from '../../../src/public/system.ts';

const server = `
const [bug, ...peers] = process.argv.slice(2);
const updates = {};
/** The sends and merges that an offline replica has queued. */
let postponed = null;
const whenOnline = (work) => void (postponed?.push(work) ?? work());
const merge = (key, update) => (updates[key] ??= []).push(update);
const methods = {
  read(key) {
    const all = updates[key] ?? [];
    if (key.includes('set')) return [...new Set(all.map(({ value }) => value))];
    const inOrder = all.toSorted((a, b) => a.time - b.time || (bug === 'ties' ? 0 : a.value - b.value));
    return inOrder.at(bug === 'first-wins' ? 0 : -1)?.value;
  },
  update(key, value) {
    const update = { time: updates[key]?.length ?? 0, value };
    merge(key, update);
    const body = JSON.stringify(['receive', key, update]);
    if (bug === 'forgets' && postponed !== null) return;
    whenOnline(() => peers.forEach((peer) => fetch('http://' + peer + ':8080', { method: 'POST', body })));
  },
  receive: (key, update) => whenOnline(() => merge(key, update)),
  goOffline: () => void (postponed ??= []),
  goOnline() {
    for (const work of postponed ?? []) work();
    postponed = null;
  },
};
require('node:http').createServer(async (request, response) => {
  const [name, ...args] = await require('node:stream/consumers').json(request);
  response.end(JSON.stringify(methods[name](...args) ?? null));
}).listen(8080);
`;

async function call({ host }: ServerNode, ...request: readonly Json[]): Promise<Json> {
  return (await (await fetch(`http://${host}:8080`, { method: 'POST', body: JSON.stringify(request) })).json()) as Json;
}

export const system = defineSystem({
  name: 'replicas',
  sizes: [2],
  consistency: 'eventual',
  workloads: ['set', 'register', 'crdt'],
  dataTypes: { register: 'last-write-wins', set: 'grow-only' },
  settlesWithinS: 2,
  files: ({ name }) => ({ 'server.cjs': server, 'role.mjs': `console.log('replica at ${name}');` }),
  run: ({ name, nodes, settings: { bug } }) => ({
    command: [
      'node',
      'server.cjs',
      typeof bug === 'string' ? bug : 'none',
      ...nodes.flatMap((peer) => (peer.name === name ? [] : peer.host)),
    ],
  }),
  port: 8080,
  status: async ({ directory, settings }, commands) =>
    settings['hasStatus'] === true && commands !== undefined
      ? { role: await commands.run(['node', `${directory}/role.mjs`]) }
      : {},
  client: (node) => ({
    read: (key) => call(node, 'read', key),
    write: (key, value) => call(node, 'update', key, value),
    add: (key, element) => call(node, 'update', key, element),
    goOffline: () => call(node, 'goOffline'),
    goOnline: () => call(node, 'goOnline'),
  }),
});
