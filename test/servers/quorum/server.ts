/** Registers on a majority of the nodes (ABD), with a synced log. It has two versions, and is correct unless `BUG` is set. */

import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { onMessages, port } from '../switches/wire.ts';
import { link, type Entry, type Request } from './link.ts';

export type Bug =
  | 'new-hangs'
  | 'new-no-sync'
  /** The new version ignores the records of the old one. */
  | 'new-skips-old'
  | 'old-skips-new'
  /** The old version exits at a record of the new one. */
  | 'old-rejects-new'
  | 'empty-backup'
  /** A restarted node waits for a peer that serves, unless it gets `--bootstrap`. */
  | 'needs-operator';

const { BUG, VERSION = '1', PEERS = '' } = process.env;
const has = (bug: Bug): boolean => BUG === bug;
const isNew = VERSION === '2';
const peers = PEERS.split(',')
  .filter(Boolean)
  .map((host) => link(host, 1000));
const data = new Map<string, Entry>();

const isRestart = fs.existsSync('log');
const log = fs.openSync('log', 'a');

function recover(): void {
  let length = 0;
  for (const line of fs.readFileSync('log', 'latin1').split('\n').slice(0, -1)) {
    const [checksum, format, text = ''] = line.split(' ');
    if (checksum !== String(crc32(text))) break;
    length += line.length + 1;
    if (format !== VERSION && !isNew && has('old-rejects-new')) throw new Error('unknown format of the log');
    if (format !== VERSION && has(isNew ? 'new-skips-old' : 'old-skips-new')) continue;
    const entry = JSON.parse(text) as Entry;
    data.set(entry.key, entry);
  }
  fs.ftruncateSync(log, length);
  fs.fsyncSync(log);
  fs.fsyncSync(fs.openSync('.', 'r'));
}

function put(entry: Entry): void {
  if (entry.tag <= (data.get(entry.key)?.tag ?? 0)) return;
  const text = JSON.stringify(entry);
  fs.writeFileSync(log, `${crc32(text)} ${VERSION} ${text}\n`);
  if (!(isNew && has('new-no-sync'))) fs.fdatasyncSync(log);
  data.set(entry.key, entry);
}

/** Of up to three nodes, this one and any other are a majority. */
const atMajority = (request: Request) =>
  Promise.all([respond(request), ...(peers.length > 0 ? [Promise.any(peers.map(({ call }) => call(request)))] : [])]);

async function respond({ f, key = '', value, tag = 0 }: Request): Promise<unknown> {
  if (f === 'status') return { version: VERSION };
  if (f === 'get') return data.get(key) ?? { key, value: null, tag: 0 };
  if (f === 'put') {
    put({ key, value, tag });
    return null;
  }
  if (f === 'count') return data.size;
  if (f === 'backup') return has('empty-backup') ? [] : [...data.values()];
  const latest = ((await atMajority({ f: 'get', key })) as Entry[]).reduce((a, b) => (a.tag > b.tag ? a : b));
  const entry = f === 'read' ? latest : { key, value, tag: Math.floor(latest.tag) + 1 + Math.random() };
  await atMajority({ f: 'put', ...entry });
  return entry.value;
}

recover();
if (isNew && has('new-hangs')) await sleep(1e9);
if (isRestart && has('needs-operator') && !process.argv.includes('--bootstrap'))
  while ((await atMajority({ f: 'status' }).catch(() => null)) === null) await sleep(300);

createServer((socket) =>
  onMessages(socket, (message) => {
    const { id, ...request } = message as Request & { id: number };
    const reply = (response: object) => socket.write(`${JSON.stringify({ id, ...response })}\n`);
    respond(request).then(
      (result) => reply({ result }),
      () => reply({ error: 'no quorum' }),
    );
  }),
).listen(port);
