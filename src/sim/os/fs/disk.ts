/**
 * The file system of a simulated machine. It outlives the processes, and a kill loses nothing. Its failure model follows ext4 with delayed
 * allocation (Pillai et al., OSDI 2014; Rebello et al., ATC 2020):
 *
 * - Changes of names (create, link, rename, remove) and truncations are transactions of a journal. A power cut keeps a prefix of the
 *   uncommitted ones. So a rename is atomic, and a truncation can become durable without the data that was written after it.
 * - A power cut loses unsynced data. One that tears (`tornPerMille`) keeps, in each file, any of the overwritten pages of 4 KiB, and a
 *   prefix of the appended bytes. It can interrupt any sync, also a blocking one.
 * - A sync stores the data of its file and commits the journal; `fdatasync` after overwrites stores only the data. With the `syncScope`
 *   `file`, as on btrfs, it commits only what its own file or directory needs. Either way, a synced file keeps its path.
 * - A sync stores what was written before it began. `msync` and writes with `O_SYNC` or `O_DSYNC` store only their own pages.
 * - Every 5 s, what has been unsynced for 30 s is written back.
 * - After a failed sync the pages count as clean: programs still read them, a second sync succeeds, and a power cut loses them.
 *   The file keeps its new size, so appended bytes become zeros. Each open file of the inode gets the error once.
 * - /run and /dev/shm are in memory, and a power cut empties them.
 * - A full disk has no new blocks. A write stores what fits into the file's last block, and returns a short count.
 *
 * It never tears a page that is overwritten, drops pages from its cache while the machine runs, or loses modes and times. Only the fault
 * `damage` changes durable data (`data-files.ts`).
 *
 * Programs also find the real files of their own package, such as templates. A file that they write there exists only on this disk, and hides the
 * real one.
 */

import { attempt } from '../../../core/errors.ts';
import type { OsOptions } from '../../engine/knobs.ts';
import { fileError, type SystemError } from '../system-error.ts';
import { pageBytes, remapBlocks, resize } from './contents.ts';
import { PageCache, type PowerCut, type SyncScope } from './durability.ts';
import {
  devices,
  isInMemory,
  isShared,
  makeEntries,
  type Directory,
  type EntriesOptions,
  type Entry,
  type File,
} from './entries.ts';
import { InodeNumbers } from './inode-numbers.ts';
import { setName, type NameChange } from './journal.ts';
import { walkAnyLength, type Follows, type Location, type View } from './lookup.ts';
import { superuser } from './permissions.ts';
import { Mounts } from './mounts.ts';

/**
 * An event for file watchers. `name`: a directory entry was added, replaced or removed, and `entry` is its previous
 * target. `content`: an entry's data or metadata changed.
 */
export type Change =
  | { readonly kind: 'name'; readonly directory: Directory; readonly name: string; readonly entry: Entry | null }
  | { readonly kind: 'content'; readonly entry: Entry };

/** Unlike a program's watcher, it is called after each change, and also sees those of faults. */
export interface DiskObserver {
  written(file: File, from: number, to: number): void;
  truncated(file: File): void;
  /** See `PageCache.onStored`. */
  stored(file: File, doneUs: number | undefined): void;
  named(changes: readonly NameChange[], renamedFrom?: string): void;
}

/** An open file, as far as a sync needs it. */
export interface SyncTarget {
  readonly entry: Entry;
  /** The inode's `writeErrors` when it was opened or last synced. */
  reportedErrors: number;
}

