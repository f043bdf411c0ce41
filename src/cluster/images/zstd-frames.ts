/** Finds the frames of a zstd stream (RFC 8878). Podman's `zstd:chunked` has one for each file. */

import type { Chunks } from './store.ts';

const frameMagic = 0xfd2fb528;
const isSkippable = (magic: number): boolean => magic >>> 4 === 0x184d2a5;
const runLengthBlock = 1;

export const isZstd = (head: Buffer): boolean =>
  head.length >= 4 && (head.readUInt32LE() === frameMagic || isSkippable(head.readUInt32LE()));

/** Yields the size of each part of a frame, and is resumed with the little-endian value of its first four bytes. */
function* frameParts(): Generator<number, void, number> {
  const magic = yield 4;
  if (isSkippable(magic)) {
    yield yield 4;
    return;
  }
  if (magic !== frameMagic) throw new Error('a zstd frame has a wrong header');
  const descriptor = yield 1;
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const dictionaryBytes = [0, 1, 2, 4][descriptor & 3] ?? 0;
  const contentSizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >> 6] ?? 0;
  yield windowBytes + dictionaryBytes + contentSizeBytes;
  for (let isLast = false; !isLast;) {
    const header = yield 3;
    isLast = (header & 1) === 1;
    yield ((header >> 1) & 3) === runLengthBlock ? 1 : header >> 3;
  }
  const hasChecksum = (descriptor & 4) !== 0;
  if (hasChecksum) yield 4;
}

/** The same bytes, with a new chunk for each frame. Node's decompressor stops at a frame that ends within a chunk. */
export async function* splitAtFrames(source: Chunks): Chunks {
  const value = Buffer.alloc(4);
  let parts = frameParts();
  let [partBytes, seenBytes] = [0, 0];
  for await (const chunk of source) {
    let [start, at] = [0, 0];
    while (at < chunk.length) {
      const count = Math.min(partBytes - seenBytes, chunk.length - at);
      if (seenBytes < value.length) chunk.copy(value, seenBytes, at, at + count);
      at += count;
      seenBytes += count;
      if (seenBytes < partBytes) break;
      const next = parts.next(value.readUInt32LE());
      value.fill(0);
      [partBytes, seenBytes] = [next.value ?? 0, 0];
      if (next.done !== true) continue;
      if (at > start) yield chunk.subarray(start, at);
      start = at;
      parts = frameParts();
    }
    if (at > start) yield chunk.subarray(start);
  }
}
