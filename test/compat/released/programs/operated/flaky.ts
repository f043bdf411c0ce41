/** `clew/system`: every fifth read of a client fails without a fault, which `failsOn` makes a failure. */

import { defineSystem, type ServerClient } from 'clew/system';
import { system as plain } from '../server.ts';

export const system = defineSystem({
  ...plain,
  run: () => ({ command: ['node', `${import.meta.dirname}/../server.mjs`] }),
  failsOn: ['unexpected-errors', 'slowdown'],
  async client(node): Promise<ServerClient> {
    const client = (await plain.client(node)) as Required<ServerClient>;
    let reads = 0;
    return { ...client, read: (key) => (++reads % 5 === 0 ? Promise.reject(new Error('out of buffers')) : client.read(key)) };
  },
});
