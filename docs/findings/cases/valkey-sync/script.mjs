// Valkey 9.1.0 and Redis 8.8.0. Mended in: none.
// Needs root, and `valkey-server` unless the variable SERVER names another program. With `--control` no sync fails.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { newFailingDisk, start } from '../programs.mjs';
import { freePort, host, until, verdict } from '../servers.mjs';

const program = process.env.SERVER ?? 'valkey-server';
const disk = newFailingDisk();
const port = await freePort();
const flags = `--bind ${host} --port ${port} --appendonly yes --appendfsync always`.split(' ');
const call = (line) => text(connect(port, host).end(`${line}\r\n`)).then((response) => response.trim());

async function startServer() {
  const server = await start([program, ...flags], disk.folder, port);
  let hasEnded = false;
  void server.ended.then(() => (hasEnded = true));
  await until(async () => hasEnded || (await call('ping')) === '+PONG');
  return { ...server, hasEnded };
}

let server = await startServer();
assert.equal(await call('set first 1'), '+OK');

// The sync of a command that reaches into the next page fails, and the server exits. It restarts on its page cache.
if (!process.argv.includes('--control')) disk.fail();
await call(`set large ${'x'.repeat(5000)}`).catch(() => {});
disk.heal();
await server.kill();
server = await startServer();

// These writes are synced without any error.
const writes = 20;
for (let i = 0; i < writes; i++) assert.equal(await call(`rpush list ${i}`), `:${i + 1}`);
await server.kill();

disk.reboot();
server = await startServer();
const { hasEnded } = server;
if (hasEnded) {
  // The server's log advises this repair. Valkey 9.1.0 can't do it for the manifest, so it gets the damaged file.
  const file = `${disk.folder}/appendonlydir/appendonly.aof.1.incr.aof`;
  spawnSync(program.replace(/server$/, 'check-aof'), ['--fix', file], { input: 'y\n' });
  server = await startServer();
}
const length = Number((await call('llen list')).slice(1));
await server.kill();
const outcome = hasEnded ? 'the server does not start, and after its repair' : 'the server starts, and';
verdict(length < writes, `${outcome} has ${length} of ${writes} acknowledged writes`);
process.exit(0);
