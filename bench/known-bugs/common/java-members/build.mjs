// Packs the compiled server, and archives its classes for a quick start.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { archive, javaOptions } from './java.mjs';

async function freeAddresses(length) {
  const servers = Array.from({ length }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const addresses = servers.map((server) => `127.0.0.1:${server.address().port}`);
  for (const server of servers) server.close();
  return addresses;
}

writeFileSync('manifest', `Class-Path: ${globSync('lib/*.jar').toSorted().join('\n  ')}\n`);
execFileSync('jar', ['cfm', 'server.jar', 'manifest', '-C', 'classes', '.']);
// RocksDB would unpack its library at each start.
for (const jar of globSync('rocksdbjni-*.jar', { cwd: 'lib' }))
  execFileSync('jar', ['xf', jar, 'librocksdbjni-linux64.so'], { cwd: 'lib' });

const [http, ...members] = await freeAddresses(3);
const cwd = mkdtempSync('training-');
execFileSync('java', [`-XX:ArchiveClassesAtExit=${archive}`, ...javaOptions, 'Training', ...members], {
  cwd,
  env: { ...process.env, ADDRESS: http },
  timeout: 180_000,
});
rmSync(cwd, { recursive: true });
