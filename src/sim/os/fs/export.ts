/**
 * Copies what a run has written to a simulated disk into a real folder. It looks up no path: the first lookup of an
 * installed file takes an inode number, which would change the run.
 */

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Disk } from './disk.ts';
import { isInMemory, type Directory, type Entry, type File } from './entries.ts';

/** The simulator's own files. */
const omitted = new Set(['/proc', '/usr/bin/node']);

const isInstalled = ({ shows, lower }: Directory): boolean => shows !== null || lower !== undefined;

/** Each file gets its absolute path below `folder`. `read` returns its contents. Returns the number of files. */
export function exportDisk(disk: Disk, folder: string, read: (file: File) => Buffer): number {
  const mounts = disk.mounts?.all ?? [];
  let files = 0;

  /** `isData`: the run has created the directory, or it is in a volume. */
  const copy = (path: string, entry: Entry, isData: boolean): void => {
    if (omitted.has(path) || isInMemory(entry)) return;
    const target = join(folder, path);
    if (entry.kind === 'directory') copyDirectory(path, entry, isData && entry.lower !== undefined);
    else if (entry.kind === 'link') {
      if (isData) symlinkSync(entry.target, target);
    } else if (isData || entry.realChangedMs === undefined) {
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, read(entry), { mode: (entry.mode & 0o755) | 0o600, flag: 'wx' });
      files++;
    }
  };
  const copyDirectory = (path: string, directory: Directory, isVolume: boolean): void => {
    const isData = isVolume || (!isInstalled(directory) && directory !== disk.root);
    if (isData) mkdirSync(join(folder, path), { recursive: true, mode: (directory.mode & 0o755) | 0o700 });
    const own = mounts.filter((mount) => mount.directory === directory);
    // The files of an image have their numbers beforehand.
    for (const [name, entry] of isVolume ? disk.list(directory) : directory.entries)
      if (entry !== null && !own.some((mount) => mount.name === name)) copy(`${path}/${name}`, entry, isData);
    for (const { name, entry, isReadOnly } of own) copy(`${path}/${name}`, entry, !isReadOnly);
  };

  mkdirSync(folder, { recursive: true });
  copyDirectory('', disk.root, false);
  return files;
}
