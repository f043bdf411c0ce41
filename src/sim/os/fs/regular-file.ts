/** An open regular file or directory. */

import { OpenFile } from '../descriptors.ts';
import { E, fail, has, O } from '../posix.ts';
import type { Disk } from './disk.ts';
import type { SyncScope } from './durability.ts';
import type { Entry, File } from './entries.ts';
import { readableLength } from './contents.ts';

const SEEK = { SET: 0, CUR: 1, END: 2, DATA: 3, HOLE: 4 } as const;

/** The disk itself, or a runtime's layer above it that keeps memory mappings current. */
export type FileContents = Pick<Disk, 'read' | 'write' | 'truncate'>;

export class RegularFile<Contents extends FileContents = FileContents> extends OpenFile {
  override readonly isPollable = false;
  offset = 0;
  reportedErrors = this.entry.writeErrors;
  /** A snapshot of the directory, from when the program began to read it. */
  listing: readonly (readonly [name: string, entry: Entry])[] = [];
  readonly contents: Contents;

  constructor(contents: Contents, entry: Entry, flags: number, path: string) {
    super(entry, flags, path);
    this.contents = contents;
  }
  get file(): File {
    return this.entry.kind === 'file' ? this.entry : fail('EISDIR');
  }
  get size(): number {
    return this.entry.kind === 'file' ? this.entry.size : 0;
  }
  readAt(offset: number, length: number): Buffer {
    const { file } = this;
    const bytes = this.contents.read(file, offset, readableLength(file, offset, length));
    file.onRead?.(offset, offset + bytes.length);
    return bytes;
  }
  /** With `O_APPEND` Linux ignores the offset of `pwrite`. */
  startOfWrite(offset: number | null): number {
    return has(this.flags, O.APPEND) ? this.size : (offset ?? this.offset);
  }
  writeAt(offset: number, bytes: Buffer): number {
    return bytes.length === 0 ? 0 : this.contents.write(this.file, bytes, this.startOfWrite(offset));
  }
  override read(length: number): Buffer {
    const bytes = this.readAt(this.offset, length);
    this.offset += bytes.length;
    return bytes;
  }
  override write(bytes: Buffer): number {
    if (bytes.length === 0) return 0;
    const count = this.writeAt(this.offset, bytes);
    this.offset = has(this.flags, O.APPEND) ? this.size : this.offset + count;
    return count;
  }
  override seek(offset: number, whence: number): number {
    const { size } = this;
    if ((whence === SEEK.DATA || whence === SEEK.HOLE) && (offset < 0 || offset >= size)) return E.ENXIO;
    // Files have no holes.
    const target = [offset, this.offset + offset, size + offset, offset, size][whence] ?? -1;
    return target < 0 ? E.EINVAL : (this.offset = target);
  }
  override truncate(size: number): void {
    if (!this.isWritable || size < 0) fail('EINVAL');
    this.contents.truncate(this.file, size);
  }
  /** What a write of these bytes must sync before it returns; null for nothing. `flags` may add `O_SYNC` or `O_DSYNC`. */
  scopeOfWrite(offset: number, count: number, flags = 0): SyncScope | null {
    if (count === 0 || !has(this.flags | flags, O.DSYNC | O.SYNC)) return null;
    return { isDataOnly: !has(this.flags | flags, O.SYNC), range: [offset, offset + count] };
  }
  override readableBytes(): number {
    return Math.max(0, this.size - this.offset);
  }
}
