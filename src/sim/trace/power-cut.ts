/** Describes what a power cut takes from a simulated disk, by comparing its files before and after. It never affects a run. */

import { join, relative } from 'node:path';
import { pageBytes } from '../os/fs/contents.ts';
import type { Disk } from '../os/fs/disk.ts';
import type { Entry, File } from '../os/fs/entries.ts';

/** A database may lose parts of hundreds of files. */
const linesMax = 4;

/** The files that programs have written, by path. It looks up no name, since a lookup may load a real file. */
function filesIn(entry: Entry | null, path: string): readonly (readonly [string, File])[] {
  if (entry?.kind === 'file') return entry.realChangedMs === undefined ? [[path, entry]] : [];
  if (entry?.kind !== 'directory') return [];
  return [...entry.entries].flatMap(([name, child]) => filesIn(child, join(path, name)));
}

const contentOf = ({ data, size }: File): Buffer => data.subarray(0, size);

function describeLoss(name: string, before: Buffer, after: Buffer): string | null {
  if (after.length > before.length) return `loses the unsynced truncation of ${name}`;
  const kept = before.subarray(0, after.length);
  const pageOf = (content: Buffer, page: number): Buffer => content.subarray(page * pageBytes, (page + 1) * pageBytes);
  const pages = Array.from({ length: Math.ceil(after.length / pageBytes) }, (_, page) => page);
  const old = pages.filter((page) => !pageOf(kept, page).equals(pageOf(after, page)));
  const [lost, total] = [before.length - after.length, before.length];
  const parts = [
    ...(old.length === 0 ? [] : [`unsynced writes to ${old.length === 1 ? 'page' : 'pages'} ${listOf(old)}`]),
    ...(lost === 0 ? [] : [lost === total ? `all ${total} unsynced bytes` : `the last ${lost} unsynced bytes`]),
  ];
  return parts.length === 0 ? null : `loses ${parts.join(' and ')} of ${name}`;
}

const listOf = (pages: readonly number[]): string =>
  [...pages.slice(0, 5), ...(pages.length > 5 ? ['…'] : [])].join(', ');

/**
 * Runs `cut`, and returns a line for each file that it has changed, such as `loses all 57 unsynced bytes of log`. Names
 * are relative to `directory` if they are inside it.
 */
export function lossesOf(disk: Disk, directory: string, cut: () => void): readonly string[] {
  const files = () => filesIn(disk.find('/', 'stat'), '/');
  // The cut gives each file that it changes a new buffer, so these need no copy.
  const before = files().map(([path, file]) => ({ path, file, data: file.data, content: contentOf(file) }));
  cut();
  const after = new Map(files());
  const lines = before.flatMap(({ path, file, data, content }) => {
    const name = path.startsWith(`${directory}/`) ? relative(directory, path) : path;
    if (after.get(path) !== file) return `loses the unsynced creation or rename of ${name}`;
    return (file.data === data ? null : describeLoss(name, content, contentOf(file))) ?? [];
  });
  if (lines.length <= linesMax) return lines;
  return [...lines.slice(0, linesMax - 1), `loses unsynced changes of ${lines.length - linesMax + 1} more files`];
}
