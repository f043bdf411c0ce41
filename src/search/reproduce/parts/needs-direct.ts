/** Connects the nodes straight to Redis. */

import { host, redisPorts } from './redis.ts';
import type { NodeContext } from './supplied.ts';

export async function needsOf(): Promise<NodeContext['needs']> {
  return Object.fromEntries(Object.entries(redisPorts).map(([server, port]) => [server, { host, port }]));
}
