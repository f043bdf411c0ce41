/** A copy of a directory on a simulated disk, which other runs can put on their own disks. */

import { withoutLastZeros } from './contents.ts';
import type { Disk } from './disk.ts';
import type { Entry, File } from './entries.ts';

type Attributes = Pick<Entry, 'mode' | 'uid' | 'gid' | 'accessedMs' | 'changedMs' | 'statusMs'>;

type Content =
  | { readonly kind: 'directory' }
  | { readonly kind: 'link'; readonly target: string }
  | { readonly kind: 'hard link'; readonly path: string }
  /** `bytes` lacks the zeros at the end of the file: servers preallocate their logs. */
  | { readonly kind: 'file'; readonly bytes: Buffer; readonly size: number };

/** A directory comes before its entries. */
export type Snapshot = readonly { readonly path: string; readonly attributes: Attributes; readonly content: Content }[];

/** `seen` gets the path of each entry in the directory. */
export function takeSnapshot(disk: Disk, directory: string, seen = new Map<Entry, string>()): Snapshot {
  const contentOf = (entry: Entry): Content => {
    const path = seen.get(entry);
    if (path !== undefined) return { kind: 'hard link', path };
    if (entry.kind === 'file')
      return { kind: 'file', bytes: Buffer.from(withoutLastZeros(entry.data, entry.size)), size: entry.size };
    return entry.kind === 'link' ? { kind: 'link', target: entry.target } : { kind: 'directory' };
  };
  const visit = (path: string, entry: Entry): Snapshot => {
    const { mode, uid, gid, accessedMs, changedMs, statusMs } = entry;
    const own = { path, attributes: { mode, uid, gid, accessedMs, changedMs, statusMs }, content: contentOf(entry) };
    seen.set(entry, path);
    const inside = entry.kind === 'directory' ? disk.list(entry) : [];
    return [own, ...inside.flatMap(([name, child]) => visit(`${path}/${name}`, child))];
  };
  return visit(directory, disk.find(directory, 'open'));
}

/** A run touches few of a database's files, so each is copied when it is first used. */
function fill(file: File, bytes: Buffer, size: number): void {
  for (const name of ['data', 'durable'] as const) {
    const set = (value: Buffer): Buffer => Object.defineProperty(file, name, { value, writable: true })[name];
    const get = (): Buffer => {
      const copy = Buffer.alloc(size);
      bytes.copy(copy);
      return set(copy);
    };
    Object.defineProperty(file, name, { configurable: true, enumerable: true, get, set });
  }
  file.size = file.durableSize = size;
}

/** Replaces the directory that the snapshot was taken of. All of it is durable at once. */
export function restoreSnapshot(disk: Disk, snapshot: Snapshot): void {
  const [top] = snapshot;
  if (top !== undefined && disk.exists(top.path)) disk.remove(top.path, 'rmdir');
  for (const { path, content } of snapshot) {
    if (content.kind === 'directory') disk.mkdir(path);
    else if (content.kind === 'link') disk.symlink(content.target, path);
    else if (content.kind === 'hard link') disk.link(content.path, path);
    else fill(disk.create(path, 0), content.bytes, content.size);
  }
  // Adding an entry has changed the times of its directory.
  for (const { path, attributes } of snapshot) Object.assign(disk.find(path, 'open', false), attributes);
  disk.syncAll();
}
