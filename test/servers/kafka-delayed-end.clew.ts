/**
 * The bundled Kafka behind proxies that delay some requests to commit or abort, as a congested network may. Clew's own
 * network faults spare the connections of clients. With `--set retryEndTxn=true`, this is the situation of KAFKA-17754:
 * the retry ends the transaction, and the delayed request then ends a later one.
 */

import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerNode, ServerSystem } from '../../src/definitions/server.ts';
import { brokerPort } from '../../systems/servers/kafka-cluster.ts';
import { system as kafka } from '../../systems/servers/kafka.ts';

const endTxnKey = 26;
/** For successive requests. The producer's retry comes after 1 s, and Clew replaces a producer after 5 s. */
const delaysMs = [0, 0, 0, 1_500, 0, 0, 0, 2_500, 0, 0, 0, 6_000];
let requests = 0;

/** Forwards each request once and in order. A request begins with its length and its API key. */
async function forward(client: Socket, broker: Socket): Promise<void> {
  let pending = Buffer.alloc(0);
  for await (const chunk of client) {
    pending = Buffer.concat([pending, chunk as Buffer]);
    while (pending.length >= 4 && pending.length >= 4 + pending.readInt32BE(0)) {
      const request = pending.subarray(0, 4 + pending.readInt32BE(0));
      pending = pending.subarray(request.length);
      if (request.readInt16BE(4) === endTxnKey) await sleep(delaysMs[requests++ % delaysMs.length]);
      broker.write(request);
    }
  }
}

const proxied = (node: ServerNode): ServerNode => ({ ...node, host: `127.0.9.${1 + node.index}` });

async function startProxy(node: ServerNode): Promise<void> {
  const server = createServer({ noDelay: true }, (client) => {
    const broker = connect({ host: node.host, port: brokerPort, noDelay: true });
    broker.on('error', () => client.destroy()).pipe(client.on('error', () => undefined));
    const end = (): unknown => broker.end();
    forward(client, broker).then(end, end);
  });
  await once(server.listen(brokerPort, proxied(node).host), 'listening');
}

export const system: ServerSystem = {
  ...kafka,
  name: 'kafka-delayed-end',
  workloads: ['kafka-txn'],
  async setup(nodes) {
    await kafka.setup?.(nodes);
    await Promise.all(nodes.filter(({ role }) => role === 'broker').map(startProxy));
  },
  client: (node) => kafka.client({ ...proxied(node), nodes: node.nodes.map(proxied) }),
};
