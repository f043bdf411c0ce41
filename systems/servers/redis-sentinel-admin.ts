/** Connections to Redis and its Sentinels, and what an administrator asks them. */

import type { Redis, RedisOptions } from 'ioredis';
import { requirePeers } from '../../src/core/peer-packages.ts';
import type { FaultRequest } from '../../src/definitions/fault-commands.ts';
import type { ServerNode } from '../../src/definitions/server.ts';
import { keptConnections } from './kept-connections.ts';
import { rewriteLog } from './redis-log.ts';

type Options = Partial<Pick<Required<RedisOptions>, 'host' | 'port' | 'sentinels' | 'name' | 'failoverDetector'>>;

export async function connect(options: Options): Promise<Redis> {
  requirePeers('the system redis-sentinel');
  const { Redis: Client } = await import('ioredis');
  // A request is sent once, or the same append could be done twice.
  const once = { maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false, retryStrategy: () => null };
  const limits = { connectTimeout: 500, sentinelRetryStrategy: () => null, lazyConnect: true };
  const redis = new Client({ ...once, ...limits, ...options });
  redis.on('error', () => undefined);
  await redis.connect();
  return redis;
}

const close = (redis: Redis): void => redis.disconnect();
export const askRedis = keptConnections(({ host }) => connect({ host }), close);
export const askSentinel = keptConnections(({ host }) => connect({ host, port: 26379 }), close);

export const faultCommands: Readonly<Record<string, FaultRequest>> = {
  failover: {
    description: 'makes a Sentinel promote a replica',
    request: (node) => askSentinel(node, (sentinel) => sentinel.call('SENTINEL', 'failover', 'main')),
  },
  'rewrite-log': {
    description: 'compacts the append-only file of a node',
    request: (node) => askRedis(node, rewriteLog),
  },
};

export async function status(node: ServerNode): Promise<{ role: string; term?: number }> {
  const [role] = await askRedis(node, (redis) => redis.role());
  if (role !== 'master') return { role: 'follower' };
  const fields = (await askSentinel(node, (sentinel) => sentinel.call('SENTINEL', 'master', 'main'))) as string[];
  const field = (name: string) => fields[fields.indexOf(name) + 1];
  // The node's Sentinel may know of a later primary already.
  return field('ip') === node.host ? { role: 'leader', term: Number(field('config-epoch')) } : { role: 'leader' };
}
