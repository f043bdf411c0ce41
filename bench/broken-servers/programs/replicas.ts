/**
 * The first node adds elements to sets, and the others pull its log and serve reads.
 * The bug: after a request to the primary has timed out, a replica stops pulling until it is restarted.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { openLog } from './files.ts';
import { call, configuration, Refusal, serve } from './http.ts';

interface Entry {
  readonly key: string;
  readonly element: number;
}

const { hasBug, directory, index, hosts } = configuration();
const [primary = ''] = hosts;
const isPrimary = index === 0;
const pullEveryMs = 100;
const pullTimeoutMs = 2000;
const log = openLog<readonly Entry[]>(`${directory}/log`);
const entries = log.recovered.flat();

function store(batch: readonly Entry[]): void {
  log.append(batch);
  entries.push(...batch);
}

async function replicate(): Promise<void> {
  for (;;) {
    try {
      const batch = await call<Entry[]>(primary, 'pull', { from: entries.length }, pullTimeoutMs);
      if (batch.length > 0) store(batch);
    } catch (error) {
      if (hasBug && error instanceof Error && error.name === 'AbortError') return;
    }
    await sleep(pullEveryMs);
  }
}

serve({
  add(entry: Entry) {
    if (!isPrimary) throw new Refusal('read-only replica');
    store([entry]);
  },
  read: ({ key }: { key: string }) => entries.filter((entry) => entry.key === key).map(({ element }) => element),
  pull: ({ from }: { from: number }) => entries.slice(from),
  status: () => ({ role: isPrimary ? 'primary' : 'replica', applied: entries.length }),
});
if (!isPrimary) void replicate();
