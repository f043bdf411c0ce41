/**
 * A log-structured store. It rewrites a full segment without its obsolete records, if those are the majority.
 * The bug: that drops tombstones too, although an older segment may still have the key. A restart brings the key back.
 */

import { readdirSync } from 'node:fs';
import { encode, openLog, readLog, replaceDurably } from './files.ts';
import { configuration, serve } from './http.ts';

/** A tombstone has the value null. */
interface Entry {
  readonly key: string;
  readonly value: number | null;
}

const { hasBug, directory } = configuration();
const entriesPerSegment = 20;
const pathOf = (segment: number) => `${directory}/${segment}`;
const latest = new Map<string, Entry>();

const segments = readdirSync(directory).filter((name) => /^\d+$/.test(name));
let activeSegment = Math.max(0, ...segments.map(Number));
let log = openLog<Entry>(pathOf(activeSegment));
let activeEntries: Entry[] = [];

for (let segment = 0; segment <= activeSegment; segment++) {
  activeEntries = readLog<Entry>(pathOf(segment)).records;
  for (const entry of activeEntries) latest.set(entry.key, entry);
}

function compactActiveSegment(): void {
  const current = activeEntries.filter((entry) => latest.get(entry.key) === entry);
  const kept = hasBug ? current.filter(({ value }) => value !== null) : current;
  if (kept.length < activeEntries.length / 2) replaceDurably(pathOf(activeSegment), kept.map(encode).join(''));
}

function store(entry: Entry): void {
  log.append(entry);
  latest.set(entry.key, entry);
  activeEntries.push(entry);
  if (activeEntries.length < entriesPerSegment) return;

  log.close();
  compactActiveSegment();
  activeSegment++;
  activeEntries = [];
  log = openLog(pathOf(activeSegment));
}

serve({
  get: ({ key }: { key: string }) => latest.get(key)?.value,
  put: store,
  remove: ({ key }: { key: string }) => store({ key, value: null }),
});
