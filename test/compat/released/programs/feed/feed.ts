/** `clew/system`: a change feed with settings that vary and a bad disk. `--set mistake=deletes` hides deletes from watchers. */

import { defineSystem } from 'clew/system';
import type { BadDisk, FeedChange, FeedClient, FeedMessage, FeedOptions, FeedUpdate, FeedWatch, ServerNode } from 'clew/system';

async function call<Result>({ host }: ServerNode, body: object): Promise<Result> {
  const response = await fetch(`http://${host}:8080`, { method: 'POST', body: JSON.stringify(body) });
  return (await response.json()) as Result;
}

const client = (node: ServerNode): FeedClient<number> => ({
  change: ({ changes }: FeedUpdate) => call(node, { f: 'change', changes }),
  read: (key) => call<number | null>(node, { f: 'read', key }),
  async *watch({ after, prefix, signal }: FeedWatch<number>): AsyncIterable<FeedMessage<number>> {
    for (let position = after ?? 0; !signal.aborted; ) {
      const body = { f: 'poll', after: position, prefix };
      const { changes, upTo } = await call<{ changes: FeedChange<number>[]; upTo: number }>(node, body);
      if (changes.length > 0) yield { changes };
      if (upTo === position) await new Promise((resolve) => setTimeout(resolve, 500));
      position = upTo;
    }
  },
});

const feed: FeedOptions = { coalesces: false, crowdSize: 2 };
const badDisk: BadDisk = { survives: ['errors', 'hangs'], settings: { batch: 50 }, onRequest: true };

export const system = defineSystem({
  name: 'feed',
  workloads: ['feed'],
  sizes: [1],
  port: 8080,
  settingNames: ['mistake'],
  variations: { batch: [50, 5] },
  feed,
  badDisk,
  run: ({ settings: { mistake = 'none', batch } }) => ({
    command: ['node', `${import.meta.dirname}/log.mjs`, String(mistake), String(batch)],
  }),
  client,
});
