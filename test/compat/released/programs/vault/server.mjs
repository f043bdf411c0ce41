/** Registers in a file, which are locked after every start. With the argument `stale`, a read gets the previous value. */

import { existsSync, fsyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { createServer } from 'node:http';

const values = new Map();
const store = (key, value) => values.set(key, [value, values.get(key)?.[0] ?? null]);
if (existsSync('data')) {
  for (const line of readFileSync('data', 'utf8').split('\n')) if (line !== '') store(...JSON.parse(line));
}
const file = openSync('data', 'a');
let isLocked = true;
createServer(async (request, response) => {
  let text = '';
  for await (const part of request) text += part;
  const answer = (status, body = null) => void response.writeHead(status).end(JSON.stringify(body));
  const key = request.url.slice(1);
  if (key === 'unlock') isLocked = false;
  if (isLocked) return answer(423);
  if (key === 'unlock' || key === 'health') return answer(200);
  if (request.method === 'GET') return values.has(key) ? answer(200, values.get(key)[process.argv[2] === 'stale' ? 1 : 0]) : answer(404);
  const { from, value } = JSON.parse(text);
  if (from !== undefined && from !== values.get(key)?.[0]) return answer(409);
  writeSync(file, `${JSON.stringify([key, value])}\n`);
  fsyncSync(file);
  store(key, value);
  answer(200);
}).listen(8080);
