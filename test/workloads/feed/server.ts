/** A store with a change feed, in memory. Requests and responses are lines of JSON. Its argument names a bug. */

import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import type { FeedChange, FeedUpdate } from '../../../src/definitions/feed.ts';

export type Request = ['change', FeedUpdate] | ['read', string] | ['watch', after: number | 'now', prefix: string];

const log: FeedChange<number>[] = [];
const watchers = new Set<(changes: readonly FeedChange<number>[]) => void>();

createServer((socket) => {
  const send = (value: unknown): boolean => socket.write(`${JSON.stringify(value)}\n`);
  createInterface(socket)
    .on('error', () => undefined)
    .on('line', (line) => {
      const request = JSON.parse(line) as Request;
      if (request[0] === 'read') send(log.findLast(([, key]) => key === request[1])?.[2] ?? null);
      else if (request[0] === 'change') {
        const changes = request[1].changes.map((change): FeedChange<number> => [log.length + 1, ...change]);
        log.push(...changes);
        for (const notify of watchers) notify(changes);
        send(changes);
      } else {
        const [, after, prefix] = request;
        const notify = (changes: readonly FeedChange<number>[]) =>
          send({ changes: changes.filter(([, key]) => key.startsWith(prefix)) });
        const stored = log.filter(([, , value]) => value !== null || process.argv[2] !== 'no-tombstones');
        if (after !== 'now') notify(stored.filter(([position]) => position > after));
        watchers.add(notify);
        socket.on('close', () => watchers.delete(notify));
      }
    });
  socket.on('error', () => undefined);
}).listen(7000);
