/**
 * Keeps each register in a file, which a rename replaces.
 * The bug: the directory is not synced after the rename, so a power cut can bring the old file back.
 */

import { readJson, replaceFile, sync } from './files.ts';
import { configuration, serve } from './http.ts';

const { hasBug, directory } = configuration();

function read({ key }: { key: string }): number | null {
  return readJson<number | null>(`${directory}/${key}`, null);
}

function write({ key, value }: { key: string; value: number }): void {
  replaceFile(`${directory}/${key}`, JSON.stringify(value));
  if (!hasBug) sync(directory);
}

function cas({ key, from, to }: { key: string; from: number | null; to: number }): boolean {
  if (read({ key }) !== from) return false;
  write({ key, value: to });
  return true;
}

// A killed process may have left a rename that it never synced.
sync(directory);
serve({ read, write, cas });
