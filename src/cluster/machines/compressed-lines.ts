/** A growing list of lines, compressed in blocks outside the JavaScript heap. */

import { deflateRawSync, inflateRawSync } from 'node:zlib';

/** Compressing a block takes about a millisecond, for which clients have to wait. */
const blockCharacters = 64 * 1024;

export class CompressedLines {
  readonly #blocks: Uint8Array[] = [];
  #blockBytes = 0;
  #rest = '';

  /** About how much memory the lines take. */
  get bytes(): number {
    return this.#blockBytes + this.#rest.length;
  }

  push(line: string): void {
    this.#rest += `${line}\n`;
    if (this.#rest.length < blockCharacters) return;
    // Copied, since zlib returns a view of a larger buffer.
    const block = new Uint8Array(deflateRawSync(this.#rest, { level: 1 }));
    this.#blocks.push(block);
    this.#blockBytes += block.length;
    this.#rest = '';
  }

  *[Symbol.iterator](): Generator<string> {
    for (const block of this.#blocks) yield* inflateRawSync(block).toString().split('\n').slice(0, -1);
    yield* this.#rest.split('\n').slice(0, -1);
  }
}
