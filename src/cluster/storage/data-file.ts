/** A file of a node that is down, on a real or a simulated disk. */

import { closeSync, constants, fsyncSync, ftruncateSync, lstatSync, openSync, readSync, rmSync } from 'node:fs';
import { entriesOf, type LocalEntry } from './node-files.ts';
import { writeAllAt } from '../../core/write-all.ts';

/** Changes are made in place, so that the file keeps its owner and mode. Those of its content are durable at once. */
export interface DataFile {
  /** Relative to the node's directory or volume. */
  readonly name: string;
  readonly bytes: number;
  readonly changedMs: number;
  read(at: number, most: number): Buffer;
  write(bytes: Buffer, at: number): void;
  truncate(bytes: number): void;
  remove(): void;
  /** Reads of the block at this offset fail until it is written again. Absent on real disks. */
  makeUnreadable?(at: number): void;
}

export async function dataFilesIn(...folders: readonly string[]): Promise<readonly DataFile[]> {
  const files: DataFile[] = [];
  for (const folder of folders)
    for await (const entry of entriesOf(folder)) if (entry.content !== null) files.push(localFile(entry));
  return files;
}

function localFile({ name, path, bytes }: LocalEntry): DataFile {
  const opened = <Result>(flags: number, action: (fd: number) => Result): Result => {
    const fd = openSync(path, flags | constants.O_NOFOLLOW);
    try {
      return action(fd);
    } finally {
      closeSync(fd);
    }
  };
  const change = (action: (fd: number) => unknown): void =>
    opened(constants.O_WRONLY, (fd) => {
      action(fd);
      fsyncSync(fd);
    });
  return {
    name,
    bytes,
    changedMs: lstatSync(path).mtimeMs,
    read(at, most) {
      const buffer = Buffer.allocUnsafe(most);
      return opened(constants.O_RDONLY, (fd) => buffer.subarray(0, readSync(fd, buffer, 0, most, at)));
    },
    write: (content, at) => change((fd) => writeAllAt(fd, content, at)),
    truncate: (size) => change((fd) => ftruncateSync(fd, size)),
    remove: () => rmSync(path),
  };
}
