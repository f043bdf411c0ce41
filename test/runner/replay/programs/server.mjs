import { statSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import { first } from './lib/first.mjs';

let last = first + (Math.floor(statSync(import.meta.filename).mtimeMs / 1000) % 1000);

createServer(async (_request, response) => {
  const next = last + 1;
  await setTimeout(5);
  last = next;
  response.end(String(next));
}).listen(8080);
