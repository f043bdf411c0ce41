/** A Redis of its own for tests that need a queue. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';

/** CI installs it. */
export const hasRedis = spawnSync('redis-server', ['--version']).status === 0;

export async function startRedis(...more: readonly string[]) {
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const { port } = probe.address() as AddressInfo;
  probe.close();
  const words = ['--port', String(port), '--bind', '127.0.0.1', '--save', '', '--dir', tmpdir(), ...more];
  const server = spawn('redis-server', words, { stdio: ['ignore', 'pipe', 'ignore'] });
  for await (const text of server.stdout.setEncoding('utf8')) if (String(text).includes('Ready to accept')) break;
  return {
    url: `redis://127.0.0.1:${port}`,
    async stop() {
      server.kill('SIGKILL');
      await once(server, 'exit');
    },
  };
}
