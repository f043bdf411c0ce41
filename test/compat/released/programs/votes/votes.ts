/** `clew/system`: a race that only the tables of a needed server show. */

import { defineSystem, type NeededServer, type ServerNode } from 'clew/system';

const request = async ({ host }: ServerNode, method: string, path = ''): Promise<string> =>
  (await fetch(`http://${host}:9090/${path}`, { method })).text();

const db: NeededServer = {
  port: 9090,
  run: () => ({ command: ['node', `${import.meta.dirname}/store.mjs`] }),
  async snapshot(server) {
    const total = await request(server, 'GET');
    return async () => void (await request(server, 'PUT', total));
  },
  tables: async (server) => ({ polls: [{ total: Number(await request(server, 'GET')) }] }),
};

export const system = defineSystem({
  name: 'votes',
  sizes: [1],
  port: 8080,
  survives: ['pause'],
  needs: { db },
  run: () => ({ command: ['node', 'server.mjs'], cwd: '.' }),
  isError: (result) => result.closed === true,
  operations: {
    vote: { call: ({ post }) => post('/votes') },
    search: { call: ({ post }) => post('/search', {}, { readOnly: true }) },
  },
});
