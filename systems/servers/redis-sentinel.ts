/**
 * Redis with a Sentinel on each node, which promotes a replica when the primary is gone. Replication is asynchronous.
 * `--set minReplicas=1` makes a primary reject writes that it cannot replicate. Needs the package `ioredis`.
 */

import type { Redis } from 'ioredis';
import { defineSystem } from '../../src/definitions/define.ts';
import { type ServerNode } from '../../src/definitions/server.ts';
import { askRedis, askSentinel, connect, faultCommands, status } from './redis-sentinel-admin.ts';

/** An error response leaves the connection usable. */
const asReply = (error: Error) => (error.name === 'ReplyError' ? error : Promise.reject(error));
const list = async (redis: Redis, key: string) => (await redis.lrange(key, 0, -1)).map(Number);

export const system = defineSystem({
  name: 'redis-sentinel',
  description: 'Redis with asynchronous replicas and failover by Sentinel',
  consistency: 'eventual',
  mayLose: true,
  promise: 'replicas converge; a failover may lose acknowledged writes',
  paper: 'High availability with Redis Sentinel, redis.io/docs (2024)',
  workloads: ['append'],
  claims: ['replicas-agree'],
  // A Sentinel performs it without the agreement of the others.
  excludedFaults: ['failover'],
  settingNames: ['minReplicas'],
  sizes: [3],
  install: 'apt-get install redis-server redis-sentinel',
  versionCommand: () => ['redis-server', '--version'],
  image: 'redis:7',
  // Sentinels rest for 30 s after a clock jump or a long pause (TILT), and then leave an old primary alone for 8 s.
  recoversWithinS: 45,
  files: ({ host, index, nodes, settings: { minReplicas = 0 } }, first = nodes[0] as ServerNode) => ({
    'redis.conf': `bind ${host}\nprotected-mode no\nappendonly yes\nappendfsync always\nrepl-diskless-sync-delay 0\nrepl-backlog-size 16kb
min-replicas-to-write ${minReplicas as number}\nmin-replicas-max-lag 1\n${index === 0 ? '' : `replicaof ${first.host} 6379\n`}`,
    'sentinel.conf': `bind ${host}\nport 26379\nprotected-mode no\nsentinel announce-ip ${host}\nsentinel monitor main ${first.host} 6379 2
sentinel down-after-milliseconds main 1000\nsentinel failover-timeout main 3000\n`,
  }),
  run: () =>
    ['redis.conf', 'sentinel.conf --sentinel'].map((args) => ({ command: ['redis-server', ...args.split(' ')] })),
  async ready(node) {
    const report = String(await askSentinel(node, (one) => one.call('SENTINEL', 'ckquorum', 'main').catch(asReply)));
    if (!report.includes(`${node.nodes.length} usable`)) throw new Error(report);
    const role = await askRedis(node, (redis) => redis.role());
    if (node.index > 0 && role[3] !== 'connected') throw new Error('it has no copy of the data yet');
  },
  async client(node) {
    const { index, nodes } = node;
    // The node's own Sentinel is asked first who the primary is.
    const sentinels = [...nodes.slice(index), ...nodes.slice(0, index)].map(({ host }) => ({ host, port: 26379 }));
    const redis = await connect({ sentinels, name: 'main', failoverDetector: true });
    return {
      read: (key) => list(redis, key),
      final: (key) => askRedis(node, (replica) => list(replica, key)),
      append: (key, value) => redis.rpush(key, JSON.stringify(value)),
      host: () => redis.stream.remoteAddress,
      close: () => redis.disconnect(),
    };
  },
  faultCommands,
  status,
});
