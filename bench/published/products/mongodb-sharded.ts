/**
 * A sharded MongoDB: a config server, two shards of three nodes each, and routers for the clients. Keys are spread by
 * their hash. The setting `w` is the write concern: `majority` (the default) or a number of nodes.
 */

import { defineSystem, type ServerNode } from 'clew/system';
import { MongoClient, type Document, type W } from 'mongodb';
import { keptConnections } from '../../../systems/servers/kept-connections.ts';
import { untilSuccess } from '../../../systems/servers/until.ts';

const port = 27_017;
const timeoutMs = 4_000;
/** Each of these roles is a replica set with the role's name. */
const shards = ['east', 'west'];
const commonFlags = [
  `--port=${port}`,
  '--bind_ip_all',
  '--nounixsocket',
  '--quiet',
  '--setParameter=diagnosticDataCollectionEnabled=false',
];

const membersOf = (nodes: readonly ServerNode[], set: string) => nodes.filter(({ role }) => role === set);
const address = ({ host }: ServerNode): string => `${host}:${port}`;
const seedList = (nodes: readonly ServerNode[], set: string) => `${set}/${membersOf(nodes, set).map(address).join()}`;

const connect = (node: ServerNode): Promise<MongoClient> =>
  MongoClient.connect(`mongodb://${address(node)}`, {
    directConnection: true,
    retryWrites: false,
    retryReads: false,
    serverSelectionTimeoutMS: timeoutMs,
  });
const withConnection = keptConnections(connect, (mongo) => mongo.close().catch(() => undefined));
const administer = (node: ServerNode, command: Document, database = 'admin'): Promise<Document> =>
  withConnection(node, (mongo) => mongo.db(database).command(command));

const replicaSet = (count: number, kind: '--configsvr' | '--shardsvr') => ({
  count,
  hasClients: false,
  run: ({ role = '', directory }: ServerNode) => ({
    command: ['mongod', kind, '--replSet', role, '--dbpath', directory, '--wiredTigerCacheSizeGB=0.25', ...commonFlags],
  }),
  setup(nodes: readonly ServerNode[]) {
    const first = nodes[0] as ServerNode;
    const members = nodes.map((node) => ({ _id: node.index, host: address(node) }));
    const settings = { electionTimeoutMillis: 4_000, heartbeatIntervalMillis: 1_000 };
    return administer(first, { replSetInitiate: { _id: first.role, members, settings } });
  },
  async status(node: ServerNode) {
    const { isWritablePrimary } = await administer(node, { hello: 1 });
    return { role: isWritablePrimary === true ? 'leader' : 'follower' };
  },
});

export const system = defineSystem({
  name: 'mongodb-sharded',
  sizes: [2],
  workloads: ['append'],
  claims: ['replicas-agree'],
  settingNames: ['w'],
  // MongoDB's timeouts use the wall clock: see ../README.md.
  excludedFaults: ['clock'],
  // A secondary may wait 30 s for a sync source that is gone.
  recoversWithinS: 45,
  port,
  roles: {
    config: replicaSet(1, '--configsvr'),
    ...Object.fromEntries(shards.map((shard) => [shard, replicaSet(3, '--shardsvr')])),
    router: {
      run: ({ nodes }) => ({ command: ['mongos', '--configdb', seedList(nodes, 'config'), ...commonFlags] }),
    },
  },
  async setup(nodes) {
    const router = membersOf(nodes, 'router')[0] as ServerNode;
    for (const shard of shards) await untilSuccess(() => administer(router, { addShard: seedList(nodes, shard) }));
    await administer(router, { shardCollection: 'clew.lists', key: { _id: 'hashed' } });
  },
  async client(node) {
    const { w = 'majority' } = node.settings as { readonly w?: W };
    const mongo = await connect(node);
    const lists = mongo.db('clew').collection<{ _id: string; elements: number[] }>('lists', {
      readConcern: { level: 'linearizable' },
      writeConcern: { w },
    });
    const limit = { maxTimeMS: timeoutMs };
    return {
      read: async (key) => (await lists.findOne({ _id: key }, limit))?.elements ?? [],
      append: (key, element) =>
        lists.updateOne({ _id: key }, { $push: { elements: element as number } }, { upsert: true, ...limit }),
      close: () => mongo.close(),
    };
  },
  replicaDigest: async (node) =>
    shards.includes(node.role ?? '') ? String((await administer(node, { dbHash: 1 }, 'clew'))['md5']) : null,
});
