/** Two nodes that answer each byte with an id. A node's arguments are its number and the other's address. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { defineSystem } from '../../../src/definitions/define.ts';

export const idCluster = (...command: readonly string[]) =>
  defineSystem({
    name: 'id-cluster',
    workloads: ['unique-ids'],
    sizes: [2],
    survives: ['kill', 'pause', 'partition'],
    recoversWithinS: 2,
    port: 7000,
    run: ({ name, nodes }) => ({
      command: [...command, name.slice(1), nodes.find((other) => other.name !== name)?.host ?? '127.0.0.1'],
    }),
    client: ({ host }) => ({
      async generate() {
        const socket = connect(7000, host).end('?');
        socket.on('end', () => socket.destroy(new Error('closed')));
        return Number(String(await once(socket, 'data').finally(() => socket.destroy())));
      },
    }),
  });
