import { writeSync } from 'node:fs';

/** A write to a disk that is almost full is short, and only the next one throws. */
export function writeAllAt(fd: number, bytes: Uint8Array, position: number): void {
  for (let done = 0; done < bytes.length;) done += writeSync(fd, bytes, done, bytes.length - done, position + done);
}
