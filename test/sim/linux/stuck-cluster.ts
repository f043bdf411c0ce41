/** Two nodes that answer `?` with an id, and `s` with their position in a log. A node's last argument is its number. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { defineSystem } from '../../../src/definitions/define.ts';

async function ask(host: string, request: string): Promise<number> {
  const socket = connect(7000, host).end(request);
  socket.on('end', () => socket.destroy(new Error('closed')));
  return Number(String(await once(socket, 'data').finally(() => socket.destroy())));
}

export const stuckCluster = (command: readonly string[]) =>
  defineSystem({
    name: 'stuck-cluster',
    workloads: ['unique-ids'],
    sizes: [2],
    claims: ['replicas-agree'],
    recoversWithinS: 2,
    settlesWithinS: 2,
    answersWithinS: 0.2,
    port: 7000,
    run: ({ name }) => ({ command: [...command, name.slice(1)] }),
    status: async ({ host }) => ({ applied: await ask(host, 's') }),
    client: ({ host }) => ({ generate: () => ask(host, '?') }),
  });
