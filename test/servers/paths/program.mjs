/** The client of clients.clew.ts as a program. */

import { createInterface } from 'node:readline';

const send = (message) => console.log(JSON.stringify(message));
let first;
let writes = 0;

async function respond({ f, key, value }) {
  if (f === 'open') first = value.nodes[0].host;
  if (f === 'host') return { type: 'ok', value: first };
  if (f !== 'read' && f !== 'write') console.error(`HOOK definition ${f}`);
  if (f === 'write' && ++writes === 3) return { type: 'fail', error: 'busy' };
  if (f === 'write' && writes === 5) return new Promise(() => undefined);
  if (!['read', 'write', 'final'].includes(f)) return { type: 'ok' };
  const response = await fetch(`http://${first}:8080/${f === 'write' ? f : 'read'}/${key}/${value}`);
  return { type: 'ok', value: await response.json() };
}

send({ methods: ['read', 'write', 'final', 'host', 'resumeSession', 'sessionToken'] });
createInterface({ input: process.stdin }).on('line', (line) => {
  const request = JSON.parse(line);
  void respond(request)
    .catch((error) => ({ type: 'info', error: String(error) }))
    .then((result) => send({ id: request.id, ...result }));
});
