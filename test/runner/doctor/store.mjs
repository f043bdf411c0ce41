// A store with the API that the template of `init --cluster` expects. Standbys refuse, and take over in their order.
// It survives one kill at a time, and no partitions.

import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const flags = Object.fromEntries(process.argv.slice(2).map((word) => word.slice(2).split('=')));
const peers = flags.peers.split(',');
const index = peers.indexOf(flags.listen);
const file = `${flags.data}/${index}.json`;
const isNew = !existsSync(file);

function exit(message) {
  console.error(message);
  process.exit(1);
}
if ('no-root' in flags) exit('error: cannot be run as root');
if ('bootstrap' in flags && !isNew) exit('error: already bootstrapped');

let data = isNew ? {} : JSON.parse(readFileSync(file, 'utf8'));
let isLeader = isNew && index === 0;
// With --learns, a new standby can take over only after it has followed a leader for that many seconds.
let isLearner = isNew && !isLeader && 'learns' in flags;
const startedAt = Date.now();

function save(next) {
  data = next;
  mkdirSync(flags.data, { recursive: true });
  writeFileSync(`${file}.new`, JSON.stringify(data), { flush: true });
  renameSync(`${file}.new`, file);
  const folder = openSync(flags.data, 'r');
  fsyncSync(folder);
  closeSync(folder);
  return true;
}
save(data);

function respond(path, { key, value, from, to }) {
  if (path === '/status') return [200, { isLeader, isLearner, data }];
  if (path === '/local') return [200, data[key] ?? null];
  if (path === '/admin') return [403, 'forbidden'];
  if (!isLeader) return [421, 'standby'];
  if (path === '/read') return [200, data[key] ?? null];
  if (path === '/write') return [200, save({ ...data, [key]: value })];
  return [200, data[key] === from && save({ ...data, [key]: to })];
}

createServer((request, response) => {
  json(request).then(
    (body) => {
      const [status, result] = respond(request.url, body);
      response.writeHead(status).end(JSON.stringify(result));
    },
    () => response.destroy(),
  );
}).listen(8080);

const statusOf = (peer) =>
  fetch(`http://${peer}/status`, { method: 'POST', body: '{}' })
    .then((response) => response.json())
    .catch(() => ({}));

// A new standby waits for the first leader, however late that starts.
let seenAt = isNew ? Infinity : Date.now();
while (!isLeader) {
  const leader = (await Promise.all(peers.map(statusOf))).find((status) => status.isLeader);
  if (leader !== undefined) {
    save(leader.data);
    seenAt = Date.now();
    isLearner &&= seenAt - startedAt < 1000 * Number(flags.learns);
  } else if (isLearner) console.log('a learner cannot vote');
  isLeader = !isLearner && Date.now() - seenAt > 1000 * (Number(flags.lease ?? 0) + 2 * index);
  await sleep(seenAt === Infinity ? 10 : 500);
}
