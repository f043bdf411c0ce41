import { defineSystem } from 'clew/system';
import { system as bundled } from './node_modules/clew/systems/servers/nats.ts';

export const system = defineSystem({
  ...bundled,
  badDisk: { ...bundled.badDisk, onRequest: false },
  run: () => ({ command: [`${import.meta.dirname}/env/bin/nats-server`, '-c', 'nats.conf'] }),
});
