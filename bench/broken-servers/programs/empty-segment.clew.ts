import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('empty-segment'),
  sizes: [1],
  workloads: ['unique-ids'],
  client: (node) => ({
    generate: () => ask(node, 'generate'),
  }),
});
