/** Reads the sections of an installed ELF file. The loader needs only its segments. */

import { closeSync, openSync, readSync } from 'node:fs';
import { getLong, stringAt } from '../../os/code-tables.ts';

export { Cursor, rangeAt, stringAt, type CodeRange } from '../../os/code-tables.ts';

export interface Section {
  /** Before the loader has moved the file. */
  readonly address: number;
  readonly offset: number;
  readonly read: () => Buffer;
}

export type Sections = ReadonlyMap<string, Section>;

const headerBytes = 64;
const rowBytes = 64;

function readPart(path: string, offset: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  const fd = openSync(path, 'r');
  try {
    return bytes.subarray(0, readSync(fd, bytes, 0, length, offset));
  } finally {
    closeSync(fd);
  }
}

/** Throws if the file has no valid table of sections. */
export function readSections(path: string): Sections {
  const header = readPart(path, 0, headerBytes);
  const count = header.readUInt16LE(60);
  const table = readPart(path, getLong(header, 40), rowBytes * count);
  const sectionAt = (index: number): Section => {
    const field = (at: number): number => getLong(table, rowBytes * index + at);
    return { address: field(16), offset: field(24), read: () => readPart(path, field(24), field(32)) };
  };
  const names = sectionAt(header.readUInt16LE(62)).read();
  return new Map(
    Array.from({ length: count }, (_, i) => [stringAt(names, table.readUInt32LE(rowBytes * i)), sectionAt(i)]),
  );
}
