/** The server of server.c. The setting `program` is its executable, and `bugs` lists the bugs that are on. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { defineSystem } from 'clew/system';

export const system = defineSystem({
  name: 'three-bugs-server',
  workloads: ['register'],
  sizes: [1],
  port: 7000,
  survives: ['kill', 'power', 'pause'],
  variations: { cache: ['off', 'on'] },
  run: ({ settings }) => ({ command: ['program', 'bugs', 'cache'].map((name) => settings[name] as string) }),
  async client({ host }) {
    const socket = connect(7000, host).on('error', () => undefined);
    socket.on('end', () => socket.destroy(new Error('closed')));
    await once(socket, 'connect');
    async function call(request: string): Promise<number | null> {
      if (socket.destroyed) throw new Error('closed');
      socket.write(request);
      return Number(String(await once(socket, 'data'))) || null;
    }
    return {
      read: (key) => call(`r ${key.slice(1)}`),
      write: (key, value) => call(`w ${key.slice(1)} ${JSON.stringify(value)}`),
      close: () => socket.destroy(),
    };
  },
});
