/**
 * The fast path for one JSON line in the common shape, without allocation: fields in any order, optional white space,
 * integers of up to 15 digits, strings without escapes. A field's value is kept as its byte range and hash. The line
 * ends with a newline, which no token contains, so every loop over bytes stops there.
 */

import type { ListBuilder } from '../list-builder.ts';
import { isDigit, spells } from '../list-scan.ts';
import { hashByte, hashStart } from '../text-table.ts';
import { FAIL, INFO, INVOKE, OK, types } from './event-types.ts';
import { depthMax } from './json-text.ts';

export const NEWLINE = 10;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const MINUS = 0x2d;
const ZERO = 0x30;
const OPEN_LIST = 0x5b;
const CLOSE_LIST = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const COLON = 0x3a;

/** Field names, including the closing quote. */
const named = (name: string): Uint8Array => Buffer.from(`${name}"`);
const PROCESS = named('process');
const TYPE = named('type');
const TIME = named('time');
const F = named('f');
const KEY = named('key');
const VALUE = named('value');
const INDEX = named('index');
const ERROR = named('error');
const NODE = named('node');
/** By the number of the type. */
const typeNames = types.map(named);
const NULL: Uint8Array = Buffer.from('null');

/** More digits than this may not be exact. */
const digitsMax = 15;

/** The kinds of value that an operation can have. */
export const kinds = { none: 0, null: 1, integer: 2, text: 3, list: 4 } as const;

/** A text at `bytes[from, to)`. */
export interface Extent {
  from: number;
  /** -1 where there is none. */
  to: number;
  hash: number;
}

const noText = (): Extent => ({ from: 0, to: -1, hash: 0 });

export class CommonLine {
  process = -1;
  type = -1;
  time = NaN;
  index = -1;
  readonly f = noText();
  readonly key = noText();
  readonly error = noText();
  readonly node = noText();
  /** One of `kinds`. The value itself is in `integer` or `value`. */
  kind: number = kinds.none;
  integer = 0;
  readonly value = noText();

  /**
   * Reads the line at `bytes[start]`, and returns where the next one begins; -1 if the line has another shape or is
   * invalid.
   */
  read(bytes: Buffer, start: number, end: number, lists: ListBuilder | null): number {
    this.process = this.type = this.index = -1;
    this.time = NaN;
    this.f.to = this.key.to = this.error.to = this.node.to = -1;
    this.kind = kinds.none;
    let at = start;
    if (bytes[at++] !== OPEN_OBJECT) return -1;
    for (;;) {
      while (isSpace(bytes[at] as number)) at++;
      if (bytes[at++] !== QUOTE) return -1;
      const name = nameAt(bytes, at);
      if (name === null) return -1;
      at += name.length;
      while (isSpace(bytes[at] as number)) at++;
      if (bytes[at++] !== COLON) return -1;
      while (isSpace(bytes[at] as number)) at++;
      if (name === VALUE) at = this.#valueAt(bytes, at, end, lists);
      else if (name === PROCESS || name === TIME || name === INDEX) at = this.#numberAt(bytes, at, name);
      else if (name === TYPE) at = this.#typeAt(bytes, at);
      else at = this.#textAt(bytes, at, name);
      if (at < 0) return -1;
      while (isSpace(bytes[at] as number)) at++;
      const separator = bytes[at++];
      if (separator === CLOSE_OBJECT) break;
      if (separator !== COMMA) return -1;
    }
    while (isSpace(bytes[at] as number)) at++;
    if (bytes[at] !== NEWLINE || this.process < 0 || this.type < 0 || this.f.to < 0) return -1;
    return this.kind === kinds.none && this.type !== INVOKE ? -1 : at + 1;
  }

