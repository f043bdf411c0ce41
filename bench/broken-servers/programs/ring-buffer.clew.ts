import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('ring-buffer'),
  sizes: [1],
  workloads: ['queue'],
  client: (node) => ({
    enqueue: (key, value) => ask(node, 'enqueue', { key, value }),
    dequeue: (key) => ask(node, 'dequeue', { key }),
  }),
});
