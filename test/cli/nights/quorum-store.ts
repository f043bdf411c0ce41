/** A quorum store for Node.js in a git repository. The file bugs.mjs switches its bugs on. */

import { createRepository } from './project.ts';

const server = `// A leaderless register store (ABD). Clients: lines over TCP. Peers: UDP. Disk: an append-only log.
import assert from 'node:assert';
import { createSocket } from 'node:dgram';
import fs from 'node:fs';
import { createServer } from 'node:net';
import * as bug from './bugs.mjs';

const [index, , ...hosts] = process.argv.slice(2);
const me = Number(index);
const quorum = bug.SMALL_QUORUM ? 2 : (hosts.length >> 1) + 1;
const records = new Map();
const waiting = new Map();
const find = (key) => records.get(key) ?? { key, count: 0, nonce: 0, value: null };
const newer = (a, b) => (a.count - b.count || a.nonce - b.nonce) > 0;

const disk = fs.openSync('log', 'a+');
for (const line of fs.readFileSync('log', 'utf8').split('\\n')) {
  try {
    const record = JSON.parse(line);
    if (record.key) records.set(record.key, record);
  } catch {} // A torn record.
}
fs.fsyncSync(disk);
fs.fsyncSync(fs.openSync('.', 'r'));

function save(record) {
  if (bug.GAP_ASSERT) assert(record.count <= find(record.key).count + 3, 'versions have a gap');
  records.set(record.key, record);
  fs.writeSync(disk, \`\\n\${JSON.stringify(record)}\\n\`);
  if (!bug.NO_SYNC) fs.fsyncSync(disk);
}

const udp = createSocket('udp4').on('error', () => {});
const send = (to, message) => udp.send(JSON.stringify({ ...message, from: me }), 7000, hosts[to]);
udp.bind(7000).on('message', (text) => {
  const { kind, id, from, record } = JSON.parse(text);
  if (kind === 'reply') return waiting.get(id)?.(from, record);
  if (kind === 'store' && newer(record, find(record.key))) save(record);
  send(from, { kind: 'reply', id, record: find(record.key) });
});

const ask = (kind, record) =>
  new Promise((resolve) => {
    const id = Math.random();
    if (kind === 'store' && newer(record, find(record.key))) save(record);
    const replies = new Map([[me, find(record.key)]]);
    if (quorum === 1) return resolve([...replies.values()]);
    waiting.set(id, (from, reply) => {
      if (replies.set(from, reply).size >= quorum) waiting.delete(id), resolve([...replies.values()]);
    });
    for (const to of hosts.keys()) if (to !== me) send(to, { kind, id, record });
  });

async function serve(verb, key, value) {
  const replies = await ask('query', { key });
  const best = replies.reduce((a, b) => (newer(b, a) ? b : a));
  if (verb === 'w') await ask('store', { key, count: best.count + 1, nonce: Math.random(), value: Number(value) });
  else if (replies.some((one) => newer(best, one)) && !bug.NO_WRITE_BACK) await ask('store', best);
  return best.value;
}

createServer((socket) => {
  socket.on('error', () => {});
  socket.on('data', async (line) => socket.write(\`\${await serve(...String(line).trim().split(' '))}\\n\`));
}).listen(7000);
`;

const definition = `import { once } from 'node:events';
import { connect } from 'node:net';
import { defineSystem } from 'clew/system';

export const system = defineSystem({
  name: 'abd',
  sizes: [3],
  port: 7000,
  workloads: ['register'],
  variations: { cache: ['off', 'on'] },
  answersWithinS: 1,
  recoversWithinS: 2,
  run: ({ index, nodes, settings }) => ({
    command: ['node', 'abd.mjs', \`\${index}\`, \`\${settings['cache']}\`, ...nodes.map(({ host }) => host)],
  }),
  async client({ host }) {
    const socket = connect(7000, host).on('error', () => undefined);
    await once(socket, 'connect');
    const call = async (line: string) => {
      socket.write(\`\${line}\\n\`);
      return JSON.parse(String((await once(socket, 'data'))[0])) as number | null;
    };
    return {
      read: (key) => call(\`r \${key}\`),
      write: (key, value) => call(\`w \${key} \${value}\`),
      close: () => void socket.destroy(),
    };
  },
});
`;

const bugs = ['NO_SYNC', 'NO_WRITE_BACK', 'GAP_ASSERT', 'SMALL_QUORUM'] as const;

export function createQuorumStore(folder: string) {
  const repository = createRepository(folder);
  const plant = (...planted: readonly (typeof bugs)[number][]): void =>
    repository.write('bugs.mjs', bugs.map((name) => `export const ${name} = ${planted.includes(name)};\n`).join(''));
  repository.write('abd.mjs', server);
  repository.write('system.ts', definition);
  plant();
  return { ...repository, plant };
}
