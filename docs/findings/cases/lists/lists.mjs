import { Refused } from 'clew/system';

/** `GET /operation/key/argument` on port 8080. A node that responds with 421 has done nothing. */
export async function request({ host }, ...words) {
  const response = await fetch(`http://${host}:8080/${words.join('/')}`);
  const text = await response.text();
  if (response.status === 421) throw new Refused(text);
  if (!response.ok) throw new Error(text);
  return JSON.parse(text);
}

/** The fields of a service that replicates lists with Raft. */
export const lists = {
  workloads: ['append'],
  sizes: [3],
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms', 'one-leader-per-term'],
  port: 8080,
  answersWithinS: 1,
  recoversWithinS: 15,
  everyNodeRecovers: true,
  client(own) {
    // A client is replaced after an error. With one fixed order, each new one would stop at the same dead node.
    const ranked = own.nodes.map((node) => ({ node, rank: Math.random() }));
    const nodes = ranked.toSorted((a, b) => a.rank - b.rank).map(({ node }) => node);
    let at = nodes.findIndex(({ name }) => name === own.name);
    async function requestAtAnyNode(...words) {
      let refusal;
      for (const last = at + nodes.length; at < last; at++) {
        try {
          return await request(nodes[at % nodes.length], ...words);
        } catch (thrown) {
          if (!(thrown instanceof Refused)) throw thrown;
          refusal = thrown;
        }
      }
      throw refusal;
    }
    return {
      read: (key) => requestAtAnyNode('read', key),
      append: (key, element) => requestAtAnyNode('append', key, element),
      host: () => nodes[at % nodes.length].host,
    };
  },
  status: (node) => request(node, 'status'),
};

/** `program` gets its id, from 1, and the Raft address of each node. */
export const runProgram =
  (program) =>
  ({ index, nodes, settings }) => ({
    command: [program, `${index + 1}`, ...nodes.map(({ host }) => `${host}:7000`)],
    env: { ADDRESS: '0.0.0.0:8080', WORKAROUNDS: `${settings.workarounds ?? ''}` },
  });

export const transfer = {
  description: 'makes the leader hand over',
  shapes: ['leader'],
  request: (node) => request(node, 'transfer'),
};
