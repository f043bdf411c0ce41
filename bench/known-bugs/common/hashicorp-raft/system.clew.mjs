import { defineSystem, Refused } from 'clew/system';
import { request } from './request.mjs';

export const system = defineSystem({
  name: 'hashicorp-raft',
  workloads: ['append'],
  sizes: [3],
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms', 'one-leader-per-term'],
  port: 8080,
  answersWithinS: 1,
  recoversWithinS: 15,
  everyNodeRecovers: true,
  run: ({ name, nodes }) => ({
    command: [`${import.meta.dirname}/env/bin/lists`, name, ...nodes.map((node) => `${node.name}=${node.host}`)],
  }),
  client(own) {
    const { nodes } = own;
    let at = own.index;
    async function requestAtLeader(...words) {
      for (const last = at + nodes.length; at < last; at++) {
        try {
          return await request(nodes[at % nodes.length], ...words);
        } catch (thrown) {
          if (thrown instanceof Refused) continue;
          // The node may stay down, so the next request goes to another.
          at++;
          throw thrown;
        }
      }
      throw new Refused('no node leads');
    }
    return {
      read: (key) => requestAtLeader('read', key),
      append: (key, element) => requestAtLeader('append', key, element),
      host: () => nodes[at % nodes.length].host,
    };
  },
  faultCommands: {
    transfer: {
      description: 'makes the leader hand over',
      shapes: ['leader'],
      request: (node) => request(node, 'transfer'),
    },
  },
  status: (node) => request(node, 'status'),
});
