/**
 * The inodes of a simulated file system. A container's image, or else selected folders of the real machine, appear
 * in it as a read-only lower layer.
 */

import { readFileSync, type Stats } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { hashString } from '../../../core/random.ts';
import { unguarded } from '../isolation/fence.ts';
import { contentPath } from '../../../cluster/images/store.ts';
import type { ImageDirectory, ImageNode } from '../../../cluster/images/tree.ts';
import { plainDirectory } from '../../../cluster/real-files/source.ts';
import type { LowerLayer, ShownEntry } from '../../../cluster/real-files/view.ts';

/** The numbers of the file systems. Only the disk has faults, and survives a power cut. */
export const devices = { disk: 0x801, kernel: 0x15, '/dev/shm': 0x16, '/run': 0x17 } as const;
/** Those of a container's mounts. `shared-volume.ts` says on whose disk a shared one is. */
const firstDevices = { own: 0x1000, shared: 0x2000, tmpfs: 0x3000 } as const;
export const mountedDevice = (kind: keyof typeof firstDevices, ordinal: number): number => firstDevices[kind] + ordinal;
export const isShared = ({ device }: Entry): boolean => device >= firstDevices.shared && device < firstDevices.tmpfs;
export const isInMemory = ({ device }: Entry): boolean => device < devices.disk || device >= firstDevices.tmpfs;
export const isTmpfs = ({ device }: Entry): boolean => device >= firstDevices.tmpfs;

interface Lower {
  readonly node: ImageNode;
  /** The files of the volume that have several names. Null in an image, where a write parts them, as on overlayfs. */
  readonly hardLinks: Map<ImageNode, Entry> | null;
}

interface Common {
  /** The inode number. */
  id: number;
  /** The number of its open file descriptions. */
  opens: number;
  device: number;
  /** How many syncs have failed to store its pages. Each open file reports a new failure once. */
  writeErrors: number;
  mode: number;
  uid: number;
  gid: number;
  /** The number of hard links. */
  links: number;
  accessedMs: number;
  /** `mtime`. */
  changedMs: number;
  /** `ctime`. */
  statusMs: number;
  readonly bornMs: number;
  /** For an inode from an image, or from the first content of a volume. */
  readonly lower?: Lower;
}

export interface File extends Common {
  readonly kind: 'file';
  data: Buffer;
  size: number;
  /** What survives a power cut. */
  durable: Buffer;
  durableSize: number;
  /** The offsets of the blocks whose reads fail. */
  unreadable?: readonly number[];
  /** Observes the reads of programs, once the file has had a value that is being followed. */
  onRead?: (from: number, to: number) => void;
  /** Its size when a rename made it replace another file, unless it was truncated since. */
  replacingSize?: number;
  /** For a file of the real machine: its path there. */
  readonly realPath?: string;
  /** The path at which programs find that file. Absent in a container. */
  readonly shownPath?: string;
  /** Its real `mtime`, as long as it has the real content. */
  readonly realChangedMs?: number | undefined;
}

export interface Directory extends Common {
  readonly kind: 'directory';
  /** Null is a whiteout: the name was removed, though the real folder has it. */
  readonly entries: Map<string, Entry | null>;
  /** The real folder that supplies the names it has no entry for; null for most directories. */
  readonly shows: string | null;
}

interface Link extends Common {
  readonly kind: 'link';
  readonly target: string;
}

export type Entry = File | Directory | Link;

export interface EntriesOptions {
  /** The machine's wall clock. */
  readonly nowMs: () => number;
  /** Absolute paths of real folders whose files can be read, as programs see them. */
  readonly shown: readonly string[];
  /** Absent: the disk has no real files. */
  readonly realFiles?: LowerLayer | undefined;
  /** Replaces the real machine as the lower layer. */
  readonly image?: ImageDirectory | undefined;
}

