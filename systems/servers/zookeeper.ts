/**
 * ZooKeeper, a tree of small files replicated by Zab. A server serves reads from its local state, which may be stale.
 * Needs the package `node-zookeeper-client`.
 *
 * Campaigns find bugs of ZooKeeper itself: docs/findings/README.md.
 */

import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Client, Exception } from 'node-zookeeper-client';
import { requirePeers } from '../../src/core/peer-packages.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import { Refused, type ServerNode } from '../../src/definitions/server.ts';
import { quickStartFlags } from './java.ts';
import { choiceOf, largeValues, paddedJson } from './settings.ts';

const port = 2181;
const connectMs = 2_000;

/** From where a follower catches up. The leader has up to 500 transactions in memory, and fewer after a restart. */
const catchUps = {
  /** And beyond that from a snapshot. */
  memory: 'snapshotSizeFactor=-1',
  /** Beyond the memory, from the log on disk. Its limit is a multiple of the snapshot's size, which is tiny here. */
  log: 'snapshotSizeFactor=1000000',
  snapshot: 'forceSnapshotSync=true',
};
const catchUpNames = Object.keys(catchUps) as (keyof typeof catchUps)[];

/** Debian's package has no logger on its fixed class path, so a server would exit without saying why. */
function loggerFlags(): readonly string[] {
  if (!existsSync('/usr/share/java/zookeeper.jar')) return [];
  const jars = ['api', 'simple'].map((name) => `/usr/share/java/slf4j-${name}.jar`);
  return [`-Xbootclasspath/a:${jars.join(':')}`, '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn'];
}

/** `role` is `leader`, `follower`, or why it does not serve. Only the leader's last transaction has the current epoch. */
async function status({ host }: ServerNode): Promise<{ role: string; term?: number; applied?: number }> {
  const socket = connect(port, host);
  socket.end('srvr');
  const report = await text(socket);
  // During an election the whole report is one sentence.
  const role = /^Mode: (.*)$/m.exec(report)?.[1] ?? (report.includes('not currently serving') ? 'looking' : report);
  const zxid = BigInt(/^Zxid: (0x\w+)$/m.exec(report)?.[1] ?? 0);
  // A new leader answers just before it sets its epoch, but proposes nothing until then.
  const hasEpoch = role === 'leader' && !/^Proposal sizes.*: -1\//m.test(report);
  // An epoch begins with the counter 0, which is no transaction, so followers need not reach it.
  const isTransaction = BigInt.asUintN(32, zxid) > 0n;
  return { role, ...(hasEpoch && { term: Number(zxid >> 32n) }), ...(isTransaction && { applied: Number(zxid) }) };
}

async function open({ host }: ServerNode): Promise<Client> {
  requirePeers('the system zookeeper');
  const { default: zookeeper } = await import('node-zookeeper-client');
  // A request is sent once, to this server.
  const client = zookeeper.createClient(`${host}:${port}`, { sessionTimeout: 4_000, retries: 0 });
  await new Promise<void>((resolve, reject) => {
    // The library would try forever, and such clients use up the connections that a server allows for one address.
    const timer = setTimeout(() => {
      client.close();
      reject(new Refused(`no session within ${connectMs} ms`));
    }, connectMs);
    client.once('connected', () => {
      clearTimeout(timer);
      resolve();
    });
    client.connect();
  });
  return client;
}

/** The result of a call, or null if the server returned the error `code`. */
const answer = <T>(code: number, call: (done: (error: Error | Exception | null, result: T) => void) => void) =>
  new Promise<T | null>((resolve, reject) => {
    call((error, result) => {
      if (!error) resolve(result);
      else if ('code' in error && error.code === code) resolve(null);
      else reject(new Error(String(error)));
    });
  });
const codes = { noNode: -101, badVersion: -103, nodeExists: -110 };

export const system = defineSystem({
  name: 'zookeeper',
  description: 'Apache ZooKeeper; one file for each key',
  consistency: 'sequential',
  promise: 'sequential; available while a majority of the servers are connected',
  paper: 'ZooKeeper Programmer’s Guide 3.8, Consistency Guarantees (2022)',
  workloads: ['register'],
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms'],
  settingNames: ['bytes'],
  sizes: [3, 5],
  paths: ['/usr/share/zookeeper/bin', '/opt/*zookeeper*/bin'],
  install: 'apt-get install zookeeper',
  versionCommand: () => ['zkServer.sh', 'version'],
  variations: { catchUp: catchUpNames, snapCount: [200, 10, 50], maxBatchSize: [1000, 1, 4] },
  files: ({ directory, index, nodes, settings }) => ({
    myid: String(index + 1),
    'zoo.cfg': [
      ...[`dataDir=${directory}`, `clientPort=${port}`, 'admin.enableServer=false'],
      ...['tickTime=500', 'initLimit=20', 'syncLimit=4'],
      `snapCount=${Number(settings['snapCount'] ?? 200)}`,
      `maxBatchSize=${Number(settings['maxBatchSize'] ?? 1000)}`,
      catchUps[choiceOf(settings, 'catchUp', catchUpNames)],
      ...nodes.map((node) => `server.${node.index + 1}=${node.host}:2888:3888`),
    ].join('\n'),
  }),
  run: ({ directory }) => ({
    command: ['zkServer.sh', 'start-foreground', `${directory}/zoo.cfg`],
    env: {
      ZOO_LOG_DIR: directory,
      JMXDISABLE: 'true',
      JVMFLAGS: ['-Xmx256m', ...quickStartFlags, ...loggerFlags()].join(' '),
    },
  }),
  // The administrator's guide has a supervisor restart a server after any error, and a corrupt one emptied.
  badDisk: {
    survives: ['errors', 'hangs', 'corruption', 'loss'],
    withoutChecksums: ['version-2/*Epoch'],
    repair: 'wipe',
    settings: largeValues,
    onRequest: true,
  },
  // A server that looks for a leader backs off, so its last pause may be as long as the fault was. Then it has to sync.
  recoversWithinS: 20,
  async ready(node) {
    const { role: mode } = await status(node);
    if (!['leader', 'follower'].includes(mode)) throw new Error(`its state is: ${mode}`);
  },
  async client(node) {
    const client = await open(node);
    const find = (key: string) =>
      answer<{ readonly value: number; readonly version: number }>(codes.noNode, (done) => {
        client.getData(`/${key}`, (error, data, stat) => {
          done(
            error,
            error ? { value: 0, version: 0 } : { value: JSON.parse(String(data)) as number, version: stat.version },
          );
        });
      });
    const set = (key: string, value: unknown, version: number) =>
      answer(codes.badVersion, (done) => {
        client.setData(`/${key}`, paddedJson(node.settings, value), version, done);
      });
    return {
      read: async (key) => (await find(key))?.value ?? null,
      async write(key, value) {
        const made = await answer(codes.nodeExists, (done) => {
          client.create(`/${key}`, paddedJson(node.settings, value), done);
        });
        if (made === null) await set(key, value, -1);
      },
      async cas(key, from, to) {
        const found = await find(key);
        return found?.value === from && (await set(key, to, found.version)) !== null;
      },
      close: () => client.close(),
    };
  },
  status,
});
