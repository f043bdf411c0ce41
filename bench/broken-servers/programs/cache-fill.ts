/**
 * Keeps each register in a file, with a cache for reads. A write removes its key from the cache.
 * The bug: a read that began before the write then fills the cache with the old value.
 */

import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { readJson, replaceDurably, sync } from './files.ts';
import { configuration, serve } from './http.ts';

const { hasBug, directory } = configuration();
const cacheSize = 100;
const cache = new Map<string, number>();
const pathOf = (key: string) => `${directory}/${key}`;
/** Grows with each write. */
let generation = 0;

function remember(key: string, value: number): void {
  cache.set(key, value);
  const [oldest = key] = cache.keys();
  if (cache.size > cacheSize) cache.delete(oldest);
}

async function read({ key }: { key: string }): Promise<number | undefined> {
  if (cache.has(key) || !existsSync(pathOf(key))) return cache.get(key);
  const generationBefore = generation;
  const value = JSON.parse(await readFile(pathOf(key), 'utf8')) as number;
  if (hasBug || generation === generationBefore) remember(key, value);
  return value;
}

function write({ key, value }: { key: string; value: number }): void {
  replaceDurably(pathOf(key), JSON.stringify(value));
  cache.delete(key);
  generation++;
}

function cas({ key, from, to }: { key: string; from: number | null; to: number }): boolean {
  if (readJson<number | null>(pathOf(key), null) !== from) return false;
  write({ key, value: to });
  return true;
}

// A killed process may have left a rename that it never synced.
sync(directory);
serve({ read, write, cas });
