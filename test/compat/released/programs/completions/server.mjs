/** Sets and registers in memory. With the argument `drops`, every fifth update is acknowledged and forgotten. */

import { createServer } from 'node:http';

const stored = new Map();
let updates = 0;
createServer((request, response) => {
  const [, f, key, text] = request.url.split('/');
  if (f === 'read') return void response.end(JSON.stringify(stored.get(key) ?? null));
  const isDropped = ++updates % 5 === 0 && process.argv[2] === 'drops';
  const value = Number(text);
  const isCounted = f === 'increment';
  if (!isDropped && f === 'add') stored.set(key, [...(stored.get(key) ?? []), value]);
  if (!isDropped && f === 'write') stored.set(key, value);
  if (!isDropped && isCounted) stored.set(key, (stored.get(key) ?? 0) + value);
  response.end(JSON.stringify(isCounted ? stored.get(key) : f === 'add' ? 1 : 'OK'));
}).listen(8080);
