/** Makes the store look like another one. `positions` is `none` or `wide`, and `later` says what watches do after the first changes. */

import { once } from 'node:events';
import type { FeedChange, FeedClient } from '../../../src/definitions/feed.ts';
import { Refused, type ServerNode } from '../../../src/definitions/server.ts';

const wideOrigin = 2n ** 63n;
const healthyUpTo = 5;

export function withVariant(
  client: FeedClient<number>,
  { positions, later }: ServerNode['settings'],
): FeedClient<number | string> {
  const convert = (changes: readonly FeedChange<number>[]) =>
    changes.map(([at, ...write]): FeedChange<number | string> => [
      positions === 'wide' ? String(wideOrigin + BigInt(at)) : at,
      ...write,
    ]);
  return {
    read: (key) => client.read(key),
    async change(update) {
      const changes = await client.change(update);
      return positions === 'none' ? null : convert(changes ?? []);
    },
    async *watch({ after, ...options }) {
      const start = typeof after === 'string' ? Number(BigInt(after) - wideOrigin) : after;
      for await (const message of client.watch({ ...options, after: start })) {
        const last = 'changes' in message ? (message.changes.at(-1)?.[0] ?? 0) : 0;
        const behaviour = last > healthyUpTo ? later : null;
        if (behaviour === 'fails') throw new Error('status 500');
        if (behaviour === 'refuses') throw new Refused('not the leader');
        if (behaviour === 'closes') return;
        if (behaviour === 'hangs') await once(options.signal, 'abort');
        if (behaviour === 'compacts') yield { compacted: last };
        yield 'changes' in message ? { changes: convert(message.changes) } : message;
        if (behaviour === 'ends-after-each') return;
      }
    },
  };
}
