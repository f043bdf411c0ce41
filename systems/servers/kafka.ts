/**
 * Apache Kafka 4 with KRaft: brokers, and controllers on machines of their own. Each log of the workload is a partition
 * with three replicas. `KAFKA_HOME` names the folder that has Kafka's jars in `libs`. Needs Java and the package
 * `@platformatic/kafka`.
 *
 * | setting | values |
 * |---|---|
 * | `acks` | `all` (the default), or 1: the leader acknowledges a message before any follower has it. Transactions always use `all` |
 * | `isolation` | `read_committed` (the default), or `read_uncommitted`: consumers also get the messages of aborted transactions |
 * | `retryEndTxn` | `true`: a producer repeats a commit or abort that has no response after a second, on a new connection (KAFKA-17754) |
 * | `controllers` | their number; 3 by default |
 * | any other | a property of the servers, such as `min.insync.replicas`, which is 2 by default |
 */

import { UsageError } from '../../src/core/errors.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import { quickStartFlags } from './java.ts';
import type { Program, ServerNode } from '../../src/definitions/server.ts';
import { client, clientSettings } from './kafka-client.ts';
import {
  brokerPort,
  controllerPort,
  createTopic,
  metadataAt,
  partitionsLedBy,
  quorumAt,
  rotateReplicas,
} from './kafka-cluster.ts';
import { untilSuccess } from './until.ts';

const clusterId = 'Y2xldy1rYWZrYS10ZXN0cw';
/** Several servers share the machine, and none runs for long. */
const small = ['-Xmx300m', ...quickStartFlags];

function java(...words: readonly string[]): Program {
  const home = process.env['KAFKA_HOME'];
  if (home === undefined)
    throw new UsageError("kafka needs the variable KAFKA_HOME: set it to the folder that has Kafka's jars in libs");
  return { command: ['java', ...small, '-cp', `${home}/libs/*`, ...words] };
}

function properties({ role, index, host, nodes, settings }: ServerNode): string {
  // This also validates the clients' settings, since an error in a client would look like an outage.
  const ownNames = ['controllers', ...Object.keys(clientSettings(settings))];
  const overrides = Object.fromEntries(Object.entries(settings).filter(([name]) => !ownNames.includes(name)));
  const voters = nodes.filter((node) => node.role === 'controller');
  const replicas = Math.min(3, nodes.length - voters.length);
  return Object.entries({
    'process.roles': role,
    'node.id': index,
    listeners: role === 'broker' ? `PLAINTEXT://${host}:${brokerPort}` : `CONTROLLER://${host}:${controllerPort}`,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': voters.map((node) => `${node.index}@${node.host}:${controllerPort}`).join(),
    'log.dirs': 'data',
    // The cleaner takes 128 MB, and no run is long enough to need compaction.
    'log.cleaner.enable': false,
    'min.insync.replicas': 2,
    // With the defaults of 9 s and 30 s, few faults would last long enough for a failover.
    'broker.session.timeout.ms': 6_000,
    'broker.heartbeat.interval.ms': 1_000,
    'replica.lag.time.max.ms': 10_000,
    // How soon a partition moves to its preferred leader; 300 by default.
    'leader.imbalance.check.interval.seconds': 5,
    // The coordinators' topics have 50 partitions each by default, which slows every restart.
    'offsets.topic.num.partitions': 1,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.num.partitions': 3,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': Math.min(2, replicas),
    // By default, a dead producer blocks consumers for 10 s beyond its timeout, and a dead consumer keeps its partitions for 45 s.
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1_000,
    'group.consumer.min.session.timeout.ms': 6_000,
    'group.consumer.session.timeout.ms': 6_000,
    ...overrides,
  })
    .map(([name, value]) => `${name}=${String(value)}\n`)
    .join('');
}

/** Kafka creates the topics of its coordinators when a client first needs them, which is slow and fails during most faults. */
async function useCoordinators(broker: ServerNode): Promise<void> {
  const user = await client(broker);
  try {
    await user.init({ id: broker.name, timeoutMs: 1_000 });
    user.subscribe();
    await user.poll();
  } finally {
    await user.close();
  }
}

export const system = defineSystem({
  name: 'kafka',
  description: 'replicated logs of Apache Kafka, with brokers and controllers',
  promise: 'with acks=all, no acknowledged message is lost while one in-sync replica keeps its data',
  paper: 'Apache Kafka documentation, Design: Replication',
  workloads: ['kafka', 'kafka-txn'],
  // Kafka measures timeouts, such as those of transactions, by the wall clock. A jump delays them by as long.
  maxClockSkewMs: 2000,
  // Kafka does not sync its logs, and relies on replicas that keep their power.
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'reassign'],
  sizes: [3],
  install: 'apt-get install default-jre-headless',
  versionCommand: () => java('kafka.Kafka', '--version').command,
  startsWithinS: 400,
  recoversWithinS: 30,
  files: (node) => ({ 'server.properties': properties(node) }),
  prepare: () => [java('kafka.tools.StorageTool', 'format', '-t', clusterId, '-c', 'server.properties')],
  run: () => java('kafka.Kafka', 'server.properties'),
  roles: {
    controller: {
      count: ({ controllers = 3 }) => Number(controllers),
      hasClients: false,
      port: controllerPort,
      status: quorumAt,
    },
    broker: {
      ready: (node) => metadataAt(node, []),
      status: async (node) => ({ leads: await partitionsLedBy(node) }),
    },
  },
  faultCommands: {
    reassign: {
      description: 'gives each partition another preferred leader',
      shapes: ['one'],
      request: rotateReplicas,
    },
  },
  async setup(nodes) {
    const brokers = nodes.filter(({ role }) => role === 'broker');
    await createTopic(brokers);
    await Promise.all(brokers.map((broker) => untilSuccess(() => useCoordinators(broker))));
  },
  client,
});
