/** A strict JSON parser (RFC 8259) that reports the offset of errors and loses no digits of integers. */

import { historyLimits } from '../limits.ts';
import type { Json } from '../operation.ts';
import { Fields, type Field } from './fields.ts';
import { copiedLengthMax } from './name-cache.ts';
import { OverLimit, SyntaxProblem } from './problem.ts';

const QUOTE = 0x22;
const COMMA = 0x2c;
const ZERO = 0x30;
const BACKSLASH = 0x5c;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const OPEN_LIST = 0x5b;
const CLOSE_LIST = 0x5d;
const COLON = 0x3a;
const LETTER_F = 0x66;
const LETTER_N = 0x6e;
const LETTER_T = 0x74;

/** A float rounds no number of this many characters. */
export const exactLength = 15;

/** The field with that value, which was written as `text`. */
export const fieldOf = (value: Json, at: number, text: string): Field =>
  typeof value === 'number' && text.length > exactLength && /^\d+\.\d+$/.test(text)
    ? { value, at, digits: text }
    : { value, at };

/** Deeper nesting than this is refused. */
export const depthMax = historyLimits.depth;

/** Parses `text`, which may have white space around it. Throws a SyntaxProblem. */
export function parseJson(text: string): Json {
  const cursor = { text, at: 0 };
  const value = valueAt(cursor, 0);
  atEnd(cursor);
  return value;
}

/** Parses `text` as an object and returns its fields. Of duplicate names the last wins. Throws a SyntaxProblem. */
export function parseFields(text: string): Fields {
  const cursor = { text, at: 0 };
  const names: string[] = [];
  const fields: Field[] = [];
  if (nextCode(cursor) !== OPEN_OBJECT) throw new SyntaxProblem(cursor.at, 'an operation as a JSON object');
  for (let goesOn = opens(cursor, anObject); goesOn; goesOn = continues(cursor, anObject)) {
    names.push(memberName(cursor));
    nextCode(cursor);
    const { at } = cursor;
    const value = valueAt(cursor, 1);
    const isExact = typeof value !== 'number' || cursor.at - at <= exactLength;
    fields.push(isExact ? { value, at } : fieldOf(value, at, text.slice(at, cursor.at)));
  }
  atEnd(cursor);
  return new Fields(names, fields);
}

interface Cursor {
  readonly text: string;
  at: number;
}

function atEnd(cursor: Cursor): void {
  if (nextCode(cursor) !== END) throw new SyntaxProblem(cursor.at, 'the end of the line');
}

const END = -1;

/** Skips white space, and returns the code of the next character, or `END`. */
function nextCode(cursor: Cursor): number {
  const { text } = cursor;
  for (; cursor.at < text.length; cursor.at++) {
    const code = text.charCodeAt(cursor.at);
    if (code !== 32 && code !== 9 && code !== 10 && code !== 13) return code;
  }
  return END;
}

function valueAt(cursor: Cursor, depth: number): Json {
  const code = nextCode(cursor);
  if (depth > depthMax) throw new OverLimit(cursor.at, `at most ${depthMax} levels of nested lists and objects`);
  if (code === QUOTE) return string(cursor);
  if (code === OPEN_OBJECT) return objectAt(cursor, depth);
  if (code === OPEN_LIST) return listAt(cursor, depth);
  if (code === LETTER_N) return literal(cursor, 'null', null);
  if (code === LETTER_T) return literal(cursor, 'true', true);
  return code === LETTER_F ? literal(cursor, 'false', false) : number(cursor);
}

function objectAt(cursor: Cursor, depth: number): Json {
  const object: Record<string, Json> = {};
  for (let goesOn = opens(cursor, anObject); goesOn; goesOn = continues(cursor, anObject)) {
    const name = memberName(cursor);
    const value = valueAt(cursor, depth + 1);
    // An assignment to this name would set the prototype.
    if (name !== '__proto__') object[name] = value;
    else Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true });
  }
  return object;
}

function listAt(cursor: Cursor, depth: number): Json {
  const items: Json[] = [];
  for (let goesOn = opens(cursor, aList); goesOn; goesOn = continues(cursor, aList))
    items.push(valueAt(cursor, depth + 1));
  return items;
}

