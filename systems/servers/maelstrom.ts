/**
 * Runs Maelstrom nodes (github.com/jepsen-io/maelstrom): programs in any language that read messages on their standard
 * input and print messages. `clew maelstrom test --bin ./node` sets these settings:
 *
 * - `bin`, `args`: the program, and a list of its arguments.
 * - `topology`: the network topology for `broadcast`; `grid` by default.
 * - `models`: the consistency model of transactions; `strict-serializable` by default.
 * - `availability`: the share of operations that have to succeed, from 0 to 1.
 * - `first`: the number of the first node, 1 by default. With `--node-count`, Maelstrom begins at `n0`.
 * - `logSent`, `logReceived`: whether a node's log includes its messages.
 */

import { once } from 'node:events';
import { connect } from 'node:net';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineSystem } from '../../src/definitions/define.ts';
import type { Program, ServerNode } from '../../src/definitions/server.ts';
import { maelstromClient } from './maelstrom-client.ts';
import { innerCommand, locate } from './maelstrom-program.ts';
import { ports } from './maelstrom-wire.ts';

const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';

const script = (name: string, nodes: readonly ServerNode[], ...given: readonly string[]): Program => {
  const hosts = JSON.stringify(Object.fromEntries(nodes.map((node) => [node.name, node.host])));
  const path = fileURLToPath(new URL(`./maelstrom-${name}.${extension}`, import.meta.url));
  return { command: [process.execPath, path, hosts, ...given] };
};

/** Workloads that require only eventual consistency. */
const agreeing: readonly string[] = ['broadcast', 'g-set', 'g-counter', 'pn-counter'];

/** A node accepts clients once it has responded to `init`. */
async function initialized({ host }: ServerNode): Promise<void> {
  const socket = connect(ports.clients, host);
  try {
    await once(socket, 'connect');
  } catch {
    // The cause would only advise to fix a port, which is Clew's own.
    throw new Error('it has not answered "init": print "init_ok" as one line on the standard output, and flush it');
  } finally {
    socket.destroy();
  }
}

export const system = defineSystem({
  name: 'maelstrom',
  description: 'a node of Maelstrom: --set bin=./node, or clew maelstrom',
  promise: 'what the manual of Maelstrom says of the workload',
  paper: 'workloads of Maelstrom, github.com/jepsen-io/maelstrom (2024)',
  workloads: [
    ...['register', 'broadcast', 'echo', 'g-set', 'g-counter', 'pn-counter', 'unique-ids'],
    ...['txn-list-append', 'txn-rw-register', 'kafka'],
  ],
  consistency: (workload, { models = 'strict-serializable' }) =>
    agreeing.includes(workload)
      ? 'eventual'
      : workload.startsWith('txn') && typeof models === 'string'
        ? models
        : 'linearizable',
  sizes: [1, 3, 5],
  isCarried: true,
  availability: ({ availability }) => (typeof availability === 'number' ? availability : undefined),
  firstNode: ({ first = 1 }) => Number(first),
  // Maelstrom waits this long before its final reads.
  settlesWithinS: 10,
  // Maelstrom has no other faults. Most nodes keep nothing on disk.
  survives: ['partition'],
  port: ports.clients,
  ready: initialized,
  // Maelstrom waits 10 s for `init_ok` after it has started a node. This limit also covers starting all processes.
  startsWithinS: 30,
  needs: {
    services: {
      run: ({ nodes, host }) => script('services-host', nodes, host),
      port: ports.clients,
      survives: [],
    },
  },
  run({ name, nodes, settings: { bin, args = [], logSent, logReceived } }) {
    const path = locate(typeof bin === 'string' ? bin : 'maelstrom-node');
    const given = args as readonly string[];
    const command = innerCommand(path);
    const program =
      command === null
        ? script('seat', nodes, name, path, ...given)
        : { ...script('seat', nodes, name), inner: { command: [...command, ...given] } };
    const env = {
      ...(logSent === true && { CLEW_LOG_SENT: '1' }),
      ...(logReceived === true && { CLEW_LOG_RECEIVED: '1' }),
    };
    // The program finds files next to it.
    return { ...program, env, cwd: dirname(path) };
  },
  client: maelstromClient,
});
