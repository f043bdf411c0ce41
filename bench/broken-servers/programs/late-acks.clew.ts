import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('late-acks'),
  sizes: [3],
  workloads: ['set'],
  status: (node) => ask(node, 'status'),
  client: (node) => ({
    read: (key) => ask(node, 'read', { key }),
    add: (key, element) => ask(node, 'add', { key, element }),
  }),
});
