/**
 * Connections to Kafka, and an administrator's requests. All requests use the library's layer of single requests, since
 * its producers and consumers retry.
 */

// oxlint-disable typescript/no-deprecated -- users may have version 2.15 of the library, which lacks the entry `apis`

import type { Connection } from '@platformatic/kafka';
import { requirePeers } from '../../src/core/peer-packages.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import type { ServerNode } from '../../src/definitions/server.ts';
import { untilSuccess } from './until.ts';

export const brokerPort = 9092;
export const controllerPort = 9093;

export const topic = 'logs';
/** The workload has the logs `log0` to `log7`. */
const partitions = 8;
export const partitionOf = (log: string): number => Number(log.slice('log'.length));
export const timeoutMs = 3_000;
export const group = 'clew';

export function library() {
  requirePeers('the system kafka');
  return import('@platformatic/kafka');
}

async function connect({ host, role }: ServerNode): Promise<Connection> {
  const connection = new (await library()).Connection('clew', {
    connectTimeout: timeoutMs,
    requestTimeout: 2 * timeoutMs,
  });
  connection.on('error', () => undefined);
  await connection.connect(host, role === 'controller' ? controllerPort : brokerPort);
  return connection;
}

/** Keeps one connection to each node, and replaces those that were closed. */
function connections() {
  const open = new Map<string, Connection>();
  let isClosed = false;
  return {
    async to(node: ServerNode): Promise<Connection> {
      const known = open.get(node.host);
      const connection = known?.isConnected() === true ? known : await connect(node);
      // A call that has timed out may still be running.
      if (isClosed) {
        connection.socket.destroy();
        throw new Error('the client was closed');
      }
      open.set(node.host, connection);
      return connection;
    },
    close(): void {
      isClosed = true;
      for (const { socket } of open.values()) socket.destroy();
    },
  };
}

/** For `ready`, `status` and `setup`. */
const monitors = connections();

interface Partition {
  readonly partitionIndex: number;
  readonly leaderId: number;
  readonly replicaNodes: readonly number[];
  readonly isrNodes: readonly number[];
}

/** The partitions of the first topic, as this broker knows them. */
export async function metadataAt(
  node: ServerNode,
  topics: string[],
  through = monitors,
): Promise<readonly Partition[]> {
  const { metadataV12 } = await library();
  const metadata = await metadataV12.api.async(await through.to(node), topics, false, false);
  return metadata.topics[0]?.partitions ?? [];
}

export const partitionsLedBy = async (node: ServerNode): Promise<readonly number[]> =>
  (await metadataAt(node, [topic]))
    .filter(({ leaderId }) => leaderId === node.index)
    .map(({ partitionIndex }) => partitionIndex)
    .toSorted((a, b) => a - b);

/** The status of a controller. */
export async function quorumAt(node: ServerNode): Promise<Readonly<Record<string, Json>>> {
  const { describeQuorumV2, ResponseError } = await library();
  const request = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  try {
    const { topics } = await describeQuorumV2.api.async(await monitors.to(node), request);
    return { role: 'leader', term: topics[0]?.partitions[0]?.leaderEpoch ?? null };
  } catch (thrown) {
    // Only the leader describes the quorum.
    if (thrown instanceof ResponseError) return { role: 'follower' };
    throw thrown;
  }
}

/** Resolves when every broker knows the topic, and all its replicas are in sync. */
export async function createTopic(brokers: readonly ServerNode[]): Promise<void> {
  const { createTopicsV7 } = await library();
  const replicationFactor = Math.min(3, brokers.length);
  const wanted = { name: topic, numPartitions: partitions, replicationFactor, assignments: [], configs: [] };
  await untilSuccess(async () => {
    const first = brokers[0] as ServerNode;
    // This fails if an earlier attempt has succeeded.
    await createTopicsV7.api
      .async(await monitors.to(first), [wanted], timeoutMs, false)
      .catch(() => metadataAt(first, [topic]));
    for (const broker of brokers) {
      const all = await metadataAt(broker, [topic]);
      if (all.length < partitions || all.some(({ isrNodes }) => isrNodes.length < replicationFactor))
        throw new Error(`${broker.name} reports a replica that is not in sync`);
    }
  });
}

/** The controller hands a partition over to the first of its replicas. */
export async function rotateReplicas(node: ServerNode): Promise<void> {
  const { alterPartitionReassignmentsV0 } = await library();
  const broker = [node, ...node.nodes].find(({ role }) => role === 'broker') ?? node;
  const rotated = (await metadataAt(broker, [topic])).map(({ partitionIndex, replicaNodes }) => ({
    partitionIndex,
    replicas: [...replicaNodes.slice(1), ...replicaNodes.slice(0, 1)],
  }));
  const topics = [{ name: topic, partitions: rotated }];
  await alterPartitionReassignmentsV0.api.async(await monitors.to(broker), timeoutMs, false, topics);
}

const coordinatorTypes = { group: 0, transaction: 1 } as const;

/** Finds the broker for each request of one client. It asks its own broker, once: after any error Clew replaces the client. */
export async function openRouter(node: ServerNode) {
  const api = await library();
  const own = connections();
  const known = await metadataAt(node, [topic], own).catch((thrown: unknown) => {
    own.close();
    throw thrown;
  });
  const coordinators = new Map<string, number | undefined>();
  const toBroker = (id = -1): Promise<Connection> => {
    const broker = node.nodes[id];
    return broker === undefined ? Promise.reject(new Error('a partition has no leader')) : own.to(broker);
  };
  return {
    api,
    toLeader: (log: string) =>
      toBroker(known.find(({ partitionIndex }) => partitionIndex === partitionOf(log))?.leaderId),
    async toCoordinator(type: keyof typeof coordinatorTypes, key: string): Promise<Connection> {
      const name = `${type} ${key}`;
      if (!coordinators.has(name)) {
        const response = await api.findCoordinatorV4.api.async(await own.to(node), coordinatorTypes[type], [key]);
        coordinators.set(name, response.coordinators[0]?.nodeId);
      }
      return toBroker(coordinators.get(name));
    },
    close: () => own.close(),
  };
}

export type Router = Awaited<ReturnType<typeof openRouter>>;

/** The names of the errors in a broker's response, such as `PRODUCER_FENCED`. Empty if there was no response. */
export function errorNames(thrown: unknown): readonly string[] {
  const errors = thrown instanceof AggregateError ? (thrown.errors as readonly { readonly apiId?: string }[]) : [];
  return [...new Set(errors.flatMap(({ apiId }) => apiId ?? []))];
}