/** Reads a field's name and the colon after it. */
function memberName(cursor: Cursor): string {
  if (nextCode(cursor) !== QUOTE) throw new SyntaxProblem(cursor.at, 'a field name in double quotes');
  const name = fieldName(cursor);
  if (nextCode(cursor) !== COLON) throw new SyntaxProblem(cursor.at, '":"');
  cursor.at++;
  return name;
}

interface Container {
  /** The code of its closing bracket, and that bracket in quotes. */
  readonly close: number;
  readonly closing: string;
  readonly element: string;
}

const anObject: Container = { close: CLOSE_OBJECT, closing: '"}"', element: 'a field name in double quotes' };
const aList: Container = { close: CLOSE_LIST, closing: '"]"', element: 'a value' };

/** Reads the opening bracket at the cursor, and returns whether an element follows. If not, it reads the closing one. */
function opens(cursor: Cursor, { close, closing, element }: Container): boolean {
  cursor.at++;
  const code = nextCode(cursor);
  if (code === END) throw new SyntaxProblem(cursor.at, `${element} or ${closing}`);
  if (code === close) cursor.at++;
  return code !== close;
}

/** Reads the comma or the closing bracket after an element, and returns whether another element follows. */
function continues(cursor: Cursor, { close, closing }: Container): boolean {
  const code = nextCode(cursor);
  if (code !== COMMA && code !== close) throw new SyntaxProblem(cursor.at, `"," or ${closing}`);
  const separator = cursor.at++;
  if (code === close) return false;
  if (nextCode(cursor) === close) throw new SyntaxProblem(separator, `no comma before ${closing}`, 'one');
  return true;
}

const escape = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
const cutEscape = /\\(?:u[0-9a-fA-F]{0,3})?$/y;

function string(cursor: Cursor): string {
  const { text, at } = cursor;
  let end = at + 1;
  let hasEscapes = false;
  for (;;) {
    const code = text.charCodeAt(end);
    if (code === 0x22) break;
    if (code === 0x5c) {
      escape.lastIndex = cutEscape.lastIndex = end;
      if (cutEscape.test(text)) throw new SyntaxProblem(text.length, 'a closing double quote');
      if (!escape.test(text)) throw new SyntaxProblem(end, 'an escape such as \\n, \\" or \\u00e9');
      end = escape.lastIndex;
      hasEscapes = true;
    } else if (code >= 0x20) end++;
    else if (end >= text.length) throw new SyntaxProblem(end, 'a closing double quote');
    else throw new SyntaxProblem(end, 'no unescaped control characters in a string');
  }
  cursor.at = end + 1;
  if (!hasEscapes && end - at - 1 <= copiedLengthMax) return text.slice(at + 1, end);
  return JSON.parse(text.slice(at, end + 1)) as string;
}

/** Names of fields that occurred before, by a hash of their first two characters. */
const knownNames = new Array<string>(1024).fill('');
const knownLengthMax = 64;

/** Records repeat their names. To return the same string saves making it, and hashing it in each map that gets it. */
function fieldName(cursor: Cursor): string {
  const { text, at } = cursor;
  const slot = (31 * text.charCodeAt(at + 1) + text.charCodeAt(at + 2)) & (knownNames.length - 1);
  const known = knownNames[slot] as string;
  if (text.charCodeAt(at + 1 + known.length) === QUOTE && text.startsWith(known, at + 1)) {
    cursor.at = at + known.length + 2;
    return known;
  }
  const name = string(cursor);
  const hasEscapes = cursor.at - at - 2 !== name.length;
  if (!hasEscapes && name.length <= knownLengthMax) knownNames[slot] = name;
  return name;
}

function literal(cursor: Cursor, word: string, value: Json): Json {
  const { text, at } = cursor;
  if (!text.startsWith(word, at)) throw wrong(cursor, word);
  cursor.at = at + word.length;
  return value;
}

