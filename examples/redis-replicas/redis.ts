/** A Redis and its two replicas, as in compose.yml. Writes go to the first, reads to any. Needs the package `ioredis`. */

import { Redis } from 'ioredis';
import { defineSystem, type ServerNode } from 'clew/system';

async function connect({ host }: ServerNode) {
  // Each request is sent once, to this server.
  const once = { lazyConnect: true, maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false };
  const redis = new Redis({ host, ...once, retryStrategy: () => null });
  redis.on('error', () => undefined);
  await redis.connect();
  return redis;
}

export const system = defineSystem({
  name: 'redis-replicas',
  workloads: ['register'],
  recognizableValues: true,
  compose: { file: 'compose.yml', nodes: ['redis-a', 'redis-b', 'redis-c'] },
  port: 6379,
  async client(node) {
    const [own, primary] = await Promise.all([connect(node), connect(node.nodes[0] ?? node)]);
    return {
      read: async (key) => JSON.parse((await own.get(key)) ?? 'null') as number | null,
      write: (key, value) => primary.set(key, JSON.stringify(value)),
      close: () => [own, primary].forEach((redis) => redis.disconnect()),
    };
  },
});
