// Archives the classes that a leader and a follower load, since a campaign spends most of its time on restarts.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { archive, javaOptions, mainClass } from './java.mjs';

const listeners = Array.from({ length: 6 }, () => createServer().listen(0, '127.0.0.1'));
await Promise.all(listeners.map((listener) => once(listener, 'listening')));
const ports = listeners.map((listener) => listener.address().port);
for (const listener of listeners) listener.close();

const ids = [1, 2];
const servers = ids.map((id) => {
  const folder = `training/${id}`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}/myid`, String(id));
  const settings = [
    ...[`dataDir=${folder}`, 'clientPortAddress=127.0.0.1', `clientPort=${ports[id - 1]}`, 'admin.enableServer=false'],
    ...['tickTime=500', 'initLimit=20', 'syncLimit=4'],
    ...ids.map((peer) => `server.${peer}=127.0.0.1:${ports[2 * peer]}:${ports[2 * peer + 1]}`),
  ];
  writeFileSync(`${folder}/zoo.cfg`, settings.join('\n'));
  const args = [`-XX:DumpLoadedClassList=${folder}/classes`, ...javaOptions, mainClass, `${folder}/zoo.cfg`];
  const server = spawn('java', args, { stdio: 'ignore' });
  return { server, exited: once(server, 'exit') };
});

try {
  const addresses = ids.map((id) => `127.0.0.1:${ports[id - 1]}`);
  execFileSync('java', ['-cp', 'classes:lib/*', 'Training', ...addresses], { stdio: 'ignore', timeout: 120_000 });
} finally {
  for (const { server } of servers) server.kill();
  await Promise.all(servers.map(({ exited }) => exited));
}

// Each list numbers its classes from 0.
const lines = ids.flatMap((id) => readFileSync(`training/${id}/classes`, 'utf8').split('\n').slice(0, -1));
writeFileSync('training/classes', [...new Set(lines.map((line) => line.replace(/ id: \d+$/, '')))].join('\n'));
const dump = ['-Xshare:dump', '-XX:SharedClassListFile=training/classes', `-XX:SharedArchiveFile=${archive}`];
execFileSync('java', [...dump, ...javaOptions], { stdio: 'ignore' });
rmSync('training', { recursive: true });