/** Its methods take absolute paths, and check little. The calls of programs go through `calls.ts`. */
export interface Disk extends View, Pick<PageCache, 'syncAll' | 'interrupt' | 'settle' | 'unsynced'> {
  losePower(cut: PowerCut): void;
  /** When a power cut first undid a rename or a removal; null if none has. */
  nameRestoredUs(): number | null;
  /** The entry at an absolute path. Follows symlinks; the last one only if `follows`. */
  find(path: string, syscall: string, follows?: boolean): Entry;
  /** Follows symlinks; the last one only if `follows`. */
  exists(path: string, follows?: boolean): boolean;
  create(path: string, mode: number): File;
  /** `shows`: a real folder that this directory overlays. Its files are readable once `show` was called for it. */
  mkdir(path: string, mode?: number, shows?: string): Directory;
  /** Mounts a tmpfs. */
  mountInMemory(path: '/run' | '/dev/shm', mode: number): void;
  link(from: string, to: string): void;
  symlink(target: string, path: string): Entry;
  rename(from: string, to: string): void;
  remove(path: string, syscall: string): void;
  /** Makes the files of a real folder readable. */
  show(folder: string): void;
  /** Makes the folders in a real folder visible, with their owners but without their contents. */
  showFolders(parent: string): void;
  /** Discards the simulated writes to a real folder. */
  restore(folder: string): void;
  /** The entries of a directory, sorted by name. */
  list(directory: Directory): readonly (readonly [name: string, entry: Entry])[];
  /** The result is valid until the file changes. */
  read(file: File, at: number, most: number): Buffer;
  /** Returns how many bytes were written, which on a full disk may be fewer. */
  write(file: File, chunk: Uint8Array, at: number): number;
  /** Changes bytes within the file from outside the machine, so no fault applies. */
  overwrite(file: File, chunk: Uint8Array, at: number): void;
  truncate(file: File, size: number): void;
  /** Calls `listener` for each change, until the returned function is called. */
  watch(listener: (change: Change) => void): () => void;
  observe(observer: DiskObserver): void;
  /** Notifies watchers that an entry's mode, owner or times were set. */
  touched(entry: Entry): void;
  /** A sync that blocks the whole process. */
  sync(target: SyncTarget, scope?: SyncScope): void;
  /** False if a sync need not wait for the disk. */
  needsSync(entry: Entry, scope: SyncScope): boolean;
  /** Starts a sync. After the disk's latency, the returned function ends it, or throws its error. */
  startSync(target: SyncTarget, scope: SyncScope): () => void;
  /** The same for all files. */
  startSyncAll(): () => void;
  /** A sync that fails at once. The caller reports the error. */
  failSync(target: SyncTarget): void;
  /**
   * From now on, power cuts do not interrupt blocking syncs. For stand-in servers that, unlike the real ones, can't
   * recover from that.
   */
  protectSyncs(): void;
  /** Makes this machine a writer of the entry's volume, if that is shared. */
  joinVolume(entry: Entry): void;
  /** Leaves shared volumes to their other writers. What this machine has written there becomes durable. */
  leaveVolumes(): void;
  /** The latency of an asynchronous operation, by the name of its system call. */
  takesUs(operation: string): number;
}

const empty = Buffer.alloc(0);
const blocksOf = (bytes: number): number => Math.ceil(bytes / pageBytes);

export interface DiskOptions extends EntriesOptions {
  /** Disks that share a volume must not give two files one number. */
  readonly firstInode?: number | undefined;
  /** Draws the latency of an operation. */
  readonly takesUs: (operation: string) => number;
  readonly os: Pick<OsOptions, 'syncScope'>;
  /** True time, without clock skew. */
  readonly nowUs: () => number;
  /** Called when a write needs a new block, and a part of it fits without one. */
  readonly isFull: () => boolean;
  /** Called before each write. Throws to make it fail. */
  readonly onWrite: (needsRoom: boolean) => void;
  /** Called for each sync that needs the disk. Throws to make it fail. */
  readonly onSync: () => void;
  /** Blocks the process for a sync. Returns the true time at which that ends, or null if it takes none. */
  readonly blockForSync: () => number | null;
}

function makeWatchers() {
  const all = new Set<(change: Change) => void>();
  const notify = (change: Change): void => all.forEach((listener) => listener(change));
  const watch: Disk['watch'] = (listener) => {
    all.add(listener);
    return () => void all.delete(listener);
  };
  return { watch, notify, touched: (entry: Entry): void => notify({ kind: 'content', entry }) };
}

/** Finds the page cache that records the changes of an entry: null in memory, and maybe not `own` on a shared volume. */
function pageCaches(own: PageCache, mounts: Mounts | undefined) {
  const of = (entry: Entry): PageCache | null => {
    if (isShared(entry)) return mounts?.sharedVolumeOf(entry)?.addWriter(own) ?? null;
    return isInMemory(entry) ? null : own;
  };
  const forChange = (entry: Entry): PageCache | null => {
    if (!isInMemory(entry)) mounts?.written.add(entry.device);
    return of(entry);
  };
  return { own, of, forChange };
}

