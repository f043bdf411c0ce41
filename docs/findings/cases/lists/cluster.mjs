// Three real nodes of a service with lists, on loopback.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { newFolder } from '../programs.mjs';
import { freePort, host, until } from '../servers.mjs';

const newAddress = async () => ({ host, port: await freePort() });
const format = (address) => `${address.host}:${address.port}`;

function newNode(command, folder, env) {
  let child;
  let ended;
  const node = {
    folder,
    /** What the node has printed since its last start. */
    output: '',
    isRunning: false,
    /** `prefix` has the words before the command, such as those of strace. */
    start(prefix = []) {
      const [program, ...words] = [...prefix, ...command];
      child = spawn(program, words, { cwd: node.folder, env, detached: true, stdio: ['ignore', 'ignore', 'pipe'] });
      node.output = '';
      node.isRunning = true;
      child.stderr.on('data', (text) => (node.output += text));
      ended = once(child, 'close').then(() => (node.isRunning = false));
    },
    pid: () => child.pid,
    signal: (name) => node.isRunning && process.kill(-child.pid, name),
    kill(signal = 'SIGKILL') {
      node.signal(signal);
      return ended;
    },
    async request(path) {
      const response = await fetch(`http://${env.ADDRESS}/${path}`);
      if (!response.ok) throw new Error(await response.text());
      return response.json();
    },
    /** Resolves to whether the node comes up. */
    async restart(prefix) {
      await node.kill();
      node.start(prefix);
      await until(async () => !node.isRunning || node.request('status'));
      return node.isRunning;
    },
  };
  process.prependListener('exit', () => node.kill());
  return node;
}

/**
 * The nodes are not started yet. Those without one of the `folders` get a new one. With `proxyOf(address, index)`, peers
 * get the addresses of these proxies, and a node has to listen at its variable PEER_ADDRESS.
 */
export async function newNodes(commandOf, { env = {}, folders = [], proxyOf = (address) => address } = {}) {
  const own = [await newAddress(), await newAddress(), await newAddress()];
  const peers = (await Promise.all(own.map(proxyOf))).map(format);
  const nodes = [];
  for (const index of peers.keys()) {
    const variables = { ...process.env, ...env, ADDRESS: format(await newAddress()), PEER_ADDRESS: format(own[index]) };
    nodes.push(newNode(commandOf(index, peers), folders[index] ?? newFolder(), variables));
  }
  return nodes;
}

export const newCluster = (program, options) => newNodes((index, peers) => [program, index + 1, ...peers], options);

/** Waits until one of the nodes leads and serves, and returns them with that one first. */
export const leaderFirst = (nodes) =>
  until(async () => {
    const states = await Promise.all(nodes.map((node) => node.request('status')));
    const leader = nodes[states.findIndex(({ role }) => role === 'leader')];
    return (await leader?.request('read/x')) && [leader, ...nodes.filter((node) => node !== leader)];
  });
