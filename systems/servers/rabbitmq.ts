/**
 * RabbitMQ with publisher confirms and acknowledgements. Needs the package `amqplib`.
 *
 * | setting | values |
 * |---|---|
 * | `queues` | `quorum` (the default), or `mirrored`: classic queues with a mirror on each node, which RabbitMQ 4 lacks |
 * | `partitions` | `cluster_partition_handling`: `autoheal` (the default), `pause_minority` or `ignore` |
 *
 * RabbitMQ 3.10.8 may delete a quorum queue, with its messages, if a partition interrupts its declaration. With
 * `--mix operationsPerKey=10000` a run uses only the queues that exist before the faults begin.
 */

import { messageOf } from '../../src/core/errors.ts';
import { requirePeers } from '../../src/core/peer-packages.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import { Refused, type ServerClient, type ServerNode } from '../../src/definitions/server.ts';
import { choiceOf } from './settings.ts';
import { untilSuccess } from './until.ts';

const isMirrored = ({ settings }: ServerNode): boolean =>
  choiceOf(settings, 'queues', ['quorum', 'mirrored']) === 'mirrored';

/** The user `guest` may connect only from the server's own machine. */
const access = {
  vhosts: [{ name: '/' }],
  users: [{ name: 'clew', password: 'clew', tags: '' }],
  permissions: [{ user: 'clew', vhost: '/', configure: '.*', read: '.*', write: '.*' }],
};
const mirrors = { 'ha-mode': 'all', 'ha-sync-mode': 'automatic' };
const policies = [{ vhost: '/', name: 'mirrors', pattern: '', 'apply-to': 'queues', definition: mirrors }];

/** One scheduler that does not spin, since the nodes share a machine. A peer counts as down after 8 s, not 60 s. */
const erlang = '+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -kernel net_ticktime 8';

async function open({ host }: ServerNode) {
  requirePeers('the system rabbitmq');
  const { connect } = await import('amqplib');
  const connection = await connect(`amqp://clew:clew@${host}`, { timeout: 3_000 });
  connection.on('error', () => undefined);
  const channel = await connection.createConfirmChannel();
  channel.on('error', () => undefined);
  return { connection, channel };
}

const queueOptions = (node: ServerNode) => ({
  durable: true,
  arguments: { 'x-queue-type': isMirrored(node) ? 'classic' : 'quorum' },
});

/** The first queues of the workload. Clients declare later ones. */
const firstQueues = Array.from({ length: 6 }, (_, i) => `queue${i}`);

/** The first node declares the queues. The others have to know them: nodes that start together could form separate clusters. */
async function setup(nodes: readonly ServerNode[]): Promise<void> {
  for (const node of nodes) {
    await untilSuccess(async () => {
      const { connection, channel } = await open(node);
      const known = firstQueues.map((queue) =>
        node.index === 0 ? channel.assertQueue(queue, queueOptions(node)) : channel.checkQueue(queue),
      );
      await Promise.all(known).finally(() => connection.close());
    });
  }
}

async function openSession(node: ServerNode) {
  const { connection, channel } = await open(node);
  const declared = new Set(firstQueues);
  const declare = async (queue: string): Promise<void> => {
    if (declared.has(queue)) return;
    await channel.assertQueue(queue, queueOptions(node));
    declared.add(queue);
  };
  let returned = 0;
  channel.on('return', () => returned++);
  return {
    async publish(queue: string, element: Json): Promise<void> {
      await declare(queue);
      channel.sendToQueue(queue, Buffer.from(JSON.stringify(element)), { persistent: true, mandatory: true });
      await channel.waitForConfirms();
      // The broker also confirms a message that it has dropped for lack of a queue.
      if (returned > 0) throw new Error('the broker could not route the message');
    },
    async get(queue: string) {
      await declare(queue);
      const message = await channel.get(queue);
      return message === false ? null : { text: message.content.toString(), acknowledge: () => channel.ack(message) };
    },
    close: () => connection.close(),
  };
}

