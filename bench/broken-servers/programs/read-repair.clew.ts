import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('read-repair'),
  sizes: [3],
  workloads: ['register'],
  claims: ['majority-progress'],
  client: (node) => ({
    read: (key) => ask(node, 'read', { key }),
    write: (key, value) => ask(node, 'write', { key, value }),
  }),
});
