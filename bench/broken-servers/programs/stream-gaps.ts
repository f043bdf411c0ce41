/**
 * The first node appends to lists, and streams its log to the others, which serve reads. A replica responds with its
 * position, and the stream goes on from there.
 * The bug: a replica does not check where a batch begins. If a batch is lost and the next arrives, the gap stays.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { openLog } from './files.ts';
import { call, configuration, Refusal, serve } from './http.ts';

interface Entry {
  readonly sequence: number;
  readonly key: string;
  readonly value: number;
}

const { hasBug, directory, index, hosts } = configuration();
const isPrimary = index === 0;
const sendEveryMs = 100;
const log = openLog<readonly Entry[]>(`${directory}/log`);
const entries = log.recovered.flat();
const position = () => entries.at(-1)?.sequence ?? 0;

function store(batch: readonly Entry[]): void {
  log.append(batch);
  entries.push(...batch);
}

function receive(batch: readonly Entry[]): number {
  const fresh = batch.filter(({ sequence }) => sequence > position());
  const [first] = fresh;
  if (first !== undefined && (hasBug || first.sequence === position() + 1)) store(fresh);
  return position();
}

async function streamTo(replica: string): Promise<void> {
  // The first batch is empty, and its response has the replica's position.
  let sent = position();
  for (;;) {
    const batch = entries.slice(sent);
    const end = position();
    sent = await call<number>(replica, 'receive', batch).catch(() => end);
    await sleep(sendEveryMs);
  }
}

serve({
  append({ key, value }: { key: string; value: number }) {
    if (!isPrimary) throw new Refusal('read-only replica');
    store([{ sequence: position() + 1, key, value }]);
  },
  read: ({ key }: { key: string }) => entries.filter((entry) => entry.key === key).map(({ value }) => value),
  receive,
  status: () => ({ role: isPrimary ? 'primary' : 'replica', applied: position() }),
});
if (isPrimary) for (const replica of hosts.slice(1)) void streamTo(replica);
