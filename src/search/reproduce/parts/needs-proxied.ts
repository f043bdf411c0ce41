/** Connects the nodes to Redis through proxies, so that links can be cut. */

import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignore } from './common.ts';
import { host, listenOnFreePort, redisPorts } from './redis.ts';
import type { NodeContext } from './supplied.ts';

const cutLinks = new Set<string>();

export function cut(...links: string[]): void {
  for (const link of links) cutLinks.add(link);
}

export function join(...links: string[]): void {
  for (const link of links) cutLinks.delete(link);
}

/** What is sent over a link that is cut waits, as it does in TCP. */
async function forward(from: Socket, to: Socket, link: string): Promise<void> {
  for await (const data of from) {
    while (cutLinks.has(link)) await sleep(5);
    to.write(data as Buffer);
  }
}

async function relay(client: Socket, redisPort: number, link: string): Promise<void> {
  const redis = connect(redisPort, host);
  await Promise.race([forward(client, redis, link), forward(redis, client, link)]).catch(ignore);
  client.destroy();
  redis.destroy();
}

/** A node reaches each Redis through a proxy of its own. */
export async function needsOf(name: string): Promise<NodeContext['needs']> {
  const needs: Record<string, { host: string; port: number }> = {};
  for (const [server, redisPort] of Object.entries(redisPorts)) {
    const proxy = createServer((client) => void relay(client, redisPort, `${name} to ${server}`));
    needs[server] = { host, port: await listenOnFreePort(proxy) };
  }
  return needs;
}
