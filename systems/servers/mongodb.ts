/**
 * A replica set of MongoDB, with a document for each key. Each client goes to the primary that its own node names.
 * Needs the package `mongodb`.
 *
 * | setting | values |
 * |---|---|
 * | `w` | the write concern: `majority` (the default) or a number of nodes |
 * | `read` | the read concern: `linearizable` (the default), `majority` or `local` |
 * | `txnRead` | the read concern of transactions: `snapshot` (the default), `majority` or `local` |
 *
 * Runs are checked against the guarantee of the defaults, so a run with weaker concerns shows what they give up.
 */

import type { ClientSession, Document, MongoClient, ReadConcernLevel, W } from 'mongodb';
import { requirePeers } from '../../src/core/peer-packages.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import { Refused, type MicroOperation, type ServerClient, type ServerNode } from '../../src/definitions/server.ts';
import { untilSuccess } from './until.ts';

const port = 27_017;
const timeoutMs = 3_000;

interface Concerns {
  readonly w?: W;
  readonly read?: ReadConcernLevel;
  readonly txnRead?: ReadConcernLevel;
}

async function connect({ host }: ServerNode): Promise<MongoClient> {
  requirePeers('the system mongodb');
  const driver = await import('mongodb');
  // The client stays with its server, and never retries.
  const once = { directConnection: true, retryWrites: false, retryReads: false };
  return new driver.MongoClient(`mongodb://${host}:${port}`, {
    ...once,
    serverSelectionTimeoutMS: timeoutMs,
  }).connect();
}

/** Connections for `hello` stay open, since `status` is polled and a handshake is expensive. */
const monitors = new Map<string, MongoClient>();

async function administer(node: ServerNode, command: Document, database = 'admin'): Promise<Document> {
  const monitor = monitors.get(node.host) ?? (await connect(node));
  monitors.set(node.host, monitor);
  return monitor.db(database).command(command);
}

async function primaryOf(node: ServerNode): Promise<ServerNode> {
  const { primary } = await administer(node, { hello: 1 });
  const found = node.nodes.find(({ host }) => primary === `${host}:${port}`);
  if (found === undefined) throw new Error(`${node.name} knows no primary`);
  return found;
}

async function client(node: ServerNode): Promise<ServerClient> {
  const { w = 'majority', read = 'linearizable', txnRead = 'snapshot' } = node.settings as Concerns;
  const primary = await primaryOf(node);
  const { WriteConcern } = await import('mongodb');
  const writeConcern = new WriteConcern(w, timeoutMs);
  const mongo = await connect(primary);
  const lists = mongo.db('clew').collection<{ _id: string; elements: number[] }>('lists');
  const find = async (key: string, options: object) => (await lists.findOne({ _id: key }, options))?.elements ?? null;
  const push = (key: string, element: Json, options: object) =>
    lists.updateOne({ _id: key }, { $push: { elements: element as number } }, { upsert: true, ...options });
  const perform = async ([f, key, value]: MicroOperation, session: ClientSession): Promise<Json> => {
    if (f === 'append') await push(key, value, { session });
    return [f, key, f === 'r' ? await find(key, { session }) : value];
  };
  return {
    read: (key) => find(key, { readConcern: { level: read }, maxTimeMS: timeoutMs }),
    append: (key, element) => push(key, element, { writeConcern }),
    txn: (operations) =>
      mongo.withSession(async (session) => {
        session.startTransaction({ readConcern: { level: txnRead }, writeConcern });
        const done: Json[] = [];
        try {
          for (const operation of operations) done.push(await perform(operation, session));
        } catch (thrown) {
          // Other errors replace the client, which then looks for the primary again.
          throw (thrown as { readonly codeName?: string }).codeName === 'WriteConflict'
            ? new Refused('write conflict')
            : thrown;
        }
        await session.commitTransaction();
        return done;
      }),
    host: () => primary.host,
    close: () => mongo.close(),
  };
}

export const system = defineSystem({
  name: 'mongodb',
  description: 'a replica set of MongoDB; one document for each key',
  consistency: (workload) => (workload.startsWith('txn') ? 'snapshot-isolation' : 'linearizable'),
  promise: 'with the strongest concerns, documents are linearizable and transactions have snapshot isolation',
  paper: 'MongoDB Manual, Read Isolation, Consistency, and Recency',
  workloads: ['append', 'txn-list-append'],
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms', 'one-leader-per-term'],
  settingNames: ['w', 'read', 'txnRead'],
  // Its timeouts use the wall clock. A jump can delay an election by as long, or make mongod abort in a change of role.
  excludedFaults: ['clock'],
  sizes: [3],
  install: 'micromamba install -c conda-forge mongodb',
  versionCommand: () => ['mongod', '--version'],
  // A secondary that has just chosen the lost primary as its sync source waits 30 s for it, and no setting shortens that.
  recoversWithinS: 45,
  port,
  run: ({ directory, host }) => ({
    command: [
      ...['mongod', '--replSet', 'clew', '--bind_ip', host, '--dbpath', directory, '--nounixsocket', '--quiet'],
      ...[
        '--wiredTigerCacheSizeGB',
        '0.25',
        '--syncdelay',
        '5',
        '--setParameter',
        'diagnosticDataCollectionEnabled=false',
      ],
      // The same wait for its first query of the oplog; 60 by default.
      '--setParameter=oplogInitialFindMaxSeconds=10',
    ],
  }),
  async setup(nodes) {
    const first = nodes[0] as ServerNode;
    const members = nodes.map(({ host, index }) => ({ _id: index, host }));
    // With the default of 10 s, few faults would last long enough for a failover.
    const settings = { electionTimeoutMillis: 4_000, heartbeatIntervalMillis: 500 };
    await untilSuccess(() => Promise.all(nodes.map((node) => administer(node, { hello: 1 }))));
    await administer(first, { replSetInitiate: { _id: 'clew', members, settings } });
    await untilSuccess(async () => {
      const mongo = await connect(await primaryOf(first));
      const writeConcern = { w: nodes.length, wtimeoutMS: 10_000 };
      await mongo
        .db('clew')
        .createCollection('lists', { writeConcern })
        .finally(() => mongo.close());
    });
  },
  client,
  faultCommands: {
    'step-down': {
      description: 'makes the primary hand over to a secondary',
      shapes: ['leader'],
      request: (node) => administer(node, { replSetStepDown: 3, secondaryCatchUpPeriodSecs: 2 }),
    },
    checkpoint: { description: 'makes a node write a checkpoint', request: (node) => administer(node, { fsync: 1 }) },
  },
  replicaDigest: async (node) => String((await administer(node, { dbHash: 1 }, 'clew'))['md5']),
  async status(node) {
    const { isWritablePrimary, electionId } = await administer(node, { hello: 1 });
    if (isWritablePrimary !== true) return { role: 'follower' };
    // The last eight bytes are the term in which it was elected.
    return { role: 'leader', term: Number.parseInt(String(electionId).slice(-16), 16) };
  },
});
