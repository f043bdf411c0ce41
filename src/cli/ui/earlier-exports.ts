/** Merges earlier exports into a new one, so that one site shows several nights and machines. */

import { lstat, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Entry } from '../../../reports/ui/entry.ts';
import { fieldsOf, type Json } from '../../core/json.ts';
import { dataIn } from '../../store/page-data.ts';
import { entryFrom } from './entry.ts';
import { exportedList } from './places.ts';

/** How many nights are kept. */
const nightsMax = 14;

/** Writes a file of the new export, by its path from the front page. */
export type WriteFile = (name: string, text: string) => Promise<void>;

/**
 * Copies the pages of `folders`, and returns their entries; `known` entries are skipped. Before the last
 * night, valid runs lose their pages.
 */
export async function takeOver(
  folders: readonly string[],
  write: WriteFile,
  known: readonly Entry[],
): Promise<readonly Entry[]> {
  const entries = new Map<string, { readonly entry: Entry; readonly from: string }>();
  const taken = new Set(known.map(({ id }) => id));
  for (const from of folders) {
    for (const entry of await listOf(from)) if (!taken.has(entry.id)) entries.set(entry.id, { entry, from });
  }
  const all = [...known, ...[...entries.values()].map(({ entry }) => entry)];
  const nights = [...new Set(all.map(({ night }) => night))].sort().slice(-nightsMax);
  const copied = new Set<string>();
  for (const from of folders) {
    for (const kind of ['run', 'campaign'] as const) {
      // File names come from the directory listing, never from an id, which only selects among them.
      for (const name of await readdir(join(from, kind)).catch(() => [])) {
        const found = entries.get(name.replace(/\.html$/, ''));
        if (found?.from !== from || found.entry.kind !== kind || !found.entry.hasPage) continue;
        const { id, state, night } = found.entry;
        if (!nights.includes(night) || (state === 'valid' && night !== nights.at(-1))) continue;
        await copy(from, `${kind}/${name}`, write);
        copied.add(id);
      }
    }
  }
  return [...entries.values()]
    .filter(({ entry }) => nights.includes(entry.night))
    .map(({ entry }) => {
      const hasPage = copied.has(entry.id);
      return { ...entry, hasPage, hasSteps: hasPage && entry.hasSteps };
    });
}

/** It follows no link. */
async function copy(from: string, name: string, write: WriteFile): Promise<void> {
  const path = join(from, name);
  const found = await lstat(path);
  if (found.isFile()) await write(name, await readFile(path, 'utf8'));
  if (found.isDirectory()) for (const inner of await readdir(path)) await copy(from, `${name}/${inner}`, write);
}

async function listOf(folder: string): Promise<readonly Entry[]> {
  const lines = dataIn(await readFile(join(folder, exportedList), 'utf8'));
  return (Array.isArray(lines) ? (lines as readonly Json[]) : []).flatMap((line) => {
    const { id } = fieldsOf(line);
    return typeof id === 'string' ? entryFrom(fieldsOf(line), id) : [];
  });
}
