/**
 * A replica set of MongoDB with causally consistent sessions, which write at the primary and read at any member. A token
 * has the session's cluster time and operation time. Needs `mongod` and the package `mongodb`.
 *
 * ```
 * npx clew test ./examples/mongodb-sessions.ts
 * npx clew test ./examples/mongodb-sessions.ts --set sessions=false          # secondaries return old values
 * npx clew test ./examples/mongodb-sessions.ts --set w=1 --set read=local    # a failover undoes what was seen
 * ```
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { defineSystem, Refused, type Json, type ServerClient, type ServerNode } from 'clew/system';
import { BSON, MongoClient, type ClientSession, type Document, type ReadConcernLevel, type W } from 'mongodb';

const port = 27_017;
const timeoutMs = 1000;
const pools = new Map<string, MongoClient>();

/** All clients share the connections to a member, which never retry and never go to another one. */
function poolOf({ host }: ServerNode): MongoClient {
  const once = { directConnection: true, retryWrites: false, retryReads: false };
  const timeouts = { serverSelectionTimeoutMS: timeoutMs, connectTimeoutMS: 3000, socketTimeoutMS: 10_000 };
  const pool = pools.get(host) ?? new MongoClient(`mongodb://${host}:${port}`, { ...once, ...timeouts });
  pools.set(host, pool);
  return pool;
}

const administer = async (node: ServerNode, command: Document) =>
  (await poolOf(node).connect()).db('admin').command(command);
const documentsAt = (node: ServerNode) => poolOf(node).db('clew').collection<{ _id: string; value: unknown }>('kv');

/** The primary that this member knows. A refusal lets the session go on, while an unknown outcome ends it. */
async function primaryOf(node: ServerNode): Promise<ServerNode> {
  const helloOf = (member: ServerNode) => administer(member, { hello: 1 }).catch((): Document => ({}));
  const hello = await helloOf(node);
  const primary = node.nodes.find(({ host }) => hello['primary'] === `${host}:${port}`) ?? node;
  const { isWritablePrimary } = primary === node ? hello : await helloOf(primary);
  if (isWritablePrimary !== true) throw new Refused('no primary');
  return primary;
}

function client(node: ServerNode): ServerClient {
  const settings = node.settings as { w?: W; read?: ReadConcernLevel; sessions?: boolean };
  const { w = 'majority', read: level = 'majority', sessions = true } = settings;
  let times: Pick<ClientSession, 'clusterTime' | 'operationTime'> = {};
  let used = node;

  function inSession<Result>(member: ServerNode, operation: (session: ClientSession) => Promise<Result>) {
    used = member;
    return poolOf(member).withSession({ causalConsistency: sessions }, async (session) => {
      if (times.clusterTime) session.advanceClusterTime(times.clusterTime);
      if (times.operationTime) session.advanceOperationTime(times.operationTime);
      const result = await operation(session);
      times = session;
      return result;
    });
  }
  const update = (operator: string) => async (_id: string, value: Json) => {
    const primary = await primaryOf(node);
    const options = { upsert: true, writeConcern: { w, wtimeoutMS: timeoutMs } };
    await inSession(primary, (session) =>
      documentsAt(primary).updateOne({ _id }, { [operator]: { value } }, { ...options, session }),
    );
  };
  return {
    async read(_id) {
      const options = { readConcern: { level }, readPreference: 'nearest', maxTimeMS: timeoutMs / 4 } as const;
      const found = await inSession(node, (session) => documentsAt(node).findOne({ _id }, { ...options, session }));
      return (found?.value ?? null) as Json;
    },
    write: update('$set'),
    add: update('$addToSet'),
    append: update('$push'),
    resumeSession(token) {
      times = typeof token === 'string' ? BSON.deserialize(Buffer.from(token, 'base64')) : {};
    },
    sessionToken() {
      const { clusterTime, operationTime } = times;
      return Buffer.from(BSON.serialize({ clusterTime, operationTime })).toString('base64');
    },
    host: () => used.host,
  };
}

export const system = defineSystem({
  name: 'mongodb-sessions',
  workloads: ['register-sessions', 'set-sessions', 'append-sessions'],
  recognizableValues: true,
  consistency: ['causal', 'eventual'],
  settingNames: ['w', 'read', 'sessions'],
  // Its timeouts use the wall clock, so a jump can delay an election by as long.
  excludedFaults: ['clock'],
  sizes: [3],
  install: 'micromamba install -c conda-forge mongodb',
  run: ({ directory }) => ({
    command: [
      ...['mongod', '--replSet', 'clew', '--bind_ip_all', '--dbpath', directory, '--nounixsocket', '--quiet'],
      ...['--wiredTigerCacheSizeGB=0.25', '--setParameter=oplogInitialFindMaxSeconds=10'],
      '--setParameter=diagnosticDataCollectionEnabled=false',
    ],
  }),
  // A secondary that has just chosen the lost primary as its sync source waits 30 s for it.
  recoversWithinS: 45,
  answersWithinS: 2,
  ready: (node) => administer(node, { hello: 1 }),
  async setup(nodes) {
    const members = nodes.map(({ host, index }) => ({ _id: index, host }));
    const settings = { electionTimeoutMillis: 4000, heartbeatIntervalMillis: 500 };
    await administer(nodes[0] as ServerNode, { replSetInitiate: { _id: 'clew', members, settings } });
    const writeToAll = (node: ServerNode) =>
      documentsAt(node).updateOne(
        { _id: 'setup' },
        { $set: { value: 1 } },
        { upsert: true, writeConcern: { w: nodes.length } },
      );
    while ((await Promise.any(nodes.map(writeToAll)).catch(() => null)) === null) await sleep(500);
  },
  client,
  async status(node) {
    const { isWritablePrimary } = await administer(node, { hello: 1 });
    return { role: isWritablePrimary === true ? 'leader' : 'follower' };
  },
});
