/** The definition of `server.ts`. The setting `claims` lists models, `bug` is that of the server, and `tokens=false` drops them. */

import { defineSystem, type Json } from '../../../src/public/system.ts';
import { open } from '../switches/client.ts';
import { port } from '../switches/wire.ts';

export const system = defineSystem({
  name: 'sessions',
  family: 'leaderless',
  workloads: ['register-sessions', 'set-sessions', 'append-sessions', 'kv-sessions'],
  recognizableValues: true,
  consistency: (_workload, { claims = ['causal', 'eventual'] }) => claims as readonly string[],
  survives: ['partition'],
  sizes: [3],
  port,
  run: ({ name, nodes, settings: { bug = 'none' } }) => ({
    command: ['node', `${import.meta.dirname}/server.ts`],
    env: {
      NAME: name,
      NODES: nodes.map((peer) => peer.name).join(),
      BUG: bug as string,
    },
  }),
  async client(node) {
    const { call, close } = await open(node);
    let token: Json = null;
    const method = (f: string) => async (key: string, value?: Json) => {
      const [result, next] = (await call(f, key, token, value)) as [Json, Json];
      token = next;
      return result;
    };
    const methods = {
      read: method('read'),
      write: method('write'),
      add: method('add'),
      append: method('append'),
      close,
    };
    if (node.settings['tokens'] === false) return methods;
    return { ...methods, resumeSession: (last) => (token = last), sessionToken: () => token };
  },
});
