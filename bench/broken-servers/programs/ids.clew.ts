import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('ids'),
  sizes: [3],
  workloads: ['unique-ids'],
  client: (node) => ({ generate: () => ask(node, 'generate') }),
});
