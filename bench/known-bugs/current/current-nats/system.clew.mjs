import { defineSystem } from 'clew/system';
import { system as lists } from './node_modules/clew/systems/servers/nats-lists.ts';

/** Each write is synced, so a power cut must lose nothing. */
export const system = defineSystem({
  ...lists,
  survives: [...lists.survives, 'power'],
  badDisk: { ...lists.badDisk, onRequest: false },
  files: (node) => lists.files({ ...node, settings: { ...node.settings, sync: 'always' } }),
  run: () => ({ command: [`${import.meta.dirname}/env/bin/nats-server`, '-c', 'nats.conf'] }),
});
