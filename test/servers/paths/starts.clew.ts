/** A definition with every way in which a node starts again. */

import { defineSystem } from 'clew/system';
import { ask, lockedServer, runOf } from './definition.ts';

export const system = defineSystem({
  ...lockedServer,
  name: 'starts',
  // Nobody writes what a read returns, so the second is invalid at once.
  workloads: ['unique-ids', 'register'],
  survives: ['kill', 'power'],
  variations: { trait: ['none'] },
  status: async (node) => (await ask(node, 'status')) as { version: string },
  client: (node) => ({
    generate: () => ask(node, 'generate'),
    read: () => Promise.resolve(-1),
    write: (key, value) => ask(node, 'write', key, value),
    exit: (status: string) => ask(node, 'exit', status),
    registered: () => ask(node, 'registered'),
  }),
  join: () => Promise.resolve(true),
  leave: () => Promise.resolve(),
  upgrade: { run: runOf('2') },
  restarts: ({ status }) => status.endsWith('3'),
  badDisk: { survives: [], repair: 'wipe' },
});
