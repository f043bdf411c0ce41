import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('read-index'),
  sizes: [3],
  workloads: ['register'],
  status: (node) => ask(node, 'status'),
  client: (node) => ({
    read: (key) => ask(node, 'read', { key }),
    write: (key, value) => ask(node, 'write', { key, value }),
  }),
});
