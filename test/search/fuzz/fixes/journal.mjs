/** One register on a majority of the nodes. The bug: a node confirms a value 150 ms before it is on its disk. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const [edit, ...peers] = process.argv.slice(2);
const has = (word) => edit.split('+').includes(word);
let value = existsSync('value') ? JSON.parse(readFileSync('value', 'utf8')) : null;
if (has('slow-start')) await sleep(300);

function store(next, isDurable) {
  value = next;
  const save = () => writeFileSync('value', JSON.stringify(next));
  if (isDurable) save();
  else setTimeout(save, 150);
  return null;
}

const askPeers = async (path) =>
  peers.length === 0
    ? null
    : Promise.any(peers.map(async (host) => (await fetch(`http://${host}:8080${path}`)).json()));

const routes = {
  own: () => value,
  copy: (next) => store(next, has('fixed')),
  read: async () => (has('local-reads') ? value : ((await askPeers('/own')) ?? value)),
  async write(next) {
    if (has('throws')) throw new Error('a broken edit');
    if (has('slow')) await sleep(400);
    await askPeers(`/copy/${next}`);
    store(next, has('fixed') || has('half'));
    return null;
  },
};

createServer(async ({ url }, response) => {
  const [, name, argument] = url.split('/');
  try {
    response.end(JSON.stringify(await routes[name](Number(argument))));
  } catch {
    response.writeHead(500).end();
  }
}).listen(8080);
