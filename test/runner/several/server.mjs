// Two counters in a file. The arguments switch on bugs that have nothing to do with each other.

import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const [path, ...bugs] = process.argv.slice(2);
const load = () => (existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : { likes: 0, views: 0 });

async function add(name) {
  const before = load()[name];
  if (bugs.includes(name)) await sleep(20);
  writeFileSync(path, JSON.stringify({ ...load(), [name]: before + 1 }));
  return null;
}

function replaceHeartbeat() {
  writeFileSync(`${path}.new`, '');
  renameSync(`${path}.new`, `${path}.alive`);
}
if (bugs.includes('renames')) setInterval(replaceHeartbeat, 5);

let pings = 0;

function ping(response) {
  if (bugs.includes('crash')) throw new Error('a bug in ping');
  if (bugs.includes('500') && pings++ === 0) response.writeHead(500).end('no ping today');
  else if (!bugs.includes('hang')) response.end('null');
}

createServer((request, response) => {
  const name = request.url.slice(1);
  if (name === 'ping') ping(response);
  else if (request.method === 'GET') response.end(JSON.stringify(load()[name]));
  else void add(name).then(() => response.end('null'));
}).listen(8080);
