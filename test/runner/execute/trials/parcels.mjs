/**
 * Parcels, each in a file. A parcel is created, weighed, sent and reported lost, and then its owner may claim money once.
 * The bug lies five calls deep: unless the service is fixed, a claim does not wait for other calls on its parcel.
 */

import { randomUUID } from 'node:crypto';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const [directory, variant] = process.argv.slice(2);
const states = ['create', 'weigh', 'send', 'lose', 'claim'];
const queues = new Map();

async function save(id, state) {
  const draft = `${directory}/${randomUUID()}`;
  await writeFile(draft, state);
  await rename(draft, `${directory}/${id}`);
}

async function advance(id, state) {
  const now = await readFile(`${directory}/${id}`, 'utf8');
  if (now !== states[states.indexOf(state) - 1]) return [409, `its last step was ${now}`];
  await save(id, state);
  return [200, true];
}

async function handle(action, id) {
  if (action === 'nap') return sleep(10, [200, true]);
  if (action === 'create') {
    const made = randomUUID();
    await save(made, action);
    return [200, made];
  }
  if (!states.includes(action)) return [200, true];
  if (action === 'claim' && variant !== 'fixed') return advance(id, action);
  const done = (queues.get(id) ?? Promise.resolve()).then(() => advance(id, action));
  queues.set(id, done);
  return done;
}

createServer(async (request, response) => {
  const [status, body] = await handle(...request.url.split('/').slice(1));
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}).listen(8080);
