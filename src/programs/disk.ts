/**
 * The file system of a simulated machine. It outlives the processes. A power cut takes what no `fsync` has made durable: of a file its
 * new content, and of names (made, moved, removed) all since some moment after the last `fsync`, as on ext4 with its journal.
 *
 * Programs also find the real files of their own package, such as templates. A file that they write there exists only on this disk, and hides the
 * real one.
 */

import { dirname, resolve } from 'node:path';
import type { Unsynced } from '../cluster/faults.ts';
import { makeContents } from './contents.ts';
import { makeEntries, type Directory, type EntriesOptions, type Entry, type File } from './entries.ts';
import { fileError } from './system-error.ts';

/** A name that was put or taken away, and what had it before. */
interface Renaming {
  readonly directory: Directory;
  readonly name: string;
  readonly before: Entry | null | undefined;
}

/** A name was put or taken away, which `entry` had before; or something about an entry has changed. */
export type Change =
  | { readonly kind: 'name'; readonly directory: Directory; readonly name: string; readonly entry: Entry | null }
  | { readonly kind: 'content'; readonly entry: Entry };

export interface Disk {
  /** The entry at an absolute path. Follows links; the last one only if `follows`. */
  find(path: string, syscall: string, follows?: boolean): Entry;
  /** Follows links; the last one only if `follows`. */
  exists(path: string, follows?: boolean): boolean;
  create(path: string, mode: number): File;
  /** `shows`: a real folder whose files can be read there after `show` was called for it; none by default. */
  mkdir(path: string, mode?: number, shows?: string): Directory;
  link(from: string, to: string): void;
  symlink(target: string, path: string): void;
  rename(from: string, to: string): void;
  remove(path: string, syscall: string): void;
  /** From now on the files of a real folder can be read. */
  show(folder: string): void;
  /** Forgets what was written in a real folder. */
  restore(folder: string): void;
  /** Names in a directory, in their order. */
  list(directory: Directory): readonly (readonly [name: string, entry: Entry])[];
  write(file: File, chunk: Uint8Array, at: number): void;
  truncate(file: File, size: number): void;
  /** Calls `hear` for each change, until the returned function is called. */
  watch(hear: (change: Change) => void): () => void;
  /** Its mode, its owner or its times were set. */
  touched(entry: Entry): void;
  /** Makes an entry durable, and all names with it. */
  sync(entry: Entry): void;
  syncAll(): void;
  /** How long an operation with the kernel's name takes that is waited for asynchronously. */
  takesUs(operation: string): number;
  unsynced(): Unsynced;
  /**
   * `share`, in [0, 1), says how many of the names since the last sync the journal had already; and, if `isTorn`, how much there is of what
   * was written at the ends of files.
   */
  losePower(share: number, isTorn: boolean): void;
}

const empty = Buffer.alloc(0);
const blocksOf = (bytes: number): number => Math.ceil(bytes / 4096);

/** Whether an entry is the other one, or has it somewhere below. */
const holds = (entry: Entry | null, other: Entry): boolean =>
  entry === other || (entry?.kind === 'directory' && [...entry.entries.values()].some((one) => holds(one, other)));

/** What the kernel has against putting an entry into another one, in the place of what has the name there. */
function whyNotMoved(entry: Entry, above: Entry, before: Entry | undefined): string | null {
  if (above.kind !== 'directory') return 'ENOTDIR';
  if (holds(entry, above)) return 'EINVAL';
  if (before?.kind !== 'directory') return before !== undefined && entry.kind === 'directory' ? 'ENOTDIR' : null;
  if (entry.kind !== 'directory') return 'EISDIR';
  return null;
}

/** Why there is nothing at a path. */
function whyNothing(lookUp: (path: string, follows: boolean) => Entry | undefined, path: string): string {
  const above = dirname(path);
  const entry = lookUp(above, true);
  if (entry === undefined) return whyNothing(lookUp, above);
  return entry.kind === 'directory' ? 'ENOENT' : 'ENOTDIR';
}

export interface DiskOptions extends EntriesOptions {
  /** How long an operation takes, as the seed says. */
  readonly takesUs: (operation: string) => number;
  /** Before a file is written to; throws if that can't be done. */
  readonly onWrite: (needsRoom: boolean) => void;
  /** The same for a sync. */
  readonly onSync: () => void;
}

function makeWatchers() {
  const all = new Set<(change: Change) => void>();
  const tell = (change: Change): void => all.forEach((hear) => hear(change));
  const watch: Disk['watch'] = (hear) => {
    all.add(hear);
    return () => void all.delete(hear);
  };
  return { watch, tell, touched: (entry: Entry): void => tell({ kind: 'content', entry }) };
}

