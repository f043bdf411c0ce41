/** The files of a simulated disk, as the fault `damage` and observers see them. */

import { posix } from 'node:path';
import type { DataFile } from '../../../cluster/storage/data-file.ts';
import type { Disk } from './disk.ts';
import { isInMemory, type Entry, type File } from './entries.ts';

/** A container without a volume has no data in these. */
const systemFolders = /^(?:etc|proc|sys|dev|run|tmp|var\/(?:log|run|tmp))\//;

/** The files that programs have written, by path. It looks up no name, since a lookup may load a real file. */
export function filesIn(entry: Entry | null, path: string): readonly (readonly [string, File])[] {
  if (entry?.kind === 'file') return entry.realChangedMs === undefined ? [[path, entry]] : [];
  if (entry?.kind !== 'directory' || isInMemory(entry)) return [];
  return [...entry.entries].flatMap(([name, child]) => filesIn(child, posix.join(path, name)));
}

/** `written` leaves out the files of an image or a real folder that no program has changed. */
function dataFilesBelow(disk: Disk, root: string, which: 'all' | 'written'): readonly DataFile[] {
  const visit = (name: string, entry: Entry | null): readonly DataFile[] => {
    if (entry === null || entry.kind === 'link' || isInMemory(entry)) return [];
    if (entry.kind === 'file')
      return which === 'all' || entry.realChangedMs === undefined ? [dataFile(disk, root, name, entry)] : [];
    const children = which === 'all' ? disk.list(entry) : [...entry.entries];
    return children.flatMap(([base, child]) => visit(posix.join(name, base), child));
  };
  return disk.exists(root) ? visit('', disk.find(root, 'open')) : [];
}

/** `folders` are the real folders in which the node's programs have started. */
export const nodeDataFiles = (disk: Disk, directory: string, folders: readonly string[]): readonly DataFile[] => [
  ...dataFilesBelow(disk, directory, 'all'),
  ...folders.flatMap((folder) => dataFilesBelow(disk, folder, 'written')),
];

export const writtenFiles = (disk: Disk): readonly DataFile[] =>
  dataFilesBelow(disk, '/', 'written').map((file) => ({ ...file, name: `/${file.name}` }));

/** Calls `listener` at the next change of a file that is not only in memory. */
export function onFirstWrite(disk: Disk, listener: () => void): void {
  const stop = disk.watch(({ kind, entry }) => {
    if (kind !== 'content' || entry.kind !== 'file' || isInMemory(entry)) return;
    stop();
    listener();
  });
}

/** Those of the volumes that only this container writes, or else what it has written over its image. */
export function containerDataFiles(disk: Disk): readonly DataFile[] {
  const { all = [], written } = disk.mounts ?? {};
  const volumes = all.filter(({ entry }) => entry.kind === 'directory' && written?.has(entry.device) === true);
  if (volumes.length === 0) return dataFilesBelow(disk, '/', 'written').filter(({ name }) => !systemFolders.test(name));
  return volumes.flatMap(({ path, shared }) =>
    shared?.hasSeveralWriters === true ? [] : dataFilesBelow(disk, path, 'all'),
  );
}

function dataFile(disk: Disk, root: string, name: string, file: File): DataFile {
  const { size, changedMs, statusMs } = file;
  const change = (action: () => unknown): void => {
    action();
    disk.syncAll();
    // A failing disk leaves no timestamp.
    Object.assign(file, { changedMs, statusMs });
  };
  return {
    name,
    changedMs,
    bytes: size,
    read: (at, most) => disk.read(file, at, most),
    write: (bytes, at) => change(() => disk.overwrite(file, bytes, at)),
    truncate: (bytes) => change(() => disk.truncate(file, bytes)),
    remove: () => change(() => disk.remove(posix.join(root, name), 'unlink')),
    makeUnreadable(at) {
      // The simulated kernel may read a file that is unchanged past the disk.
      change(() => disk.overwrite(file, Buffer.alloc(0), at));
      file.unreadable = [...(file.unreadable ?? []), at];
    },
  };
}
