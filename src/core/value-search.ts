/** Finds values among bytes, in the encodings that servers commonly use. In doubt it finds nothing. */

import type { Json } from './json.ts';
import type { ValueObservation } from './value-observation.ts';

interface Span {
  readonly start: number;
  readonly end: number;
}

export type SearchedValue = number | string;

export interface Match extends Span {
  readonly value: SearchedValue;
  readonly encoding: string;
}

/** A match between its neighbours, as Latin-1. It may have secrets. */
export type Context = readonly [before: string, match: string, after: string];

/** An observation of one value, before its excerpt is made. */
export interface RawObservation extends Omit<ValueObservation, 'values' | 'excerpt'> {
  readonly value: SearchedValue;
  readonly context?: Context;
}

export interface RawObservations {
  readonly observations: readonly RawObservation[];
  readonly omitted: number;
}

/** No match is longer, so pieces that overlap by this much hide none. */
export const contextBytes = 256;

/** Smaller and round numbers also occur as offsets, sizes and durations, and words as the names of fields. */
export function isRecognizable(value: Json): value is SearchedValue {
  if (typeof value === 'number')
    return Number.isSafeInteger(value) && value > 1e7 && value % 1e5 !== 0 && value % 2 ** 16 !== 0;
  return typeof value === 'string' && /^(?=.*\d)[ -~]{8,100}$/.test(value) && new Set(value).size > 2;
}

interface Pattern {
  readonly encoding: string;
  readonly needle: Buffer;
  /** The value's bytes, given that `needle` is at this offset. Null if they are something else. */
  readonly confirm: (bytes: Buffer, at: number) => Span | null;
}

export class ValueSearch {
  readonly #patterns: readonly (Pattern & { readonly value: SearchedValue })[];

