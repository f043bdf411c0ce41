/** Serves the broker on one node, with a line of JSON for each request and response. A restart replays its journal of requests. */

import { fsyncSync, ftruncateSync, openSync, readFileSync, writeSync } from 'node:fs';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { Broker, type Bug, type Request, type Response } from './broker.ts';

const bug = process.env['BUG'] as Bug | 'none';
const broker = new Broker(bug);
const journal = openSync('journal', 'a');

function recover(): void {
  fsyncSync(openSync('.', 'r'));
  let size = 0;
  for (const line of readFileSync('journal', 'utf8').split('\n').slice(0, -1)) {
    try {
      broker.apply(JSON.parse(line) as Request);
    } catch {
      // A power cut has torn the last write.
      break;
    }
    size += line.length + 1;
  }
  ftruncateSync(journal, size);
  serve({ f: 'restart' });
}

// By transactional id.
const unstoredCommits = new Map<string, string>();
const timeoutsMs = new Map<string, number>();
const timers = new Map<string, NodeJS.Timeout>();

function store(id: string, request: Request): void {
  const text = `${unstoredCommits.get(id) ?? ''}${JSON.stringify(request)}\n`;
  if (bug === 'lost-commit' && request.f === 'commit') {
    unstoredCommits.set(id, text);
    return;
  }
  unstoredCommits.delete(id);
  writeSync(journal, text);
  fsyncSync(journal);
}

function serve(request: Request): Response {
  const producer = 'producer' in request ? request.producer : null;
  const id = request.f === 'init' ? request.id : (producer?.id ?? '');
  if (request.f === 'init') timeoutsMs.set(id, request.timeoutMs);
  if (request.f !== 'fetch') store(id, request);
  const response = broker.apply(request);
  if (producer !== null && response.error === undefined) {
    clearTimeout(timers.get(id));
    timers.set(id, setTimeout(serve, timeoutsMs.get(id), { f: 'expire', producer }));
  }
  return response;
}

recover();
createServer({ noDelay: true }, (socket) => {
  socket.on('error', () => undefined);
  createInterface({ input: socket })
    .on('error', () => undefined)
    .on('line', (line) => socket.write(`${JSON.stringify(serve(JSON.parse(line) as Request))}\n`));
}).listen(Number(process.env['PORT']));
