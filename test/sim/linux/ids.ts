/** The definition of `programs/ids.c`. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { defineSystem } from '../../../src/definitions/define.ts';

export const ids = (program: string) =>
  defineSystem({
    name: 'ids',
    workloads: ['unique-ids'],
    port: 7000,
    run: ({ settings }) => ({ command: [program, (settings['mode'] ?? 'locked') as string] }),
    async client({ host }) {
      const socket = connect(7000, host);
      await once(socket, 'connect');
      return {
        async generate() {
          socket.write('?');
          return Number(String(await once(socket, 'data')));
        },
        close: () => socket.destroy(),
      };
    },
  });
