/** The content of files on a simulated machine: what programs read, and the copy that survives a power cut. */

import type { File } from './entries.ts';
import { fileError } from '../system-error.ts';

export const pageBytes = 4096;

const holeBytesMin = 2 ** 25;

/**
 * Zeros, of which only `used` bytes are written now. The others take no memory, but V8 counts them unless they are shared,
 * and would collect its whole heap for each preallocated log.
 */
const allocate = (size: number, used: number): Buffer =>
  size > 8 * used + holeBytesMin ? Buffer.from(new SharedArrayBuffer(size)) : Buffer.alloc(size);

/**
 * Grows the content of a buffer from `used` to `size` bytes, with zeros. A new buffer has room for as much again, so that
 * appending line by line stays cheap.
 */
export function withZeros(data: Buffer, size: number, used: number): Buffer {
  if (size <= used) return data;
  // The buffer may still hold what the file had before a truncation. A new one takes no memory until it is written, which
  // matters for a log that is preallocated at each start.
  if (size <= data.length && size <= 2 * used + 2 ** 20) return data.fill(0, used, size);
  const larger = allocate(Math.max(size, 2 * used, 256), used);
  data.copy(larger, 0, 0, used);
  return larger;
}

/** Sets the size that programs see. New bytes are zeros. */
export function resize(file: File, size: number): void {
  // A file from the real machine starts with one buffer for both copies.
  if (file.data === file.durable) file.data = Buffer.from(file.data);
  file.data = withZeros(file.data, size, file.size);
  file.size = size;
  if (file.unreadable !== undefined) file.unreadable = file.unreadable.filter((block) => block < size);
}

const overlaps = (block: number, from: number, to: number): boolean => block < to && from < block + pageBytes;

/** How many bytes a read gets before an unreadable block. Throws EIO if it begins in one. */
export function readableLength({ unreadable, size }: File, at: number, length: number): number {
  if (unreadable === undefined || length === 0 || at >= size) return length;
  const end = Math.min(at + length, ...unreadable.filter((block) => overlaps(block, at, at + length)));
  if (end <= at) throw fileError('EIO', 'read');
  return end - at;
}

/** A disk replaces a bad block when it is written. */
export function remapBlocks(file: File, from: number, to: number): void {
  if (file.unreadable !== undefined) file.unreadable = file.unreadable.filter((block) => !overlaps(block, from, to));
}

const zeros = Buffer.alloc(2 ** 16);

/** The first `size` bytes, without most zeros at their end: servers preallocate logs of many megabytes. */
export function withoutLastZeros(data: Buffer, size: number): Buffer {
  let end = size;
  while (end >= zeros.length && zeros.equals(data.subarray(end - zeros.length, end))) end -= zeros.length;
  return data.subarray(0, end);
}

/** After a power cut, programs see the durable copy. */
export function revert(file: File): void {
  const content = withoutLastZeros(file.durable, file.durableSize);
  file.data = allocate(file.durableSize, content.length);
  content.copy(file.data);
  file.size = file.durableSize;
}
