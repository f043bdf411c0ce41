import { defineSystem } from 'clew/system';
import { system as nats } from './node_modules/clew/systems/servers/nats.ts';

/** Clew's own definition of NATS, with the installed program. That of `nats` also updates the stream, which hides some bugs. */
export const system = defineSystem({
  ...nats,
  variations: {},
  run: () => ({ command: [`${import.meta.dirname}/env/bin/nats-server`, '-c', 'nats.conf'] }),
});
