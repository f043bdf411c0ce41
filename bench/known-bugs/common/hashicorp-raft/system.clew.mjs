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
    // A client is replaced after an error. With one fixed order, each new one would stop at the same dead node.
    const ranked = own.nodes.map((node) => ({ node, rank: Math.random() }));
    const nodes = ranked.toSorted((a, b) => a.rank - b.rank).map(({ node }) => node);
    let at = nodes.findIndex(({ name }) => name === own.name);
    async function requestAtLeader(...words) {
      for (const last = at + nodes.length; at < last; at++) {
        try {
          return await request(nodes[at % nodes.length], ...words);
        } catch (thrown) {
          if (!(thrown instanceof Refused)) throw thrown;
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