/** Gives a name to an entry, or takes it away. */
function setEntry({ directory, name }: Omit<Renaming, 'before'>, entry: Entry | null | undefined): void {
  const before = directory.entries.get(name);
  if (before) before.links--;
  if (entry) entry.links++;
  if (entry === undefined) directory.entries.delete(name);
  else directory.entries.set(name, entry);
}

export function makeDisk({ nowMs, shown, takesUs, onWrite, onSync }: DiskOptions): Disk {
  const { newDirectory, newFile, newLink, lookUp, parentOf, list, show } = makeEntries({ nowMs, shown });
  const contents = makeContents(nowMs);
  /** Since the last sync. */
  let journal: Renaming[] = [];

  const { tell, ...watching } = makeWatchers();

  const whyNone = (path: string): string => whyNothing(lookUp, path);
  const find = (path: string, syscall: string, follows = true): Entry => {
    const entry = lookUp(path, follows);
    if (entry === undefined) throw fileError(whyNone(path), syscall, path);
    return entry;
  };
  const put = (path: string, syscall: string, entry: Entry | null | undefined): void => {
    if (lookUp(dirname(path), true) === undefined) throw fileError(whyNone(path), syscall, path);
    const place = parentOf(path, syscall);
    const before = place.directory.entries.get(place.name);
    journal.push({ ...place, before });
    tell({ kind: 'name', ...place, entry: before ?? null });
    setEntry(place, place.directory.shows === null ? (entry ?? undefined) : entry);
    place.directory.changedMs = place.directory.statusMs = nowMs();
  };

  const create = (path: string, mode: number): File => {
    const link = lookUp(path, false);
    // It leads nowhere so far.
    if (link?.kind === 'link') return create(resolve(dirname(path), link.target), mode);
    const file = newFile(empty, mode);
    put(path, 'open', file);
    return file;
  };

  return {
    ...{ find, show, ...watching },
    restore: (folder) => put(folder, 'rmdir', undefined),
    exists: (path, follows = true) => lookUp(path, follows) !== undefined,
    create,
    mkdir(path, mode, shows) {
      if (lookUp(path, false) !== undefined) throw fileError('EEXIST', 'mkdir', path);
      const directory = newDirectory(shows ?? null, mode);
      put(path, 'mkdir', directory);
      return directory;
    },
    link(from, to) {
      if (lookUp(to, false) !== undefined) throw fileError('EEXIST', 'link', from, to);
      put(to, 'link', find(from, 'link', false));
    },
    symlink(target, path) {
      if (lookUp(path, false) !== undefined) throw fileError('EEXIST', 'symlink', target, path);
      put(path, 'symlink', newLink(target));
    },
    rename(from, to) {
      const fail = (code: string): never => {
        throw fileError(code, 'rename', from, to);
      };
      const entry = lookUp(from, false) ?? fail(whyNone(from));
      const above = lookUp(dirname(to), true) ?? fail(whyNone(to));
      const before = lookUp(to, false);
      if (before === entry) return;
      const code = whyNotMoved(entry, above, before);
      if (code === null && before?.kind === 'directory' && list(before).length > 0) fail('ENOTEMPTY');
      if (code !== null) fail(code);
      put(to, 'rename', entry);
      put(from, 'rename', null);
    },
    remove(path, syscall) {
      find(path, syscall, false);
      put(path, syscall, null);
    },
    list,
    write(file, chunk, at) {
      onWrite(blocksOf(Math.max(file.size, at + chunk.length)) > blocksOf(file.size));
      contents.write(file, chunk, at);
      watching.touched(file);
    },
    truncate(file, size) {
      contents.truncate(file, size);
      watching.touched(file);
    },
    sync(entry) {
      // The kernel knows that there is nothing to write, and asks no disk.
      if (journal.length === 0 && !(entry.kind === 'file' && contents.isDirty(entry))) return;
      try {
        onSync();
      } catch (thrown) {
        if (entry.kind === 'file') contents.fail(entry);
        throw thrown;
      }
      if (entry.kind === 'file') contents.sync(entry);
      journal = [];
    },
    syncAll() {
      contents.syncAll();
      journal = [];
    },
    takesUs,
    unsynced: () => ({ bytes: contents.unsyncedBytes(), names: journal.length }),
    losePower(share, isTorn) {
      const kept = Math.floor(share * (journal.length + 1));
      for (const renaming of journal.slice(kept).toReversed()) setEntry(renaming, renaming.before);
      journal = [];
      contents.losePower(share, isTorn);
    },
  };
}