/** Shorter than Clew's own timeout, after which the outcome would be unknown. */
const getTimeoutMs = 4_000;

async function client(node: ServerNode): Promise<ServerClient> {
  let session: ReturnType<typeof openSession> | null = null;
  // Clew keeps a client that has thrown `Refused`, so it has to reconnect.
  const connect = () => (session ??= openSession(node));
  const close = async (): Promise<void> => {
    const closing = session;
    session = null;
    await (await closing)?.close();
  };
  /** The broker has to keep a message until it is acknowledged. An unknown outcome would excuse a lost one. */
  const receive = async (queue: string): Promise<string | null> => {
    const timeout = Promise.withResolvers<never>();
    const timer = setTimeout(() => timeout.reject(new Error(`no response within ${getTimeoutMs} ms`)), getTimeoutMs);
    try {
      const message = await Promise.race([connect().then((open) => open.get(queue)), timeout.promise]);
      message?.acknowledge();
      return message?.text ?? null;
    } catch (thrown) {
      // This requeues a message that arrives late. A broker that hangs would not confirm it in time.
      close().catch(() => undefined);
      throw new Refused(messageOf(thrown));
    } finally {
      clearTimeout(timer);
    }
  };
  await connect();
  return {
    enqueue: async (queue, element) => (await connect()).publish(queue, element),
    dequeue: async (queue) => JSON.parse((await receive(queue)) ?? 'null') as Json,
    close,
  };
}

export const system = defineSystem({
  name: 'rabbitmq',
  description: 'replicated queues of RabbitMQ',
  promise: 'every confirmed message is delivered at least once',
  paper: 'Reliability Guide, rabbitmq.com/docs/reliability',
  workloads: ['at-least-once'],
  settingNames: ['queues', 'partitions'],
  sizes: [3],
  install: 'apt-get install rabbitmq-server',
  startsWithinS: 600,
  // After a partition, nodes restart their broker.
  recoversWithinS: 60,
  // The messages of a consumer that has gone return to their queue only when the broker notices that.
  settlesWithinS: 10,
  port: 5672,
  files: (node) => ({
    plugins: '[].',
    'definitions.json': JSON.stringify({ ...access, ...(isMirrored(node) ? { policies } : {}) }),
    'rabbitmq.conf': [
      `load_definitions = ${node.directory}/definitions.json`,
      `cluster_partition_handling = ${(node.settings['partitions'] as string | undefined) ?? 'autoheal'}`,
      'cluster_formation.peer_discovery_backend = classic_config',
      ...node.nodes.map(({ host, index }) => `cluster_formation.classic_config.nodes.${index + 1} = rabbit@${host}`),
      '',
    ].join('\n'),
  }),
  run: ({ host, directory }) => ({
    // Not the script of the same name in PATH, which changes the user and uses the machine's own configuration.
    command: ['/usr/lib/rabbitmq/bin/rabbitmq-server'],
    env: {
      HOME: directory,
      RABBITMQ_NODENAME: `rabbit@${host}`,
      RABBITMQ_USE_LONGNAME: 'true',
      RABBITMQ_ERLANG_COOKIE: 'clew',
      RABBITMQ_CONFIG_FILE: `${directory}/rabbitmq.conf`,
      RABBITMQ_ENABLED_PLUGINS_FILE: `${directory}/plugins`,
      RABBITMQ_MNESIA_BASE: `${directory}/data`,
      RABBITMQ_LOG_BASE: directory,
      RABBITMQ_LOGS: '-',
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: erlang,
    },
  }),
  faultCommands: {
    rebalance: {
      description: 'spreads the leaders of the queues over the nodes',
      shapes: ['one'],
      start: ({ host }) => [
        ...['/usr/lib/rabbitmq/bin/rabbitmq-queues', 'rebalance', 'all'],
        ...['--node', `rabbit@${host}`, '--longnames', '--erlang-cookie', 'clew'],
      ],
    },
  },
  setup,
  client,
});
