/**
 * Apache Kafka 4 with KRaft: brokers, and controllers on machines of their own. Each log of the workload is a partition
 * with three replicas. `KAFKA_HOME` names the folder that has Kafka's jars in `libs`. Needs Java and the package
 * `@platformatic/kafka`.
 *
 * | setting | values |
 * |---|---|
 * | `acks` | `all` (the default), or 1: the leader acknowledges a message before any follower has it |
 * | `controllers` | their number; 3 by default |
 * | any other | a property of the servers, such as `min.insync.replicas`, which is 2 by default |
 */

import { UsageError } from '../../src/core/errors.ts';
import { defineSystem } from '../define.ts';
import { quickStartFlags } from './java.ts';
import type { Program, ServerNode } from '../server.ts';
import {
  brokerPort,
  client,
  controllerPort,
  createTopic,
  metadataAt,
  partitionsLedBy,
  quorumAt,
  rotateReplicas,
} from './kafka-client.ts';
import { choiceOf } from './settings.ts';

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
  // Only clients use it, but an error there would look like an outage.
  choiceOf(settings, 'acks', ['all', -1, 1, '-1', '1']);
  const { acks: _acks, controllers: _controllers, ...overrides } = settings;
  const voters = nodes.filter((node) => node.role === 'controller');
  return Object.entries({
    'process.roles': role,
    'node.id': index,
    listeners: role === 'broker' ? `PLAINTEXT://${host}:${brokerPort}` : `CONTROLLER://${host}:${controllerPort}`,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': voters.map((node) => `${node.index}@${node.host}:${controllerPort}`).join(),
    'log.dirs': 'data',
    // The cleaner takes 128 MB, and no topic is compacted.
    'log.cleaner.enable': false,
    'min.insync.replicas': 2,
    // With the defaults of 9 s and 30 s, few faults would last long enough for a failover.
    'broker.session.timeout.ms': 6_000,
    'broker.heartbeat.interval.ms': 1_000,
    'replica.lag.time.max.ms': 10_000,
    // How soon a partition moves to its preferred leader; 300 by default.
    'leader.imbalance.check.interval.seconds': 5,
    ...overrides,
  })
    .map(([name, value]) => `${name}=${String(value)}\n`)
    .join('');
}

export const system = defineSystem({
  name: 'kafka',
  description: 'replicated logs of Apache Kafka, with brokers and controllers',
  promise: 'with acks=all, no acknowledged message is lost while one in-sync replica keeps its data',
  paper: 'Apache Kafka documentation, Design: Replication',
  workloads: ['kafka'],
  // Kafka does not sync its logs, and relies on replicas that keep their power.
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'reassign'],
  sizes: [3],
  install: 'apt-get install default-jre-headless',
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
  setup: (nodes) => createTopic(nodes.filter(({ role }) => role === 'broker')),
  client,
});
