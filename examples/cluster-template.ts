/**
 * Tells Clew how to start your servers and how to call them. As written, it expects a key-value store with an HTTP API.
 * Work through the TODOs, and run "clew doctor" on this file after each: it names the next line to change.
 */

import { defineSystem, httpRequest, type ServerNode } from 'clew/system';

const port = 8080;
const address = ({ host }: ServerNode) => `${host}:${port}`;

/**
 * Sends one request, once. If you use a driver instead, turn off its retries and its failover, and throw Refused from
 * clew/system only if the operation certainly did not happen. After any other error its outcome is unknown.
 */
async function request<Result>(node: ServerNode, path: string, body: object = {}): Promise<Result> {
  const response = await httpRequest(`http://${address(node)}${path}`, {
    json: body,
    // TODO: the statuses with which a standby rejects a call. Remove this if every node serves.
    refusedStatuses: [421],
  });
  return response.json<Result>();
}

export const system = defineSystem({
  name: 'my-system',
  // The number of nodes. Each has its own address (node.host) and its own empty disk (node.directory).
  sizes: [3],

  // TODO: the command of one node, without a shell. It has to stay in the foreground, and keep its data in node.directory.
  run: (node) => ({
    command: [
      'my-server',
      `--listen=${address(node)}`,
      `--peers=${node.nodes.map(address).join()}`,
      `--data=${node.directory}`,
    ],
    // cwd: '.', // for a program or script in the folder of this file
    // unprivileged: true, // for a program that refuses to run as root
  }),
  // Before a node's first start:
  // files: (node) => ({ 'server.conf': `name = ${node.name}` }),
  // prepare: (node) => [{ command: ['my-server', 'init', node.directory] }],
  // If nodes differ, give each role its own run, ready and status. Roles start in this order:
  // roles: { coordinator: { count: 3, hasClients: false }, store: {} },
  // Or, in place of run and sizes, take the nodes from a compose file:
  // compose: { file: 'compose.yml', nodes: ['store-a', 'store-b', 'store-c'] },

  // TODO: a check that throws until the node serves. Or replace it with "port", to wait until that is open.
  ready: (node) => request(node, '/status'),
  // Once, when all nodes are ready:
  // setup: async (nodes) => { /* create tables */ },

  // "clew list workloads" has the others. With 'append', reads show every write that was lost.
  workloads: ['register'],
  // Values have eight digits, so that reports can follow their bytes. Remove this if 32-bit integers don't fit.
  recognizableValues: true,
  // TODO: a method for each operation, which calls this node. Keys are strings, and values are numbers.
  client: (node) => ({
    // Returns null for a missing key.
    read: (key) => request<number | null>(node, '/read', { key }),
    write: (key, value) => request(node, '/write', { key, value }),
    // Optional. Returns whether the value was "from".
    cas: (key, from, to) => request<boolean>(node, '/cas', { key, from, to }),
  }),

  // TODO: say whether this node leads, so that faults can aim at it. Remove this if there is no leader.
  async status(node) {
    const { isLeader } = await request<{ isLeader: boolean }>(node, '/status');
    return { role: isLeader ? 'leader' : 'follower' };
  },

  // TODO: what the system guarantees. Without "consistency", results have to be linearizable.
  // consistency: 'eventual', // reads may be stale
  // mayLose: true, // and a failover may lose acknowledged writes
  // A majority keeps serving. Add 'replicas-agree' if all nodes catch up.
  claims: ['majority-progress'],
  // The longest that a failover may take, with its leases and timeouts. This is a promise: without it, Clew allows 30 s.
  recoversWithinS: 10,
  // Clew sets clocks off by up to two hours. If leases or expiry need closer clocks, state the limit.
  // maxClockSkewMs: 500,
});
