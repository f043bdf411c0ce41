/** A Redis stream as the change feed of a hash: one transaction writes both. Needs the package `ioredis`. */

import { requirePeers } from '../../src/core/peer-packages.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import type { FeedChange, FeedClient, FeedUpdate } from '../../src/definitions/feed.ts';

type Changes = FeedUpdate['changes'];
const at = (id: unknown, changes: Changes) =>
  changes.map((change): FeedChange<number[]> => [String(id).split('-').map(Number), ...change]);

export const system = defineSystem({
  name: 'redis-feed',
  description: 'a stream on one Redis, as the change feed of a hash',
  promise: 'a reader gets each entry once and in order, unless it is trimmed',
  workloads: ['feed'],
  feed: { trimsSilently: true, futureStarts: true },
  settingNames: ['fsync'],
  sizes: [1],
  port: 6379,
  install: 'apt-get install redis-server',
  versionCommand: () => ['redis-server', '--version'],
  image: 'redis:7',
  run: ({ host, settings: { fsync = 'always' } }) => ({
    command: `redis-server --bind ${host} --protected-mode no --appendonly yes --appendfsync`
      .split(' ')
      .concat(fsync as string),
  }),
  async client({ host }): Promise<FeedClient<number[]>> {
    requirePeers('the system redis-feed');
    const { Redis } = await import('ioredis');
    const redis = new Redis({ host, lazyConnect: true, keepAlive: 1000, retryStrategy: () => null });
    await redis.on('error', () => undefined).connect();
    return {
      async change({ changes, bytes }) {
        const multi = redis.multi().xadd('feed', '*', 'changes', JSON.stringify(changes).padEnd(bytes));
        for (const [key, value] of changes) multi.hset('state', key, JSON.stringify(value));
        return at((await multi.exec())?.[0]?.[1], changes);
      },
      read: async (key) => JSON.parse((await redis.hget('state', key)) ?? 'null') as number | null,
      compact: (before) => redis.xtrim('feed', 'MINID', before.join('-')),
      async *watch({ after, prefix, signal }) {
        // XREAD blocks its connection. This one reconnects, and sends the command again.
        const reader = redis.duplicate({ retryStrategy: () => 500 }).on('error', () => undefined);
        signal.addEventListener('abort', () => reader.disconnect());
        for (let last = after?.join('-') ?? '0'; ;) {
          const streams = await reader.xread('COUNT', 20, 'BLOCK', 0, 'STREAMS', 'feed', last);
          for (const [id, [, json = '']] of streams?.[0]?.[1] ?? []) {
            yield { changes: at(id, JSON.parse(json) as Changes).filter(([, key]) => key.startsWith(prefix)) };
            last = id;
          }
        }
      },
      close: () => redis.disconnect(),
    };
  },
});
