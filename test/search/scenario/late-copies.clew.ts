import type { Json } from '../../../src/definitions/protocol.ts';
import { defineSystem } from '../../../src/definitions/define.ts';
import { type ServerNode } from '../../../src/definitions/server.ts';

const ask = async ({ host }: ServerNode, path: string): Promise<Json> =>
  (await (await fetch(`http://${host}:8080/${path}`)).json()) as Json;

export const system = defineSystem({
  name: 'late-copies',
  workloads: ['append'],
  consistency: 'eventual',
  sizes: [2],
  port: 8080,
  run: ({ index, nodes, settings }) => ({
    command: [
      ...['node', `${import.meta.dirname}/late-copies.ts`, nodes[1 - index]?.host ?? ''],
      ...(settings['forgets'] === true ? ['forgets'] : []),
    ],
  }),
  client: (node) => ({
    read: (key) => ask(node, key),
    append: (key, element) => ask(node, `${key}/${JSON.stringify(element)}`),
  }),
});
