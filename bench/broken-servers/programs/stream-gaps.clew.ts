import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('stream-gaps'),
  sizes: [3],
  workloads: ['append'],
  consistency: 'eventual',
  claims: ['replicas-agree'],
  status: (node) => ask(node, 'status'),
  client: (node) => ({
    read: (key) => ask(node, 'read', { key }),
    append: (key, value) => ask(node, 'append', { key, value }),
  }),
});
