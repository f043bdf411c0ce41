import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('torn-log'),
  sizes: [1],
  workloads: ['append'],
  client: (node) => ({
    read: (key) => ask(node, 'read', { key }),
    append: (key, value) => ask(node, 'append', { key, value }),
  }),
});
