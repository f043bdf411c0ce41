/**
 * Valkey Cluster: three shards, each with a primary and asynchronous replicas. `--set program=redis-server` runs Redis
 * Cluster instead. Needs the package `ioredis`.
 *
 * Campaigns with `power` find a bug of Valkey itself: docs/findings/valkey.md.
 */

import { createHash } from 'node:crypto';
import type { Redis } from 'ioredis';
import { requirePeers } from '../../src/core/peer-packages.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import { Refused, type ServerClient, type ServerNode } from '../../src/definitions/server.ts';
import { rewriteLog } from './redis-log.ts';
import { untilSuccess } from './until.ts';

const port = 6379;
const shards = 3;
const slots = 16_384;
const firstSlot = (shard: number): number => Math.floor((shard * slots) / shards);

async function connect(host: string): Promise<Redis> {
  requirePeers('the system valkey-cluster');
  const { Redis: Client } = await import('ioredis');
  // A request is sent once, or the same append could be done twice.
  const once = { maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false, retryStrategy: () => null };
  const redis = new Client({ host, port, connectTimeout: 1_000, lazyConnect: true, ...once });
  redis.on('error', () => undefined);
  await redis.connect();
  return redis;
}

async function withConnection<Result>({ host }: ServerNode, work: (redis: Redis) => Promise<Result>): Promise<Result> {
  const redis = await connect(host);
  return work(redis).finally(() => redis.disconnect());
}

const call = (node: ServerNode, command: string, ...words: readonly (string | number)[]): Promise<string> =>
  withConnection(node, (redis) => redis.call(command, ...words)).then(String);

/** The cluster as the node sees it. A shard is named by the id of its primary, and only a primary has ranges of slots. */
async function viewAt(node: ServerNode) {
  const lines = (await call(node, 'cluster', 'nodes')).trim().split('\n');
  const all = lines.map((line) => {
    const [id = '', address = '', flags = '', primary = '-', , , epoch, , ...ranges] = line.trim().split(' ');
    const isReplica = primary !== '-';
    return {
      host: address.split(':')[0],
      flags,
      isReplica,
      shard: isReplica ? primary : id,
      epoch: Number(epoch),
      ranges,
    };
  });
  const own = all.find(({ flags }) => flags.includes('myself'));
  if (own === undefined) throw new Error(`${node.name} does not list itself`);
  return { all, own };
}

async function failover(node: ServerNode): Promise<string> {
  const { all, own } = await viewAt(node);
  const { host } = all.find(({ isReplica, shard }) => isReplica && shard === own.shard) ?? {};
  const replica = node.nodes.find((one) => one.host === host);
  if (replica === undefined) return 'the shard has no replica';
  await call(replica, 'cluster', 'failover');
  return `${replica.name} is to take over`;
}

async function replicaDigest(node: ServerNode) {
  const { shard } = (await viewAt(node)).own;
  return withConnection(node, async (redis) => {
    await redis.readonly();
    const keys = (await redis.keys('*')).toSorted();
    const lists = await Promise.all(keys.map((key) => redis.lrange(key, 0, -1)));
    return {
      shard,
      lists: createHash('md5')
        .update(JSON.stringify([keys, lists]))
        .digest('hex'),
    };
  });
}

const untilReports = (node: ServerNode, command: string, section: string, text: string): Promise<void> =>
  untilSuccess(async () => {
    if (!(await call(node, command, section)).includes(text)) throw new Error(`${node.name} does not report ${text}`);
  });

async function setup(nodes: readonly ServerNode[]): Promise<void> {
  if (nodes.length < shards) throw new Error(`${shards} shards need at least ${shards} nodes`);
  for (const node of nodes.slice(0, shards)) {
    await call(node, 'cluster', 'set-config-epoch', node.index + 1);
    await call(node, 'cluster', 'addslotsrange', firstSlot(node.index), firstSlot(node.index + 1) - 1);
  }
  for (const node of nodes)
    for (const peer of nodes.slice(0, node.index)) await call(node, 'cluster', 'meet', peer.host, port);
  const replicas = nodes.slice(shards);
  for (const node of replicas) {
    const primary = await call(nodes[node.index % shards] as ServerNode, 'cluster', 'myid');
    await untilSuccess(() => call(node, 'cluster', 'replicate', primary));
  }
  for (const node of replicas) await untilReports(node, 'info', 'replication', 'master_link_status:up');
  for (const node of nodes) await untilReports(node, 'cluster', 'info', 'cluster_state:ok');
}

async function client({ host: own }: ServerNode): Promise<ServerClient> {
  const connections = new Map([[own, await connect(own)]]);
  let last = own;
  /** Asks the client's own node first, and follows one redirect. */
  const send = async <Result>(request: (redis: Redis) => Promise<Result>, host = own): Promise<Result> => {
    const redis = connections.get(host) ?? (await connect(host));
    connections.set(host, redis);
    last = host;
    return request(redis).catch((thrown: unknown) => {
      const [code = '', , address = ''] = (thrown as Error).message.split(' ');
      if (code === 'MOVED' && host === own) return send(request, address.replace(/:\d+$/, ''));
      throw ['MOVED', 'CLUSTERDOWN', 'LOADING'].includes(code) ? new Refused(code) : thrown;
    });
  };
  const read = async (key: string) => (await send((redis) => redis.lrange(key, 0, -1))).map(Number);
  return {
    read,
    // Only the nodes of one shard have a copy of the key.
    final: read,
    append: (key, element) => send((redis) => redis.rpush(key, JSON.stringify(element))),
    host: () => last,
    close() {
      for (const redis of connections.values()) redis.disconnect();
    },
  };
}

export const system = defineSystem({
  name: 'valkey-cluster',
  description: 'Valkey Cluster: shards with asynchronous replicas and failover',
  consistency: 'eventual',
  mayLose: true,
  promise: 'each shard converges; a failover may lose acknowledged writes',
  paper: 'Cluster specification, valkey.io/topics/cluster-spec',
  workloads: ['append'],
  claims: ['replicas-agree'],
  settingNames: ['program'],
  sizes: [6],
  install: 'micromamba install -c conda-forge valkey-server',
  versionCommand: () => ['valkey-server', '--version'],
  recoversWithinS: 15,
  port,
  run: ({ settings: { program = 'valkey-server' } }) => ({
    command: [
      ...[program as string, '--protected-mode', 'no', '--cluster-enabled', 'yes', '--cluster-node-timeout', '3000'],
      ...[
        '--appendonly',
        'yes',
        '--appendfsync',
        'always',
        '--repl-diskless-sync-delay',
        '0',
        '--repl-backlog-size',
        '16kb',
      ],
    ],
  }),
  setup,
  client,
  faultCommands: {
    failover: { description: 'makes a replica take over from its primary', shapes: ['leader'], request: failover },
    'rewrite-log': {
      description: 'compacts the append-only file of a node',
      request: (node) => withConnection(node, rewriteLog),
    },
  },
  replicaDigest,
  async status(node) {
    const { ranges, epoch } = (await viewAt(node)).own;
    return { leads: ranges, term: epoch };
  },
});
