/** Starts Redis on loopback. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { folderOf } from './nodes.ts';
import { processes } from './processes.ts';
import { redisArguments } from './supplied.ts';

export const host = '127.0.0.1';
export const redisPorts: Record<string, number> = {};

export async function listenOnFreePort(server: Server): Promise<number> {
  await once(server.listen(0, host), 'listening');
  const { port } = server.address() as AddressInfo;
  return port;
}

export async function startRedis(name: string): Promise<void> {
  if (redisPorts[name] === undefined) {
    const placeholder = createServer();
    redisPorts[name] = await listenOnFreePort(placeholder);
    placeholder.close();
  }
  const address = ['--bind', host, '--port', String(redisPorts[name])];
  const redis = spawn('redis-server', [...address, '--dir', folderOf(name), ...redisArguments]);
  processes[name] = redis;
  await new Promise<void>((resolve) => {
    redis.stdout.on('data', (output: Buffer) => {
      if (output.includes('Ready to accept')) resolve();
    });
  });
}