const numberToken = /-?(?:0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?/y;

const isDigit = (code: number): boolean => code >= ZERO && code <= ZERO + 9;

/** The most common kind of number: `text[from, to)`, if that is only a few digits. Otherwise -1. */
export function smallInteger(text: string, from: number, to: number): number {
  const digits = to - from;
  if (digits === 0 || digits > exactLength || (digits > 1 && text.charCodeAt(from) === ZERO)) return -1;
  let value = 0;
  for (let at = from; at < to; at++) {
    const code = text.charCodeAt(at);
    if (!isDigit(code)) return -1;
    value = 10 * value + code - ZERO;
  }
  return value;
}

function number(cursor: Cursor): Json {
  const { text, at } = cursor;
  let end = at;
  while (end < text.length && isDigit(text.charCodeAt(end))) end++;
  const next = end < text.length ? text.charCodeAt(end) : END;
  const small = next === COMMA || next === CLOSE_OBJECT || next === CLOSE_LIST ? smallInteger(text, at, end) : -1;
  if (small >= 0) {
    cursor.at = end;
    return small;
  }
  numberToken.lastIndex = at;
  const match = numberToken.exec(text);
  if (match === null) throw wrong(cursor);
  const [token, fraction, exponent] = match;
  checkDigits(token, at);
  const follows = text[at + token.length];
  if (follows !== undefined && !',]} \t\r\n'.includes(follows)) {
    throw new SyntaxProblem(at + token.length, 'the end of a number');
  }
  cursor.at = at + token.length;
  if (fraction === undefined && exponent === undefined) return exactInteger(token);
  const value = Number(token);
  if (!Number.isFinite(value)) throw new SyntaxProblem(at, 'a number of at most 1.8e308');
  return value;
}

/** Throws for a number that is too long to convert. */
export function checkDigits(token: string, at: number): void {
  if (token.length > historyLimits.digits)
    throw new OverLimit(at, `a number of at most ${historyLimits.digits} digits`);
}

/** The error for a position where no value starts. At the end of the text, the value may just be truncated. */
function wrong({ text, at }: Cursor, word?: string): SyntaxProblem {
  const rest = text.slice(at);
  const cut = word === undefined ? /^-?$/.test(rest) : word.startsWith(rest);
  return new SyntaxProblem(cut ? text.length : at, 'a value');
}

/** The integer with these decimal digits and sign. */
export function exactInteger(digits: string): Json {
  const value = Number(digits);
  if (Number.isSafeInteger(value)) return value === 0 ? 0 : value;
  const plain = digits.startsWith('+') ? digits.slice(1) : digits;
  return String(value) === plain ? value : BigInt(plain);
}

/** The decimal number with these digits: `{"decimal": "…"}` where a float would round it. */
export function exactDecimal(digits: string): Json {
  const value = Number(digits);
  return significant(digits) === significant(String(value)) ? value : { decimal: digits };
}

/** Digits without their sign and zeros around them, and the power of ten of the last: the same for equal decimals. */
function significant(text: string): string {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] =
    /^([+-]?)(\d+)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/.exec(text) ?? [];
  const digits = (whole + fraction).replace(/^0+/, '');
  const trimmed = digits.replace(/0+$/, '');
  if (trimmed === '') return '0';
  return `${sign === '-' ? '-' : ''}${trimmed}e${Number(exponent) - fraction.length + digits.length - trimmed.length}`;
}

/** Where the object or list that begins at `at` ends, or -1 where it goes on after `to`. */
export function valueEnd(bytes: Buffer, at: number, to: number): number {
  let depth = 0;
  for (let i = at; i < to; i++) {
    const byte = bytes[i];
    if (byte === QUOTE) {
      for (i++; i < to && bytes[i] !== QUOTE; i++) if (bytes[i] === BACKSLASH) i++;
    } else if (byte === OPEN_OBJECT || byte === OPEN_LIST) depth++;
    else if ((byte === CLOSE_OBJECT || byte === CLOSE_LIST) && --depth === 0) return i + 1;
  }
  return -1;
}

/** Like `valueEnd` for an object, but ignores unbalanced lists inside it. */
export function objectEnd(bytes: Buffer, at: number, to: number): number {
  let depth = 0;
  for (let i = at; i < to; i++) {
    const byte = bytes[i];
    if (byte === QUOTE) {
      for (i++; i < to && bytes[i] !== QUOTE; i++) if (bytes[i] === BACKSLASH) i++;
    } else if (byte === OPEN_OBJECT) depth++;
    else if (byte === CLOSE_OBJECT && --depth === 0) return i + 1;
  }
  return -1;
}
