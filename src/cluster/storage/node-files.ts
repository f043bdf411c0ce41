/** Reads the files in a node's directory. Its programs control that directory, so no link is followed out of it. */

import { constants, createReadStream, openSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';

export interface NodeEntry {
  /** As the node's programs see it: relative to the node's data, or an absolute path in a container. */
  readonly name: string;
  readonly bytes: number;
  /** Not every user can read it, by its own mode or that of a folder above it. */
  readonly isPrivate: boolean;
  /** Null for a folder. It can be read once, and only until the next entry is asked for. */
  readonly content: (() => AsyncIterable<Buffer>) | null;
}

/** The folders and plain files at and below `root`, which is `.` for all of the node's data. */
export type NodeFiles = (root: string) => AsyncIterable<NodeEntry>;

export interface LocalEntry extends NodeEntry {
  /** Where this process can open it. */
  readonly path: string;
}

/** Whether this belongs to Clew or to the file system, not to the node. */
const isInternal = (name: string): boolean => /^(?:\.clew|lost\+found(?:\/|$))/.test(name);

/** A group counts as private, since a copy has another group. */
export const isPrivateMode = (mode: number, isFolder: boolean): boolean => (~mode & (isFolder ? 0o005 : 0o004)) !== 0;

export const matchesAny = (name: string, patterns: readonly string[]): boolean =>
  patterns.some((pattern) => posix.matchesGlob(name, posix.normalize(pattern)));

/** The entries below `folder`, in the order of their names. Those that vanish meanwhile are left out. */
export async function* entriesOf(folder: string, inside = '', isInPrivate = false): AsyncIterable<LocalEntry> {
  for (const base of (await readdir(join(folder, inside)).catch(() => [])).sort()) {
    const name = posix.join(inside, base);
    if (isInternal(name)) continue;
    const path = join(folder, name);
    const found = await lstat(path).catch(() => null);
    if (found === null) continue;
    const isPrivate = isInPrivate || isPrivateMode(found.mode, found.isDirectory());
    const content = () => createReadStream('', { fd: openSync(path, constants.O_NOFOLLOW), highWaterMark: 1 << 20 });
    if (found.isFile()) yield { name, path, bytes: found.size, isPrivate, content };
    if (!found.isDirectory()) continue;
    yield { name, path, bytes: 0, isPrivate, content: null };
    yield* entriesOf(folder, name, isPrivate);
  }
}

/** The files of a node whose data is in folders of this machine. */
export const localFiles = (...folders: readonly string[]): NodeFiles =>
  async function* (root) {
    for (const folder of folders)
      for await (const entry of entriesOf(folder))
        if (root === '.' || `${entry.name}/`.startsWith(`${root}/`)) yield entry;
  };

/** The files that match any of the patterns, each once. */
export async function* matching(files: NodeFiles, patterns: readonly string[]): AsyncIterable<NodeEntry> {
  const seen = new Set<string>();
  for (const root of new Set(patterns.map(rootOf))) {
    for await (const entry of files(root)) {
      if (entry.content === null || seen.has(entry.name) || !matchesAny(entry.name, patterns)) continue;
      seen.add(entry.name);
      yield entry;
    }
  }
}

/** The part of a pattern before its first wildcard. */
function rootOf(pattern: string): string {
  const parts = posix.normalize(pattern).split('/');
  const first = parts.findIndex((part) => /[*?[{(]/.test(part));
  return posix.normalize(parts.slice(0, first < 0 ? undefined : first).join('/') || (parts[0] === '' ? '/' : '.'));
}
