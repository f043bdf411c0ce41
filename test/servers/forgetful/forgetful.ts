/** A cluster with a shallow bug, which every kill shows. */

import { join } from 'node:path';
import { defineSystem } from 'clew/system';
import { ids } from '../../sim/linux/ids.ts';

export const system = defineSystem({
  name: 'forgetful',
  workloads: ['unique-ids'],
  sizes: [3],
  port: 7000,
  survives: ['kill', 'pause'],
  claims: [],
  forbiddenLogs: [/panic/],
  variations: { range: [1e6, 1e7, 1e8] },
  run: ({ index, settings }) => ({
    command: [process.execPath, join(import.meta.dirname, 'server.mjs'), String(index * Number(settings['range']))],
  }),
  client: (node) => ids('').client(node),
});
