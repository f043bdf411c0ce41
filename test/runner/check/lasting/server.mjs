// Registers that refuse writes from one call on, and crash at another.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [refusesAt, crashesAt] = process.argv.slice(2).map(Number);
let calls = 0;

createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  if (++calls === crashesAt) throw new Error('a known crash');
  if (value !== undefined && calls >= refusesAt) response.statusCode = 503;
  else if (value !== undefined) writeFileSync(key, value);
  response.end(existsSync(key) ? readFileSync(key) : 'null');
}).listen(8080);
