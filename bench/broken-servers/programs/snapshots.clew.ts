import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('snapshots'),
  sizes: [1],
  workloads: ['counter'],
  client: (node) => ({
    read: (key) => ask(node, 'read', { key }),
    increment: (key, amount) => ask(node, 'increment', { key, amount }),
  }),
});