  constructor(values: readonly SearchedValue[], key: string | null) {
    this.#patterns = values.flatMap((value) =>
      [...textPatterns(String(value), key), ...(typeof value === 'number' ? numberPatterns(value) : [])].map(
        (pattern) => ({ ...pattern, value }),
      ),
    );
  }
  get encodings(): readonly string[] {
    return [...new Set(this.#patterns.map(({ encoding }) => encoding))];
  }
  /** The matches that overlap this range, in order. */
  find(bytes: Buffer, from = 0, to = bytes.length): readonly Match[] {
    const searched = bytes.subarray(0, to + contextBytes);
    const first = Math.max(0, from - contextBytes);
    const matches: Match[] = [];
    for (const { value, encoding, needle, confirm } of this.#patterns)
      for (let at = searched.indexOf(needle, first); at >= 0; at = searched.indexOf(needle, at + 1)) {
        const span = confirm(bytes, at);
        if (span !== null && span.end > from && span.start < to) matches.push({ ...span, value, encoding });
      }
    return matches.sort((a, b) => a.start - b.start);
  }
}

/** Searches one direction of a connection, or a file in pieces. */
export class StreamSearch {
  readonly #search: ValueSearch;
  #tail = Buffer.alloc(0);

  constructor(search: ValueSearch) {
    this.#search = search;
  }
  /** The first match of each value that ends in this piece. */
  next(piece: Buffer): readonly ReturnType<typeof quoteMatch>[] {
    const from = this.#tail.length;
    const bytes = Buffer.concat([this.#tail, piece]);
    this.#tail = Buffer.from(bytes.subarray(-contextBytes));
    // An earlier message, such as a login, is not quoted.
    return firstOfEachValue(this.#search.find(bytes, from)).map((match) =>
      quoteMatch(bytes, match, match.start < from ? 0 : from),
    );
  }
}

export const firstOfEachValue = <One extends Match>(matches: readonly One[]): readonly One[] =>
  [...Map.groupBy(matches, ({ value }) => value).values()].flatMap((all) => all.slice(0, 1));

/** The context begins no earlier than `from`. */
export function quoteMatch(bytes: Buffer, { value, encoding, start, end }: Match, from = 0) {
  const context: Context = [
    bytes.toString('latin1', Math.max(from, start - contextBytes), start),
    bytes.toString('latin1', start, end),
    bytes.toString('latin1', end, end + contextBytes),
  ];
  return { value, encoding, context };
}

function textPatterns(text: string, key: string | null): readonly Pattern[] {
  const needle = Buffer.from(text);
  const confirm: Pattern['confirm'] = (bytes, start) => {
    const span = { start, end: start + needle.length };
    return needle.equals(bytes.subarray(start, span.end)) && standsAlone(bytes, span, key) ? span : null;
  };
  const plain = { encoding: 'text', needle, confirm };
  return [plain, ...[0, 1, 2].map((shift) => inBase64(plain, shift))];
}

/** Whether the text is more than a part of a longer number or name. */
function standsAlone(bytes: Buffer, { start, end }: Span, key: string | null): boolean {
  // Binary formats have a length in place of a delimiter, and their next byte may look like a digit.
  if (bytes[start - 1] === end - start && !/\s/.test(String.fromCharCode(end - start))) return true;
  const before = bytes.toString('latin1', Math.max(0, start - 64), start);
  const after = bytes.toString('latin1', end, end + 2);
  const followsKey = key !== null && key !== '' && before.endsWith(key);
  if (followsKey) return !/^\d\d/.test(after);
  return !/(?:\d\.?|[\da-f]{8})$/.test(before) && !(/[^ -~\s]$/.test(before) ? /^\d\d/ : /^\d/).test(after);
}

/** The value begins `shift` bytes into a group of three. Its first and last characters also depend on its neighbours. */
function inBase64(plain: Pattern, shift: number): Pattern {
  const characters = (bytes: number): number => (4 * bytes) / 3;
  const [first, last] = [characters(shift), characters(shift + plain.needle.length)];
  const encoded = Buffer.concat([Buffer.alloc(shift), plain.needle]).toString('base64');
  return {
    encoding: 'base64',
    needle: Buffer.from(encoded.slice(Math.ceil(first), Math.floor(last))),
    confirm(bytes, at) {
      const group = at - Math.ceil(first);
      if (group < 0) return null;
      const [before = ''] = /(?:[\w+/-]{4})*$/.exec(bytes.toString('latin1', Math.max(0, group - 32), group)) ?? [];
      const [rest = ''] = /^[\w+/-]*/.exec(bytes.toString('latin1', group, group + encoded.length + 4)) ?? [];
      if (plain.confirm(Buffer.from(before + rest, 'base64'), (3 * before.length) / 4 + shift) === null) return null;
      return { start: group + Math.floor(first), end: group + Math.ceil(last) };
    },
  };
}

function numberPatterns(value: number): readonly Pattern[] {
  const [long, double] = [Buffer.alloc(8), Buffer.alloc(8)];
  long.writeBigUInt64BE(BigInt(value));
  double.writeDoubleBE(value);
  // These four bytes are also a part of the same number in 64 bits.
  const integer = value < 2 ** 32 ? long.subarray(4) : long;
  return [
    binary('big-endian integer', integer),
    binary('little-endian integer', integer.toReversed()),
    binary('varint', varint(value)),
    binary('zigzag varint', varint(2 * value)),
    binary('big-endian double', double),
    binary('little-endian double', double.toReversed()),
  ];
}

const varint = (value: number): Uint8Array =>
  value < 128 ? Uint8Array.of(value) : Uint8Array.of(128 + (value % 128), ...varint(Math.floor(value / 128)));

function binary(encoding: string, whole: Uint8Array): Pattern {
  // Files are full of zeros, so a search that begins with one is slow.
  const zeros = whole.findIndex((byte) => byte !== 0);
  return {
    encoding,
    needle: Buffer.from(whole.subarray(zeros)),
    confirm(bytes, at) {
      const [start, end] = [at - zeros, at - zeros + whole.length];
      if (start < 0 || !bytes.subarray(start, end).equals(whole)) return null;
      return whole.length < 8 && looksRandom(bytes.subarray(Math.max(0, start - 48), end + 48)) ? null : { start, end };
    },
  };
}

/** Any four bytes turn up in enough encrypted or compressed data. Half of such bytes have their top bit set, and few repeat. */
const looksRandom = (bytes: Buffer): boolean =>
  bytes.length >= 48 &&
  new Set(bytes).size > 0.7 * bytes.length &&
  bytes.filter((byte) => byte >= 128).length > 0.3 * bytes.length;
