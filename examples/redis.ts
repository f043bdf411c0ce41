/**
 * One Redis, with a client that implements the operations of several bundled workloads. Needs `redis-server` and the
 * package `ioredis`.
 *
 * ```
 * npx clew test ./examples/redis.ts --workload queue
 * npx clew test ./examples/redis.ts --workload queue --faults power --set fsync=no    # loses what it has acknowledged
 * ```
 *
 * A campaign on the workload `set` fails even with `appendfsync always`, and rightly so. If Redis is killed between a write
 * and its sync, it restarts without a sync and shows the unacknowledged element to readers. A power cut then takes that
 * element. Running `sync` before each start prevents this.
 */

import { Redis } from 'ioredis';
import { defineSystem } from 'clew/system';

/** A request is sent once, or the same element could be enqueued twice. */
const once = { connectTimeout: 500, maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false, lazyConnect: true };

const setIfEqual = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[2]) return 1`;
const moveIfEnough = `if tonumber(redis.call('get', KEYS[1]) or 0) < tonumber(ARGV[1]) then return 0 end
  redis.call('decrby', KEYS[1], ARGV[1]) redis.call('incrby', KEYS[2], ARGV[1]) return 1`;

const numberOf = (text: unknown): number | null => (typeof text === 'string' ? Number(text) : null);

export const system = defineSystem({
  name: 'redis',
  workloads: ['register', 'set', 'queue', 'counter', 'unique-ids', 'bank', 'long-fork'],
  recognizableValues: true,
  sizes: [1],
  port: 6379,
  run: ({ host, settings }) => ({
    command: [
      ...['redis-server', '--bind', host, '--protected-mode', 'no', '--appendonly', 'yes'],
      ...['--appendfsync', settings['fsync'] === 'no' ? 'no' : 'always'],
    ],
  }),
  async client({ host }) {
    const redis = new Redis({ ...once, host, retryStrategy: () => null });
    redis.on('error', () => undefined);
    await redis.connect();
    return {
      // Keys begin with the name of the workload, except for registers.
      read: async (key) =>
        key.startsWith('set') ? (await redis.smembers(key)).map(Number) : numberOf(await redis.get(key)),
      write: (key, value) => redis.set(key, Number(value)),
      cas: async (key, from, to) => (await redis.eval(setIfEqual, 1, key, Number(from), Number(to))) === 1,
      add: (key, element) => redis.sadd(key, Number(element)),
      increment: (key, amount) => redis.incrby(key, amount),
      enqueue: (key, element) => redis.rpush(key, Number(element)),
      dequeue: async (key) => numberOf(await redis.lpop(key)),
      generate: (key) => redis.incr(key),
      transfer: async ({ from, to, amount }) => (await redis.eval(moveIfEnough, 2, from, to, amount)) === 1,
      async txn(operations) {
        const batch = redis.multi();
        for (const [f, key, value] of operations) {
          if (f === 'r') batch.get(key);
          else batch.set(key, Number(value));
        }
        const results = (await batch.exec()) ?? [];
        return operations.map(([f, key, value], i) => [f, key, f === 'r' ? numberOf(results[i]?.[1]) : value]);
      },
      close: () => redis.disconnect(),
    };
  },
});
