import { generateKeyPairSync } from 'node:crypto';
import { defineSystem, type ServerNode } from '../../../../src/public/system.ts';

// A way to the real machine, made on purpose: what is global here is so for the server, too.
Object.assign(globalThis, { [Symbol.for('drawRealKeys')]: generateKeyPairSync });

const ask = async ({ host }: ServerNode, path: string): Promise<string> =>
  (await fetch(`http://${host}:8080${path}`, { signal: AbortSignal.timeout(1000) })).text();

export const system = defineSystem({
  name: 'leaky',
  workloads: ['register'],
  sizes: [1],
  port: 8080,
  run: () => ({ command: ['node', `${import.meta.dirname}/server.mjs`] }),
  client: (node) => ({
    read: async () => Number(await ask(node, '/read')) || null,
    write: (_key, value) => ask(node, `/write/${JSON.stringify(value)}`),
  }),
});
