/**
 * Netty, RocksDB and others write a native library to a temporary file, and load it. Mapping a file that can change would
 * end what a warm start can skip. So a private mapping of such a library gets a read-only copy, which runs share by its
 * contents. As with an installed library, it does not show later writes to the file.
 */

import { hash } from 'node:crypto';
import { closeSync, writeFileSync } from 'node:fs';
import realProcess from 'node:process';
import type { MappedFile } from '../mapping.ts';
import type { Kernel } from '../kernel.ts';
import { Stub } from '../stub.ts';

interface LibraryCopy extends MappedFile {
  readonly fd: number;
  users: number;
}

const ET_DYN = 3;
const typeOffset = 16;
const unusedMax = 16;

/** By the hash of their contents. */
const copies = new Map<string, LibraryCopy>();

export const isLibrary = (contents: Buffer): boolean =>
  contents.toString('latin1', 0, 4) === '\x7fELF' && contents[typeOffset] === ET_DYN;

/** The copy stays valid until the programs of `kernel` end. */
export function libraryCopy(kernel: Kernel, contents: Buffer): MappedFile {
  const key = hash('sha256', contents);
  const copy = copies.getOrInsertComputed(key, () => createCopy(contents));
  copy.users++;
  kernel.cleanups.push(() => copy.users--);
  return copy;
}

function createCopy(contents: Buffer): LibraryCopy {
  for (const [key, { fd }] of [...copies].filter(([, { users }]) => users === 0).slice(0, -unusedMax)) {
    copies.delete(key);
    closeSync(fd);
  }
  const fd = Stub.root().process.createMemoryFile();
  writeFileSync(fd, contents);
  return { fd, realPath: `/proc/${realProcess.pid}/fd/${fd}`, isWritable: false, users: 0 };
}