type PageCaches = ReturnType<typeof pageCaches>;

type Writing = Pick<Disk, 'write' | 'overwrite' | 'truncate'>;

function writing(
  options: DiskOptions,
  caches: PageCaches,
  touched: Disk['touched'],
  observer: () => DiskObserver | undefined,
): Writing {
  const { nowMs, isFull, onWrite } = options;
  const changed = (file: File): void => {
    file.changedMs = file.statusMs = nowMs();
  };
  return {
    write(file, requested, at) {
      const cache = caches.forChange(file);
      const isOnDisk = cache === caches.own;
      const room = blocksOf(file.size) * pageBytes - at;
      const isShort = isOnDisk && room > 0 && requested.length > room && isFull();
      const chunk = isShort ? requested.subarray(0, room) : requested;
      const to = at + chunk.length;
      // As after `ftruncate`, the pages of a large hole are not dirty. ZooKeeper preallocates its logs in this way.
      const from = at - file.size > pageBytes ? at : Math.min(at, file.size);
      if (isOnDisk) onWrite(chunk.length > room);
      cache?.writeBack();
      resize(file, Math.max(file.size, to));
      file.data.set(chunk, at);
      remapBlocks(file, at, to);
      cache?.written(file, from, to);
      observer()?.written(file, at, to);
      changed(file);
      touched(file);
      return chunk.length;
    },
    overwrite(file, chunk, at) {
      resize(file, file.size);
      file.data.set(chunk, at);
      caches.of(file)?.written(file, at, at + chunk.length);
      observer()?.written(file, at, at + chunk.length);
    },
    truncate(file, size) {
      const before = file.size;
      if (size !== before) {
        const cache = caches.forChange(file);
        cache?.writeBack();
        resize(file, size);
        if (size < before) file.replacingSize = 0;
        cache?.resized(file, before);
        observer()?.truncated(file);
        changed(file);
      }
      touched(file);
    },
  };
}

function reportErrors(target: SyncTarget): void {
  if (target.reportedErrors === target.entry.writeErrors) return;
  target.reportedErrors = target.entry.writeErrors;
  throw fileError('EIO', 'fsync');
}

type Syncing = Pick<Disk, 'sync' | 'needsSync' | 'startSync' | 'failSync' | 'protectSyncs'>;

function syncing({ onSync, blockForSync }: DiskOptions, caches: PageCaches): Syncing {
  const durability = caches.own;
  let isProtected = false;
  const needsSync: Disk['needsSync'] = (entry, scope) => {
    durability.writeBack();
    return caches.of(entry) === durability && durability.needsSync(entry, scope);
  };
  const checkDisk = (target: SyncTarget, abort: () => void): void => {
    try {
      onSync();
    } catch (thrown) {
      abort();
      target.reportedErrors = target.entry.writeErrors;
      throw thrown;
    }
  };
  return {
    needsSync,
    sync(target, scope = {}) {
      if (needsSync(target.entry, scope)) {
        checkDisk(target, () => durability.abort(durability.start(target.entry, scope)));
        const doneUs = blockForSync();
        durability.sync(target.entry, scope, isProtected ? null : doneUs);
      }
      reportErrors(target);
    },
    startSync(target, scope) {
      if (!needsSync(target.entry, scope)) return () => reportErrors(target);
      const sync = durability.start(target.entry, scope);
      return () => {
        checkDisk(target, () => durability.abort(sync));
        durability.finish(sync);
        reportErrors(target);
      };
    },
    failSync(target) {
      if (needsSync(target.entry, {})) durability.abort(durability.start(target.entry, {}));
      target.reportedErrors = target.entry.writeErrors;
    },
    protectSyncs: () => void (isProtected = true),
  };
}

