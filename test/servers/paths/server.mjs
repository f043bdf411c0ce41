/**
 * Registers and unique ids, without replication. The arguments are the version and a trait.
 * Each restart takes a while, and each start leaves the server locked.
 */

import { existsSync, fsyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

const [version, trait] = process.argv.slice(2);
const hasRun = existsSync('log');
const log = openSync('log', 'a');
fsyncSync(openSync('.', 'r'));
const lines = readFileSync('log', 'utf8').split('\n').slice(0, -1);
const stored = new Map(lines.map((line) => JSON.parse(line)));
let isLocked = true;

function respond(action, key, value) {
  if (action === 'unlock') isLocked = false;
  if (action === 'status') return { version };
  if (isLocked) throw new Error('locked');
  if (action === 'exit') return void setTimeout(() => process.exit(Number(key)), 10);
  if (action === 'registered') return existsSync('registration');
  if (action === 'generate') return randomUUID();
  if (action === 'write') {
    writeSync(log, `${JSON.stringify([key, Number(value)])}\n`);
    fsyncSync(log);
    stored.set(key, Number(value));
  }
  return stored.get(key);
}

const server = createServer((request, response) => {
  try {
    response.end(JSON.stringify(respond(...request.url.split('/').slice(1)) ?? null));
  } catch (error) {
    response.writeHead(503).end(error.message);
  }
});
const restartMs = { slow: 90_000, hangs: 1e9 }[trait] ?? 300;
setTimeout(() => server.listen(8080), hasRun || process.env.JOINED === 'true' ? restartMs : 0);
