/** A client that returns what its driver does: 'OK' for a write, 1 for an add, and the new total for an increment. */

import { defineSystem, type Json, type ServerNode } from 'clew/system';

const ask = async ({ host }: ServerNode, path: string) => (await (await fetch(`http://${host}:8080/${path}`)).json()) as Json;

export const system = defineSystem({
  name: 'driver-results',
  workloads: ['set'],
  survives: ['pause'],
  sizes: [1],
  port: 8080,
  run: ({ settings }) => ({ command: ['node', `${import.meta.dirname}/server.mjs`, String(settings['bug'])] }),
  client: (node) => ({
    read: (key) => ask(node, `read/${key}`),
    write: (key, value) => ask(node, `write/${key}/${JSON.stringify(value)}`),
    add: (key, value) => ask(node, `add/${key}/${JSON.stringify(value)}`),
    increment: (key, value) => ask(node, `increment/${key}/${JSON.stringify(value)}`),
  }),
});