export function makeDisk(options: DiskOptions): Disk {
  const { os, nowMs, nowUs, takesUs } = options;
  const numbers = new InodeNumbers(options.firstInode);
  const { newDirectory, newFile, newLink, root, child, list, ...showing } = makeEntries(options, () => numbers.fresh());
  const durability = new PageCache(nowUs, os.syncScope);
  let nameRestoredUs: number | null = null;
  let observer: DiskObserver | undefined;
  const { notify, ...watching } = makeWatchers();

  const inMemory: Directory[] = [];
  const view: View = { root, child, credentials: superuser, mounts: options.image && new Mounts() };
  const caches = pageCaches(durability, view.mounts);
  const locate = (path: string, syscall: string, follows: Follows): Location => {
    try {
      return walkAnyLength(view, root, path, follows);
    } catch (thrown) {
      throw fileError((thrown as SystemError).code, syscall, path);
    }
  };
  const find = (path: string, syscall: string, follows = true): Entry => {
    const { entry } = locate(path, syscall, follows);
    if (entry === undefined) throw fileError('ENOENT', syscall, path);
    return entry;
  };
  const exists = (path: string, follows = true): boolean =>
    attempt(() => walkAnyLength(view, root, path, follows).entry !== undefined, false);
  const change = (path: string, syscall: string, entry: Entry | null | undefined): NameChange => {
    const { directory, name } = locate(path, syscall, 'name');
    const slot = { directory, name };
    const before = slot.directory.entries.get(slot.name);
    notify({ kind: 'name', ...slot, entry: before ?? null });
    const after = directory.shows === null && directory.lower === undefined ? (entry ?? undefined) : entry;
    if (entry) entry.device = slot.directory.device;
    if (entry?.kind === 'file' && entry.links === 0) numbers.recycle(entry);
    setName(slot, after);
    if (before && caches.of(before) === durability) numbers.unlinked(before);
    slot.directory.changedMs = slot.directory.statusMs = nowMs();
    return { ...slot, before, after };
  };
  const record = (changes: readonly NameChange[], renamedFrom?: string): void => {
    const affected = changes.map(({ directory }) => caches.forChange(directory));
    if (!affected.includes(null)) affected[0]?.named(changes);
    observer?.named(changes, renamedFrom);
  };
  const put = <Target extends Entry | null | undefined>(path: string, syscall: string, entry: Target): Target => {
    record([change(path, syscall, entry)]);
    return entry;
  };

  return {
    ...view,
    find,
    list,
    takesUs,
    ...showing,
    ...watching,
    ...writing(options, caches, watching.touched, () => observer),
    ...syncing(options, caches),
    observe(given) {
      observer = given;
      durability.onStored = (file, doneUs) => given.stored(file, doneUs);
    },
    joinVolume: (entry) => void caches.of(entry),
    leaveVolumes() {
      for (const { shared } of view.mounts?.all ?? []) shared?.removeWriter(durability);
    },
    restore: (folder) => put(folder, 'rmdir', undefined),
    exists,
    read: (file, at, most) => file.data.subarray(at, Math.max(at, Math.min(file.size, at + most))),
    create: (path, mode) => put(path, 'open', newFile(empty, mode)),
    mkdir: (path, mode, shows) => put(path, 'mkdir', newDirectory(shows ?? null, mode)),
    link: (from, to) => void put(to, 'link', find(from, 'link', false)),
    symlink: (target, path) => put(path, 'symlink', newLink(target)),
    rename(from, to) {
      const entry = find(from, 'rename', false);
      if (entry.kind === 'file' && exists(to, false)) entry.replacingSize = entry.size;
      record([change(to, 'rename', entry), change(from, 'rename', null)], from);
    },
    remove: (path, syscall) => void put(path, syscall, null),
    startSyncAll() {
      const last = durability.startAll(root);
      return () => durability.finish(last);
    },
    syncAll: () => durability.syncAll(),
    interrupt: () => durability.interrupt(),
    settle: () => durability.settle(),
    unsynced: () => durability.unsynced(),
    nameRestoredUs: () => nameRestoredUs,
    losePower(cut) {
      const restored = durability.losePower(cut).flatMap(({ before }) => before ?? []);
      if (restored.length > 0) nameRestoredUs ??= nowUs();
      numbers.restored(restored);
      for (const directory of inMemory) directory.entries.clear();
    },
    mountInMemory(path, mode) {
      const directory = put(path, 'mount', newDirectory(path, mode));
      directory.device = devices[path];
      inMemory.push(directory);
    },
  };
}
