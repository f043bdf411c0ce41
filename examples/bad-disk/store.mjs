// Replicated registers that survive one bad disk. Each read and write goes to a majority (Attiya, Bar-Noy and Dolev).
// The environment variable BUG plants a bug.
import { createHash, randomUUID } from 'node:crypto';
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const peers = process.argv.slice(2);
const { BUG } = process.env;
const checksum = (text) => (BUG === 'no-checksum' ? '' : createHash('md5').update(text).digest('hex'));

/** Null if the file is damaged or missing. */
function load() {
  try {
    const [sum, text] = readFileSync('registers', 'utf8').split('\n');
    if (sum !== checksum(text)) throw new Error('wrong checksum');
    return JSON.parse(text);
  } catch (error) {
    if (peers.length === 0 && error.code !== 'ENOENT') throw error;
    return null;
  }
}

/** Writes a new file each time, so that no page of a failed sync is trusted later. */
function save() {
  const text = JSON.stringify(registers);
  try {
    writeFileSync('registers.new', `${checksum(text)}\n${text}`, {
      flag: BUG === 'leftover' ? 'wx' : 'w',
      flush: true,
    });
    renameSync('registers.new', 'registers');
    const folder = openSync('.');
    fsyncSync(folder);
    closeSync(folder);
  } catch (error) {
    console.error(error.message);
    if (BUG !== 'ignores-errors') process.exit(1);
  }
}

const loaded = load();
/** By key: a version, the id of its write, and the value. */
const registers = loaded ?? {};
const unwritten = [0, '', null];
let isComplete = false;

/** Returns whether anything was new. */
function merge(others) {
  const newer = Object.entries(others).filter(([key, [version, id]]) => {
    const [ownVersion, ownId] = registers[key] ?? unwritten;
    return version > ownVersion || (version === ownVersion && id > ownId);
  });
  Object.assign(registers, Object.fromEntries(newer));
  return newer.length > 0;
}

const call = (host, body) =>
  new Promise((resolve, reject) => {
    const options = { host, port: 8080, method: 'POST', signal: AbortSignal.timeout(1000) };
    request(options, (response) => resolve(json(response)))
      .on('error', reject)
      .end(JSON.stringify(body));
  });

/** Resolves to a register that is at least as new as those of a majority, which then has this node's. */
async function exchange(key) {
  const body = { f: 'exchange', key, register: registers[key] ?? unwritten };
  const calls = peers.map((peer) => call(peer, body));
  if (BUG === 'waits-for-all') await Promise.all(calls);
  return peers.length === 0 ? body.register : Promise.any(calls);
}

async function handle({ f, key, value, register }) {
  if (f === 'dump') return registers;
  if (!isComplete) throw new Error('recovering');
  if (f === 'ping') return null;
  if (merge({ [key]: register ?? (await exchange(key)) })) save();
  if (f === 'write') {
    registers[key] = [(registers[key] ?? unwritten)[0] + 1, randomUUID().slice(0, 8), value];
    save();
  }
  const current = registers[key] ?? unwritten;
  if (f === 'exchange') return current;
  await exchange(key);
  return current[2];
}

createServer((incoming, response) =>
  json(incoming)
    .then(handle)
    .then(
      (result) => response.end(JSON.stringify(result)),
      () => response.destroy(),
    ),
).listen(8080);

// A node that has lost its copy may have formed a majority with either peer, so it needs both.
for (const peer of loaded === null ? peers : []) {
  let dump;
  while (!(dump = await call(peer, { f: 'dump' }).catch(() => null))) await sleep(200);
  merge(dump);
}
save();
isComplete = true;
