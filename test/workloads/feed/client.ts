/** The client library of `server.ts`. Its watches reconnect. */

import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FeedChange, FeedClient } from '../../../src/definitions/feed.ts';
import type { ServerNode } from '../../../src/definitions/server.ts';
import type { Request } from './server.ts';

export function client({ host, settings: { bug } }: Pick<ServerNode, 'host' | 'settings'>): FeedClient<number> {
  async function* responses<Response>(request: Request, signal?: AbortSignal): AsyncIterable<Response> {
    const socket = connect({ host, port: 7000, signal }).on('error', () => undefined);
    socket.write(`${JSON.stringify(request)}\n`);
    try {
      for await (const line of createInterface(socket).on('error', () => undefined)) yield JSON.parse(line) as Response;
    } finally {
      socket.destroy();
    }
  }
  async function call<Response>(...request: Request): Promise<Response> {
    for await (const response of responses<Response>(request)) return response;
    throw new Error('the connection was closed');
  }
  return {
    change: (update) => call('change', update),
    read: (key) => call('read', key),
    async *watch({ after, prefix, signal }) {
      if (bug === 'type-error') throw new TypeError('events is not iterable');
      if (bug === 'text-position') yield { upTo: '1-0' as never };
      if (bug === 'rounded-position') yield { upTo: 2 ** 60 };
      if (bug === 'bigint-position') yield { upTo: 1n as never };
      for (let last: number | 'now' = after ?? 0; ; await sleep(100, null, { signal })) {
        const messages: AsyncIterable<{ changes: FeedChange<number>[] }> = responses(['watch', last, prefix], signal);
        try {
          for await (const message of messages) {
            last = message.changes.at(-1)?.[0] ?? last;
            yield message;
          }
        } catch {
          if (bug === 'resumes-from-now') last = 'now';
        }
      }
    },
  };
}
