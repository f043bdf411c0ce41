/** The compaction of the append-only file, in Redis and Valkey. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';

const pollMs = 20;

/** Resolves when the server has switched to the new file, so that an interruption can hit any step up to that. */
export async function rewriteLog(redis: Redis): Promise<void> {
  await redis.bgrewriteaof();
  while (/aof_rewrite_(?:in_progress|scheduled):1/.test(await redis.info('persistence'))) await sleep(pollMs);
}