/** A file of the real machine, which is read on first access to its contents. */
function realFile(
  path: string,
  stats: Pick<Stats, 'size' | 'mtimeMs'>,
  common: Common & Pick<File, 'shownPath'>,
  onRead?: (path: string) => void,
): File {
  let real: Buffer | null = null;
  let isChanged = false;
  const read = (): Buffer => {
    if (real === null) onRead?.(path);
    return (real ??= unguarded(() => readFileSync(path)));
  };
  const lazy = (name: 'data' | 'durable'): PropertyDescriptor => ({
    configurable: true,
    enumerable: true,
    get: read,
    set(this: File, value: Buffer) {
      isChanged = true;
      Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
    },
  });
  const numbers = { size: stats.size, durableSize: stats.size };
  const file = { kind: 'file', ...common, ...numbers, realPath: path };
  // The time of a jar may change after its lookup.
  const realChangedMs = { enumerable: true, get: () => (isChanged ? undefined : stats.mtimeMs) };
  return Object.defineProperties(file, {
    data: lazy('data'),
    durable: lazy('durable'),
    realChangedMs,
  }) as unknown as File;
}

/** Above the numbers of new inodes. */
const firstImageId = 2 ** 31;

export function entryFromImage(lower: Lower, device: number): Entry {
  const { node } = lower;
  const { inode = 0, links = 1, mode, uid, gid, mtimeMs } = node;
  const times = { accessedMs: mtimeMs, changedMs: mtimeMs, statusMs: mtimeMs, bornMs: mtimeMs };
  const common = { id: firstImageId + inode, opens: 0, device, writeErrors: 0, mode, uid, gid, links, lower, ...times };
  if (node.kind === 'file')
    return realFile(
      unguarded(() => contentPath(node.digest)),
      node,
      common,
    );
  return node.kind === 'link'
    ? { kind: 'link', ...common, target: node.target }
    : { kind: 'directory', ...common, entries: new Map(), shows: null };
}

const lowerChildren = ({ lower }: Directory) => (lower?.node.kind === 'directory' ? lower.node.children : undefined);

function imageChild(directory: Directory, name: string): Entry | undefined {
  const node = lowerChildren(directory)?.get(name);
  if (node === undefined) return undefined;
  const hardLinks = directory.lower?.hardLinks ?? null;
  const entry = hardLinks?.get(node) ?? entryFromImage({ node, hardLinks }, directory.device);
  if (entry.links > 1) hardLinks?.set(node, entry);
  directory.entries.set(name, entry);
  return entry;
}

/** The inode number of an installed file, which does not depend on which other files are installed. */
export const inodeOfPath = (path: string): number =>
  2 ** 44 + (hashString(path) >>> 0) * 4096 + (hashString(`${path}/`) & 4095);

function inodeMakers({ nowMs, realFiles }: Pick<EntriesOptions, 'nowMs' | 'realFiles'>, nextId: () => number) {
  /** The timestamp of preinstalled files. It does not depend on when a program first looks at them. */
  const installedMs = nowMs() - 86_400_000;
  /** `path`: that of a real file or folder. */
  const common = (mode: number, path: string | null = null, atMs = nowMs()): Common => {
    const id = path !== null && realFiles?.isPortable === true ? inodeOfPath(path) : nextId();
    const times = { accessedMs: atMs, changedMs: atMs, statusMs: atMs, bornMs: atMs };
    return { id, opens: 0, device: devices.disk, writeErrors: 0, mode, uid: 0, gid: 0, links: 0, ...times };
  };
  const newDirectory = (shows: string | null, mode = 0o755): Directory => {
    return { kind: 'directory', ...common(mode, shows), entries: new Map(), shows };
  };
  const newFile = (data: Buffer, mode: number): File => {
    const durable = { durable: data, durableSize: data.length };
    return { kind: 'file', ...common(mode), data, size: data.length, ...durable };
  };
  const newLink = (target: string, path?: string): Link => ({ kind: 'link', ...common(0o777, path), target });
  const newRealFile = (path: string, real: ShownEntry): File =>
    realFile(
      real.content,
      real,
      { ...common(real.mode & 0o777, path, installedMs), shownPath: path },
      realFiles?.noteRead,
    );
  return { newDirectory, newFile, newLink, newRealFile };
}

