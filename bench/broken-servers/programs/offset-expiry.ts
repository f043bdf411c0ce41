/**
 * Each queue is a list of messages. Its consumer has a position in memory, and commits an offset with each message.
 * A periodic cleanup removes queues that are consumed and quiet.
 * The bug: the cleanup removes the offset of any quiet queue, and leaves the messages. A restart delivers them again.
 */

import { openLog } from './files.ts';
import { configuration, serve } from './http.ts';

interface Commit {
  readonly offset: number;
  readonly time: number;
}

type Entry = { readonly key: string } & (
  | { readonly type: 'enqueued'; readonly value: number }
  | ({ readonly type: 'committed' } & Commit)
  | { readonly type: 'expired' | 'removed' }
);

const { hasBug, directory } = configuration();
const retentionMs = 10_000;
const cleanUpEveryMs = 1000;
const log = openLog<Entry>(`${directory}/log`);
const queues = new Map<string, number[]>();
const commits = new Map<string, Commit>();
const positions = new Map<string, number>();

function apply(entry: Entry): void {
  const { key } = entry;
  if (entry.type === 'enqueued') queues.set(key, [...(queues.get(key) ?? []), entry.value]);
  else if (entry.type === 'committed') commits.set(key, entry);
  else if (entry.type === 'expired') commits.delete(key);
  else for (const map of [queues, commits, positions]) map.delete(key);
}

function store(entry: Entry): void {
  log.append(entry);
  apply(entry);
}

function dequeue({ key }: { key: string }): number | undefined {
  const position = positions.get(key) ?? 0;
  const value = queues.get(key)?.[position];
  if (value === undefined) return undefined;
  store({ type: 'committed', key, offset: position + 1, time: Date.now() });
  positions.set(key, position + 1);
  return value;
}

function cleanUp(): void {
  for (const [key, { offset, time }] of commits) {
    if (Date.now() - time < retentionMs) continue;
    if (hasBug) store({ type: 'expired', key });
    else if (offset === queues.get(key)?.length) store({ type: 'removed', key });
  }
}

for (const entry of log.recovered) apply(entry);
for (const [key, { offset }] of commits) positions.set(key, offset);
serve({
  enqueue: ({ key, value }: { key: string; value: number }) => store({ type: 'enqueued', key, value }),
  dequeue,
});
setInterval(cleanUp, cleanUpEveryMs);
