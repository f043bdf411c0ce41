/** What the files of a simulated machine hold, and how much of it survives a power cut. */

import type { File } from './entries.ts';

/** `nowMs` is the machine's wall clock. */
export function makeContents(nowMs: () => number) {
  const dirty = new Set<File>();
  /** The kernel takes for written what it could not write, and a later sync says nothing of it. */
  const failed = new Set<File>();

  /** Makes a file so large, of which the bytes from `from` to `to` are new. */
  const resize = (file: File, size: number, from: number, to: number): void => {
    if (!dirty.has(file)) [file.dirtyFrom, file.dirtyTo] = [from, to];
    else [file.dirtyFrom, file.dirtyTo] = [Math.min(file.dirtyFrom, from), Math.max(file.dirtyTo, to)];
    dirty.add(file);
    file.changedMs = file.statusMs = nowMs();
    file.size = size;
  };
  /** Readies a file for being written to. What was read from the real machine, and what is durable, is not written over. */
  const open = (file: File, size: number): void => {
    if (file.data === file.durable) file.data = Buffer.from(file.data);
    file.data = withRoom(file.data, size, file.size);
  };
  const sync = (file: File): void => {
    if (!dirty.delete(file)) return;
    file.durable = withRoom(file.durable, file.size, file.durableSize);
    file.data.copy(file.durable, file.dirtyFrom, file.dirtyFrom, Math.min(file.dirtyTo, file.size));
    file.durableSize = file.size;
  };

  return {
    write(file: File, chunk: Uint8Array, at: number): void {
      const size = Math.max(file.size, at + chunk.length);
      open(file, size);
      // There may be what the file held before it was cut.
      if (at > file.size) file.data.fill(0, file.size, at);
      file.data.set(chunk, at);
      resize(file, size, Math.min(at, file.size), at + chunk.length);
    },
    truncate(file: File, size: number): void {
      if (size === file.size) return;
      open(file, size);
      if (size > file.size) file.data.fill(0, file.size, size);
      resize(file, size, Math.min(size, file.size), Math.max(size, file.size));
    },
    isDirty: (file: File): boolean => dirty.has(file),
    sync,
    syncAll(): void {
      for (const file of dirty) sync(file);
    },
    /** A sync of the file has failed. */
    fail(file: File): void {
      if (dirty.delete(file)) failed.add(file);
    },
    unsyncedBytes: (): number =>
      [...dirty].reduce((bytes, { dirtyFrom, dirtyTo }) => bytes + Math.max(dirtyTo - dirtyFrom, 0), 0),
    /** If `isTorn`, this share of the unsynced bytes at the end of each file survives. */
    losePower(share: number, isTorn: boolean): void {
      for (const file of new Set([...dirty, ...failed])) {
        const { dirtyFrom, dirtyTo, durableSize } = file;
        if (isTorn && dirty.has(file) && dirtyFrom >= durableSize) {
          file.dirtyTo = dirtyFrom + Math.floor(share * (dirtyTo - dirtyFrom));
          file.size = file.dirtyTo;
          sync(file);
        }
        file.data = Buffer.from(file.durable.subarray(0, file.durableSize));
        file.size = file.durableSize;
      }
      dirty.clear();
      failed.clear();
    },
  };
}

/** Room for so many bytes, twice as much as before at least, so that a log may grow by a line at a time. */
function withRoom(data: Buffer, size: number, used: number): Buffer {
  if (size <= data.length) return data;
  const larger = Buffer.alloc(Math.max(size, 2 * data.length, 256));
  data.copy(larger, 0, 0, used);
  return larger;
}
