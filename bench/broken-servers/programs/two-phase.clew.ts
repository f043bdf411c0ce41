import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('two-phase'),
  roles: { shard: { count: 2, hasClients: false }, coordinator: { count: 1 } },
  workloads: ['txn-list-append'],
  client: (node) => ({ txn: (steps) => ask(node, 'txn', { steps }) }),
});