  #numberAt(bytes: Buffer, start: number, name: Uint8Array): number {
    let at = start;
    let whole = 0;
    for (let digit = bytes[at] as number; isDigit(digit); digit = bytes[++at] as number)
      whole = whole * 10 + digit - ZERO;
    const digits = at - start;
    if (digits === 0 || digits > (name === PROCESS ? 9 : digitsMax) || (digits > 1 && bytes[start] === ZERO)) return -1;
    if (name === PROCESS) this.process = whole;
    else if (name === TIME) this.time = whole;
    else this.index = whole;
    return at;
  }

  #typeAt(bytes: Buffer, at: number): number {
    if (bytes[at] !== QUOTE) return -1;
    const first = bytes[at + 1];
    const type = first === 0x6f ? OK : first === 0x66 ? FAIL : bytes[at + 3] === 0x76 ? INVOKE : INFO;
    const word = typeNames[type] as Uint8Array;
    this.type = type;
    return spells(bytes, at + 1, word) ? at + 1 + word.length : -1;
  }

  /** Reads a string, or an integer if the field is the key. */
  #textAt(bytes: Buffer, start: number, name: Uint8Array): number {
    const text = name === F ? this.f : name === KEY ? this.key : name === ERROR ? this.error : this.node;
    const isString = bytes[start] === QUOTE;
    let at = isString ? start + 1 : start;
    text.from = at;
    let hash = hashStart;
    let byte = bytes[at] as number;
    if (isString) {
      for (; byte !== QUOTE; byte = bytes[++at] as number) {
        if (byte === BACKSLASH || byte < 0x20) return -1;
        hash = hashByte(hash, byte);
      }
    } else {
      for (; isDigit(byte); byte = bytes[++at] as number) hash = hashByte(hash, byte);
      const digits = at - start;
      if (name !== KEY || digits === 0 || digits > digitsMax || (digits > 1 && bytes[start] === ZERO)) return -1;
    }
    text.to = at;
    text.hash = hash;
    return isString ? at + 1 : at;
  }

  #valueAt(bytes: Buffer, start: number, end: number, lists: ListBuilder | null): number {
    if (spells(bytes, start, NULL)) {
      this.kind = kinds.null;
      return start + NULL.length;
    }
    if (lists !== null) {
      this.kind = kinds.list;
      // If the list scanner gives up, the general parser reads or rejects the line.
      return this.type < 0 ? -1 : lists.scan(bytes, start, end, this.type === OK);
    }
    const isNegative = bytes[start] === MINUS;
    const digitsFrom = isNegative ? start + 1 : start;
    let at = digitsFrom;
    let whole = 0;
    for (let digit = bytes[at] as number; isDigit(digit); digit = bytes[++at] as number)
      whole = whole * 10 + digit - ZERO;
    const digits = at - digitsFrom;
    const isWhole = digits > 0 && digits <= digitsMax && (digits === 1 || bytes[digitsFrom] !== ZERO);
    if (isWhole && endsValue(bytes[at] as number)) {
      this.kind = kinds.integer;
      this.integer = isNegative ? 0 - whole : whole;
      return at;
    }
    const { value } = this;
    this.kind = kinds.text;
    value.from = start;
    value.to = valueEnd(bytes, start);
    return value.to;
  }
}

const isSpace = (byte: number): boolean => byte === 0x20 || byte === 0x09 || byte === 0x0d;

const endsValue = (byte: number): boolean => byte === COMMA || byte === CLOSE_OBJECT || isSpace(byte);

/** The name that begins at `at`, its closing quote included, or null for one that has no meaning here. */
function nameAt(bytes: Buffer, at: number): Uint8Array | null {
  let name: Uint8Array;
  switch (bytes[at]) {
    case 0x66:
      name = F;
      break;
    case 0x69:
      name = INDEX;
      break;
    case 0x6b:
      name = KEY;
      break;
    case 0x6e:
      name = NODE;
      break;
    case 0x70:
      name = PROCESS;
      break;
    case 0x74:
      name = bytes[at + 1] === 0x79 ? TYPE : TIME;
      break;
    case 0x76:
      name = VALUE;
      break;
    case 0x65:
      name = ERROR;
      break;
    default:
      return null;
  }
  return spells(bytes, at, name) ? name : null;
}

/** Where the value that begins at `at` ends, or -1. It need not be a valid one. */
function valueEnd(bytes: Buffer, at: number): number {
  let depth = 0;
  for (let i = at; ; i++) {
    const byte = bytes[i] as number;
    if (byte === QUOTE) {
      for (i++; bytes[i] !== QUOTE; i++) {
        if (bytes[i] === BACKSLASH) i++;
        if ((bytes[i] as number) < 0x20) return -1;
      }
    } else if (byte === OPEN_LIST || byte === OPEN_OBJECT) {
      if (++depth > depthMax) return -1;
    } else if (byte === CLOSE_LIST || byte === CLOSE_OBJECT) {
      if (depth === 0) return i;
      if (--depth === 0) return i + 1;
    } else if (depth === 0 && (byte === COMMA || isSpace(byte))) return i;
    else if (byte < 0x20 && byte !== 0x09 && byte !== 0x0d) return -1;
    if (depth === 0 && byte === QUOTE) return i + 1;
  }
}