export function makeEntries({ nowMs, shown: shownFirst, image, realFiles }: EntriesOptions, nextId: () => number) {
  const shown = [...new Set(shownFirst)];
  const show = (folder: string): void => {
    if (!shown.includes(folder)) shown.push(folder);
  };
  const parentsOfEmpty = new Set<string>();
  const { newDirectory, newFile, newLink, newRealFile } = inodeMakers({ nowMs, realFiles }, nextId);
  const root = image
    ? (entryFromImage({ node: image, hardLinks: null }, devices.disk) as Directory)
    : newDirectory(null);

  const isWithin = (path: string): boolean =>
    path.includes(`${sep}node_modules`) || shown.some((folder) => path === folder || path.startsWith(folder + sep));
  const isAbove = (path: string): boolean => shown.some((folder) => folder.startsWith(path + sep));
  /**
   * Workspaces and pnpm symlink their packages. Whatever is readable below a link is also readable below its target.
   */
  const linkTo = (path: string, target: string): Entry => {
    const resolved = resolve(dirname(path), target);
    if (isWithin(path)) {
      if (!isWithin(resolved)) show(resolved);
    } else {
      for (const folder of [...shown]) {
        if (folder.startsWith(path + sep)) show(resolved + folder.slice(path.length));
      }
    }
    return newLink(target, path);
  };
  /** Looks up a path on the real machine, for programs that read their installed files. */
  const fromMachine = (path: string): Entry | undefined => {
    const isShown = isWithin(path) || isAbove(path);
    if (!isShown && !parentsOfEmpty.has(dirname(path))) return undefined;
    const real = unguarded(() => realFiles?.entry(path) ?? null);
    if (real === null) return undefined;
    const { kind, mode, uid, gid, target = '' } = real;
    if (!isShown) return kind === 'directory' ? { ...newDirectory(path, mode), uid, gid } : undefined;
    if (kind === 'directory') return newDirectory(path);
    return kind === 'file' ? newRealFile(path, real) : linkTo(path, target);
  };
  /** For a name that a recorded listing has, and the folder no longer. Only its number and kind are ever read. */
  const placeholder = (path: string, kind: 'file' | 'directory'): Entry =>
    kind === 'directory' ? newDirectory(path) : newRealFile(path, { ...plainDirectory, kind, content: path });
  const child = (directory: Directory, name: string): Entry | undefined => {
    const own = directory.entries.get(name);
    if (own !== undefined) return own ?? undefined;
    if (image !== undefined) return imageChild(directory, name);
    // The root always overlays the real root, so that lookups can descend to the readable folders.
    const shows = directory === root ? sep : directory.shows;
    if (shows === null) return undefined;
    const real = fromMachine(join(shows, name));
    if (real !== undefined) {
      real.links = 1;
      directory.entries.set(name, real);
    }
    return real;
  };

  return {
    newDirectory,
    newFile,
    newLink,
    root,
    child,
    /** Makes the files of another real folder readable. */
    show,
    showFolders: (parent: string): void => void parentsOfEmpty.add(parent),
    /** The entries of a directory, sorted by name. */
    list(directory: Directory): readonly (readonly [name: string, entry: Entry])[] {
      const { shows, entries } = directory;
      for (const name of lowerChildren(directory)?.keys() ?? []) child(directory, name);
      const real = shows === null ? [] : unguarded(() => realFiles?.list(shows) ?? []);
      const all = real.flatMap(({ name, recorded }) => {
        if (entries.has(name)) return [];
        const path = join(shows ?? '', name);
        const entry = fromMachine(path) ?? (recorded && placeholder(path, recorded));
        return entry === undefined ? [] : [[name, entry] as const];
      });
      const own = [...entries].flatMap(([name, entry]) => (entry === null ? [] : [[name, entry] as const]));
      return [...own, ...all].toSorted(([a], [b]) => (a < b ? -1 : 1));
    },
  };
}
