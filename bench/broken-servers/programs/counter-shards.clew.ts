import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('counter-shards'),
  sizes: [3],
  workloads: ['counter'],
  consistency: 'eventual',
  family: 'leaderless',
  client: (node) => ({
    read: (key) => ask(node, 'read', { key }),
    increment: (key, amount) => ask(node, 'increment', { key, amount }),
  }),
});
