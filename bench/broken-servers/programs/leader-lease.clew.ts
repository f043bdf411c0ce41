import { defineSystem } from 'clew/system';
import { ask, program } from './definition.ts';

export const system = defineSystem({
  ...program('leader-lease'),
  roles: {
    store: { count: 1, hasClients: false },
    front: { count: 2, status: (node) => ask(node, 'status') },
  },
  workloads: ['register'],
  client: (node) => ({
    read: (key) => ask(node, 'read', { key }),
    write: (key, value) => ask(node, 'write', { key, value }),
  }),
});
