import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('compaction'),
  sizes: [1],
  workloads: ['register'],
  client: (node) => ({
    read: (key) => ask(node, 'read', { key }),
    write: (key, value) => ask(node, 'write', { key, value }),
    cas: (key, from, to) => ask(node, 'cas', { key, from, to }),
  }),
});
