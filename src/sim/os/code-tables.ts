/** Reads the tables that describe a program's code. */

/** A signed 64-bit integer, which is exact up to 2^53. */
export const getLong = (bytes: Buffer, at = 0): number => bytes.readInt32LE(at + 4) * 2 ** 32 + bytes.readUInt32LE(at);

export const stringAt = (bytes: Buffer, at: number): string => bytes.toString('utf8', at, bytes.indexOf(0, at));

/** Reads the numbers of DWARF's and Go's tables, one after the other. */
export class Cursor {
  readonly #bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at: number) {
    this.#bytes = bytes;
    this.at = at;
  }
  fixed(length: number): number {
    this.at += length;
    return this.#bytes.readUIntLE(this.at - length, length);
  }
  /** LEB128. */
  unsigned(): number {
    for (let value = 0, scale = 1; ; scale *= 128) {
      const byte = this.fixed(1);
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  }
  /** Skips a length, and that many bytes. */
  skipBlock(): void {
    const length = this.unsigned();
    this.at += length;
  }
  /** Reads a length, and that many bytes of UTF-8. */
  text(): string {
    const length = this.unsigned();
    this.at += length;
    return this.#bytes.toString('utf8', this.at - length, this.at);
  }
}

export interface CodeRange {
  readonly start: number;
  readonly end: number;
}

/** `ranges` is sorted by `start`. */
export function rangeAt<Range extends CodeRange>(ranges: readonly Range[], address: number): Range | undefined {
  let low = 0;
  for (let high = ranges.length; high - low > 1;) {
    const middle = (low + high) >> 1;
    if ((ranges[middle] as Range).start <= address) low = middle;
    else high = middle;
  }
  const range = ranges[low];
  return range !== undefined && range.start <= address && address < range.end ? range : undefined;
}
