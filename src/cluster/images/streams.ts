/** Reads compressed streams and tar archives in constant memory. */

import { pipeline, Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { extract, type Header } from 'tar-stream';
import type { Chunks } from './store.ts';
import { isZstd, splitAtFrames } from './zstd-frames.ts';

/** The first `length` bytes, and the stream from its beginning. */
export async function peek(source: Chunks, length: number): Promise<{ head: Buffer; chunks: Chunks }> {
  const iterator = source[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  let isOver = false;
  while (head.length < length && !isOver) {
    const next = await iterator.next();
    if (next.done === true) isOver = true;
    else head = Buffer.concat([head, next.value]);
  }
  async function* all(): Chunks {
    yield head;
    if (!isOver) yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { head: head.subarray(0, length), chunks: all() };
}

/** For gzip and zstd. Other streams stay as they are. */
export async function decompressed(source: Chunks): Promise<Chunks> {
  const { head, chunks } = await peek(source, 4);
  const options = { chunkSize: 2 ** 18 };
  // An error destroys the last stream, whose reader gets it.
  if (isZstd(head)) return pipeline(splitAtFrames(chunks), createZstdDecompress(options), () => undefined);
  return head.toString('hex').startsWith('1f8b') ? pipeline(chunks, createGunzip(options), () => undefined) : chunks;
}

/** Content that `visit` does not read is skipped. */
export async function readTar(
  source: Chunks,
  visit: (header: Header, content: Chunks) => Promise<void>,
): Promise<void> {
  const input = Readable.from(source, { objectMode: false });
  const entries = extract();
  input.on('error', (error) => entries.destroy(error)).pipe(entries);
  try {
    for await (const entry of entries) {
      // The archive reports the same error.
      entry.on('error', () => undefined);
      await visit(entry.header, entry as Chunks);
      entry.resume();
    }
  } finally {
    input.destroy();
  }
}
