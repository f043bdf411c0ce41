/**
 * Sells one item. `unlocked` is racy; `wrong` makes more steps first, and is just as racy; `locked` is correct;
 * `crashes` has the lock, but exits if a call is held before it reads.
 */

import { readFile, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const [directory, variant] = process.argv.slice(2);
const file = `${directory}/stock`;
await writeFile(file, '1');

async function sell() {
  if (variant === 'crashes') {
    const began = Date.now();
    await stat(file);
    if (Date.now() - began > 20) process.exit(1);
  }
  if (variant === 'wrong')
    await sleep(40)
      .then(() => stat(file))
      .then(() => stat(file));
  if ((await readFile(file, 'utf8')) !== '1') return false;
  await writeFile(file, '0');
  return true;
}

let queue = Promise.resolve();
createServer(async (request, response) => {
  if (request.method === 'POST') queue = ['locked', 'crashes'].includes(variant) ? queue.then(sell) : sell();
  const isSold = await queue;
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(isSold));
}).listen(8080);
