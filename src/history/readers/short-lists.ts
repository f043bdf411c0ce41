/**
 * Parses values such as `[["send",3,[7,12]]]` directly from bytes. A long history has millions of them, and for each a call
 * of `JSON.parse` costs more than the parsing itself.
 */

import { isDigit } from '../list-scan.ts';
import type { Json } from '../operation.ts';
import { hashBytes } from '../text-table.ts';

/**
 * A copy of `items[from, to)` without spare capacity, which is 17 items in an array that grew by `push`. V8 notices that the
 * arrays of a literal stay alive, and then allocates them where its garbage collector need not move them.
 */
export function compactList(items: readonly Json[], from = 0, to = items.length): Json[] {
  if (to - from === 1) return [items[from] as Json];
  if (to - from === 2) return [items[from] as Json, items[from + 1] as Json];
  if (to - from === 3) return [items[from] as Json, items[from + 1] as Json, items[from + 2] as Json];
  return items.slice(from, to);
}

const recentWords = new Array<string>(1024).fill('');
const wordLengthMax = 32;

/** Decodes `bytes[from, to)`. A short ASCII text that recurs is mostly the same string, which saves time and memory. */
export function wordAt(bytes: Buffer, from: number, to: number): string {
  if (to - from > wordLengthMax) return bytes.toString('utf8', from, to);
  const slot = hashBytes(bytes, from, to) & (recentWords.length - 1);
  const recent = recentWords[slot] as string;
  let isSame = recent.length === to - from;
  for (let at = from; isSame && at < to; at++)
    isSame = (bytes[at] as number) < 0x80 && bytes[at] === recent.charCodeAt(at - from);
  return isSame ? recent : (recentWords[slot] = bytes.toString('utf8', from, to));
}

const OPEN = 0x5b;
const CLOSE = 0x5d;
const COMMA = 0x2c;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const SPACE = 0x20;
const ZERO = 0x30;
const bytesMax = 64;
const digitsMax = 15;

/** The items of the open lists, and where those of each list begin. */
const items = new Array<Json>(bytesMax).fill(null);
const starts = new Int32Array(bytesMax);

/**
 * The short JSON list in `bytes[from, to)`, if it has only lists, natural numbers and strings without escapes, and no white
 * space between them. Undefined for any other text, valid or not.
 */
export function shortList(bytes: Buffer, from: number, to: number): Json | undefined {
  if (to - from > bytesMax || bytes[from] !== OPEN) return undefined;
  let count = 0;
  let depth = 0;
  for (let at = from; at < to; at++) {
    const first = at;
    if (bytes[at] === OPEN) {
      starts[depth++] = count;
      continue;
    }
    if (bytes[at] === QUOTE) {
      for (at++; at < to && bytes[at] !== QUOTE; at++)
        if (bytes[at] === BACKSLASH || (bytes[at] as number) < SPACE) return undefined;
      items[count++] = wordAt(bytes, first + 1, at++);
    } else {
      let number = 0;
      for (; at < to && isDigit(bytes[at] as number); at++) number = 10 * number + ((bytes[at] as number) - ZERO);
      if (at === first || at - first > digitsMax || (at - first > 1 && bytes[first] === ZERO)) return undefined;
      items[count++] = number;
    }
    for (; at < to && bytes[at] === CLOSE; at++) {
      const start = starts[--depth] as number;
      const list = compactList(items, start, count);
      if (depth === 0) return at + 1 === to ? list : undefined;
      items[start] = list;
      count = start + 1;
    }
    if (bytes[at] !== COMMA) return undefined;
  }
  return undefined;
}
