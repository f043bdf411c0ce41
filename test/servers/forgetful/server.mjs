/** Gives out ids: `server.mjs FIRST`. After a restart it logs two panics, and starts again from the first id. */

import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';

let next = Number(process.argv[2]);
if (existsSync('started')) {
  console.log(`${new Date().toISOString()} panic: the counter ${next} is lost`);
  setTimeout(() => console.log('panic: starting over'), 5);
}
writeFileSync('started', '');
createServer((socket) => socket.on('data', () => socket.write(String(next++))).on('error', () => undefined)).listen(
  7000,
);
