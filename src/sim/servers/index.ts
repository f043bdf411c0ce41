/** The servers that `clew/system` offers for `needs`. */

import type { ServerDescription } from './description.ts';
import { mongodbServer } from './mongodb.ts';
import { mysqlServer } from './mysql.ts';
import { postgresServer } from './postgres.ts';
import { redisServer } from './redis.ts';

export { mongodb } from './mongodb.ts';
export { mysql } from './mysql.ts';
export { postgres } from './postgres.ts';
export { redis, type RedisOptions } from './redis.ts';

/** Traces try their decoders in this order. PostgreSQL's messages are the least distinctive. */
export const bundledServers: readonly ServerDescription[] = [redisServer, mysqlServer, mongodbServer, postgresServer];
