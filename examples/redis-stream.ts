/**
 * An at-least-once queue: a stream on one Redis, read by a consumer group. Needs `redis-server` and the package
 * `ioredis`.
 *
 * ```
 * npx clew test ./examples/redis-stream.ts
 * npx clew test ./examples/redis-stream.ts --faults power --set fsync=no    # loses what it has acknowledged
 * ```
 */

import { Redis } from 'ioredis';
import { defineSystem, Refused } from 'clew/system';

const group = 'workers';
/** A message that is not acknowledged for this long is redelivered to another consumer. */
const redeliverAfterMs = 1_000;

/** Redis's format: an id, and alternating field names and values. */
type Message = readonly [id: string, fields: readonly string[]];

/** Before its acknowledgement a dequeue has taken nothing. An unknown outcome would excuse a lost message. */
const refuse = (error: unknown) => Promise.reject(new Refused(String(error)));

export const system = defineSystem({
  name: 'redis-stream',
  workloads: ['at-least-once'],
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
    // Each request is sent once, and times out before Clew calls its outcome unknown.
    const once = { lazyConnect: true, maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false };
    const redis = new Redis({ host, ...once, commandTimeout: 2000, connectTimeout: 2000, retryStrategy: () => null });
    redis.on('error', () => undefined);
    await redis.connect();
    const known = new Set<string>();
    const declare = async (key: string) => {
      if (known.has(key)) return;
      await redis.xgroup('CREATE', key, group, '0', 'MKSTREAM').catch((error: unknown) => {
        if (!String(error).includes('BUSYGROUP')) throw error;
      });
      known.add(key);
    };
    /** A message that another consumer has abandoned, or else a new one. */
    const next = async (key: string): Promise<Message | undefined> => {
      // Clew keeps a client that has thrown `Refused`.
      if (redis.status === 'end') {
        known.clear();
        await redis.connect();
      }
      await declare(key);
      const [, left] = await redis.xautoclaim(key, group, 'any', redeliverAfterMs, '0', 'COUNT', 1);
      const [again] = left as readonly Message[];
      if (again !== undefined) return again;
      const found = await redis.xreadgroup('GROUP', group, 'any', 'COUNT', 1, 'STREAMS', key, '>');
      return (found as readonly [string, readonly Message[]][] | null)?.[0]?.[1][0];
    };
    return {
      async enqueue(key, element) {
        await declare(key);
        await redis.xadd(key, '*', 'element', JSON.stringify(element));
      },
      async dequeue(key) {
        const message = await next(key).catch(refuse);
        if (message === undefined) {
          // Null means that the queue is empty, which is not true while an unacknowledged message may be redelivered.
          const [waiting] = await redis.xpending(key, group).catch(refuse);
          if (Number(waiting) > 0) throw new Refused(`${Number(waiting)} messages are with others`);
          return null;
        }
        const [id, [, element = 'null']] = message;
        // If the acknowledgement fails, the message is redelivered.
        await redis.xack(key, group, id).catch(() => undefined);
        return JSON.parse(element) as number;
      },
      close: () => redis.disconnect(),
    };
  },
});
