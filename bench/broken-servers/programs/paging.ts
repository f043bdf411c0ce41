/**
 * The first node adds elements to sets. The others fetch its rows in pages, ordered by time and id, and serve reads.
 * The bug: a replica asks by time alone, and steps over a time that fills a whole page. It misses the rest of its rows.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { openLog } from './files.ts';
import { call, configuration, Refusal, serve } from './http.ts';

interface Cursor {
  /** In seconds. */
  readonly time: number;
  readonly id: number;
}

interface Row extends Cursor {
  readonly key: string;
  readonly element: number;
}

const { hasBug, directory, index, hosts } = configuration();
const [primary = ''] = hosts;
const isPrimary = index === 0;
const pageSize = 50;
const pullEveryMs = 100;
const log = openLog<readonly Row[]>(`${directory}/log`);
const rows = log.recovered.flat();
const lastRow = (): Cursor => rows.at(-1) ?? { time: 0, id: 0 };

function store(batch: readonly Row[]): void {
  log.append(batch);
  rows.push(...batch);
}

function add({ key, element }: { key: string; element: number }): void {
  if (!isPrimary) throw new Refusal('read-only replica');
  // The times stay in order even if the clock goes back.
  const time = Math.max(Math.floor(Date.now() / 1000), lastRow().time);
  store([{ time, id: lastRow().id + 1, key, element }]);
}

function pageAfter({ time, id }: Cursor): Row[] {
  const start = rows.findLastIndex((row) => row.time < time || (row.time === time && row.id <= id)) + 1;
  return rows.slice(start, start + pageSize);
}

function cursorAfter(page: readonly Row[], { time, id }: Cursor): Cursor {
  if (!hasBug) return { time, id };
  const isStuck = page.length === pageSize && page.every((row) => row.time === time);
  return { time: isStuck ? time + 1 : time, id: 0 };
}

async function replicate(): Promise<void> {
  let cursor = cursorAfter([], lastRow());
  for (;;) {
    const page = await call<Row[]>(primary, 'page', cursor).catch(() => []);
    const fresh = page.filter(({ id }) => id > lastRow().id);
    if (fresh.length > 0) store(fresh);
    cursor = cursorAfter(page, page.at(-1) ?? cursor);
    if (page.length < pageSize) await sleep(pullEveryMs);
  }
}

serve({
  add,
  read: ({ key }: { key: string }) => rows.filter((row) => row.key === key).map(({ element }) => element),
  page: pageAfter,
  status: () => ({ role: isPrimary ? 'primary' : 'replica' }),
});
if (!isPrimary) void replicate();
