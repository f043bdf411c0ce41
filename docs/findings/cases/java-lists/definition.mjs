import { Refused } from 'clew/system';
import { serverCommand } from './command.mjs';

const port = 8080;

async function request({ host }, path) {
  const response = await fetch(`http://${host}:${port}/${path}`);
  const text = await response.text();
  if (response.status === 421) throw new Refused(text);
  if (!response.ok) throw new Error(text);
  return JSON.parse(text);
}

function client(own) {
  // A client is replaced after an error. With one fixed order, each new one would stop at the same dead node.
  const nodes = Math.random() < 0.5 ? own.nodes : own.nodes.toReversed();
  let leader = nodes.findIndex(({ name }) => name === own.name);
  let lastNode = own;
  const requestAt = (node, path) => request((lastNode = node), path);
  async function requestAtLeader(path) {
    for (const end = leader + nodes.length; leader < end; leader++) {
      try {
        return await requestAt(nodes[leader % nodes.length], path);
      } catch (thrown) {
        if (!(thrown instanceof Refused)) throw thrown;
      }
    }
    throw new Refused('no node leads');
  }
  return {
    read: (key) => (own.settings.reads === 'log' ? requestAtLeader(`read/${key}`) : requestAt(own, `query/${key}`)),
    append: (key, element) => requestAtLeader(`append/${key}/${element}`),
    host: () => lastNode.host,
  };
}

/** The fields of a service that extends src/Replica.java. With `--set reads=log`, reads go through the log. */
export const javaLists = (library, properties) => ({
  name: library,
  workloads: ['append'],
  sizes: [3],
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms', 'one-leader-per-term'],
  settingNames: ['reads'],
  port,
  answersWithinS: 2,
  recoversWithinS: 30,
  everyNodeRecovers: true,
  run({ index, nodes }) {
    const addresses = nodes.map(({ host }) => `${host}:7000`);
    return { command: serverCommand(library, index, addresses, properties) };
  },
  client,
  faultCommands: {
    transfer: {
      description: 'makes the leader hand over',
      shapes: ['leader'],
      request: (node) => request(node, 'transfer'),
    },
  },
  status: (node) => request(node, 'status'),
});
