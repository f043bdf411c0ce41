/**
 * Arranges the values of a key with appends as a tree. Each value starts from a put or the initial value, and grows by
 * appended strings. The result of a get is split into these strings, provided that the split is unique. That reveals
 * the value before each of those appends.
 */

import { addTo } from '../../../../src/core/arrays.ts';
import { ABSENT, outcomes } from '../../../../src/history/columns.ts';
import type { Json } from '../../../../src/history/operation.ts';
import { kvCalls } from '../../../models/vocabulary.ts';
import type { Part } from '../../part.ts';
import { NO_VALUE } from '../register/operations.ts';

/** The operations on a key, as indices in the part. Gets without a result are omitted. */
export interface KeyOperations {
  readonly part: Part;
  readonly initial: string | null;
  readonly gets: readonly number[];
  readonly appends: readonly number[];
  /** Puts and deletes. */
  readonly puts: readonly number[];
}

/** A string says why the method does not apply. */
export function keyOperationsOf(part: Part, initial: Json): KeyOperations | string {
  if (initial !== null && typeof initial !== 'string') return 'its initial value is not a string';
  const gets: number[] = [];
  const appends: number[] = [];
  const puts: number[] = [];
  for (let i = 0; i < part.count; i++) {
    const call = kvCalls.known(part.columns.names[part.f[i] as number] as string);
    if (call === 'append') appends.push(i);
    else if (call === 'get') {
      if (part.outcome[i] === outcomes.ok) gets.push(i);
    } else if (call === 'cas') return 'it has compare-and-set besides appends';
    else {
      if (call === 'put' && part.input[i] !== ABSENT && typeof inputOf(part, i) !== 'string') {
        return 'a put wrote a value that is not a string';
      }
      puts.push(i);
    }
  }
  return { part, initial, gets, appends, puts };
}

export const outputOf = ({ columns, output }: Part, i: number): Json => columns.values[output[i] as number] as Json;
/** What was put or appended; a delete puts null, which is its input. */
export const inputOf = ({ columns, input }: Part, i: number): Json => columns.values[input[i] as number] as Json;

/** Values are numbered; 0 is the initial one. */
export interface Values {
  readonly kind: 'values';
  /** By value: the value before its last append; `NO_VALUE` for one that was put. */
  readonly before: readonly number[];
  /** By value: the string that was appended last; for a value that was put, the entire string. */
  readonly last: readonly (string | null)[];
  /** By value: a get that shows it or an extension of it; -1 if none does. */
  readonly shownBy: readonly number[];
  /** By string that was appended: the values that end with it. */
  readonly endingWith: ReadonlyMap<string, readonly number[]>;
  /** By string that was put: its value. */
  readonly put: ReadonlyMap<string | null, number>;
  /** The empty value, or `NO_VALUE` if the key was never empty. */
  readonly empty: number;
  /** Observed values that were put, but could also result from an append to the empty value. */
  readonly appendedOrPut: ReadonlySet<number>;
  /** By index in `gets`: the value that it returned. */
  readonly got: Int32Array;
}

/** `get` returned an impossible value: it begins with `strings`, and continues with no string that was appended. */
export interface ImpossibleValue {
  readonly kind: 'impossible';
  readonly get: number;
  readonly strings: readonly (string | null)[];
}

/** The work limit for splitting, in substring look-ups. */
const cutsMax = 1e8;

export function valuesOf({ part, initial, gets, appends, puts }: KeyOperations): Values | ImpossibleValue | string {
  const before: number[] = [];
  const last: (string | null)[] = [];
  const shownBy: number[] = [];
  const grown: Map<string, number>[] = [];
  const endingWith = new Map<string, number[]>();
  const put = new Map<string | null, number>();
  const add = (from: number, string: string | null): number => {
    last.push(string);
    shownBy.push(-1);
    grown.push(new Map());
    return before.push(from) - 1;
  };
  put.set(initial, add(NO_VALUE, initial));
  for (const i of puts) {
    const value = inputOf(part, i) as string | null;
    if (!put.has(value)) put.set(value, add(NO_VALUE, value));
  }
  const strings = new Set(appends.map((i) => inputOf(part, i) as string));
  if (strings.has('')) return 'an empty string was appended';
  const appendLengths = lengthsOf(strings);
  const longestAppend = appendLengths.at(-1) ?? 0;
  const putLengths = lengthsOf([...put.keys()].filter((value) => value !== null && value !== ''));
  const empty = put.get('') ?? put.get(null) ?? NO_VALUE;
  const appendedOrPut = new Set<number>();
  const isEmptyClear = !(put.has('') && put.has(null));

  const grow = (from: number, string: string): number => {
    const known = grown[from]?.get(string);
    if (known !== undefined) return known;
    const value = add(from, string);
    grown[from]?.set(string, value);
    addTo(endingWith, string, value);
    return value;
  };
  let cuts = 0;
  const ambiguous = 'its values can be split into appended strings in several ways';
  const tooLong = 'its values are too long';
  /** By root value: the longest text split so far. Most other texts extend it. */
  const latest = new Map<number, { readonly text: string; readonly value: number }>();
  /**
   * Splits a non-empty text and returns its value. If the result is not `complete`, the value is that of the prefix
   * that could be split.
   */
  const cut = (text: string): { readonly value: number; readonly complete: boolean } | string => {
    const heads = matching(text, 0, putLengths, put);
    const firsts = empty === NO_VALUE ? [] : matching(text, 0, appendLengths, strings);
    const [head] = heads;
    const [first] = firsts;
    const isEither = head !== undefined && head === first;
    if (heads.length > 1 || firsts.length > 1 || (firsts.length > 0 && !isEmptyClear)) return ambiguous;
    if (head !== undefined && first !== undefined && !isEither) return ambiguous;
    if (head === undefined && first === undefined) return { value: NO_VALUE, complete: false };
    const start = head === undefined ? empty : (put.get(head) as number);
    if (isEither) appendedOrPut.add(start);
    let value = start;
    let at = head?.length ?? 0;
    const known = latest.get(start);
    if (known !== undefined && text.startsWith(known.text)) {
      ({ value } = known);
      at = known.text.length;
      // Split the end again: a longer string may match there, now that the text goes on.
      while (value !== start && at > known.text.length - longestAppend) {
        at -= (last[value] as string).length;
        value = before[value] as number;
      }
    }
    while (at < text.length) {
      cuts += appendLengths.length;
      if (cuts > cutsMax) return tooLong;
      const [string, ...others] = matching(text, at, appendLengths, strings);
      if (string === undefined) return { value, complete: false };
      if (others.length > 0) return ambiguous;
      value = grow(value, string);
      at += string.length;
    }
    latest.set(start, { text, value });
    return { value, complete: true };
  };

  const got = new Int32Array(gets.length);
  const byNumber = new Map<number, number>();
  for (const index of shortestFirst(part, gets)) {
    const get = gets[index] as number;
    const number = part.output[get] as number;
    let value = byNumber.get(number);
    if (value === undefined) {
      const text = outputOf(part, get);
      if (text === null || text === '') value = put.get(text) ?? NO_VALUE;
      else if (typeof text !== 'string') value = NO_VALUE;
      else {
        const result = cut(text);
        if (typeof result === 'string') return result;
        if (!result.complete) {
          const strings: (string | null)[] = [];
          for (let at = result.value; at !== NO_VALUE; at = before[at] as number) strings.push(last[at] ?? null);
          return { kind: 'impossible', get, strings };
        }
        ({ value } = result);
      }
      if (value === NO_VALUE) return { kind: 'impossible', get, strings: [] };
      byNumber.set(number, value);
      for (let at = value; at !== NO_VALUE && shownBy[at] === -1; at = before[at] as number) shownBy[at] = get;
    }
    got[index] = value;
  }
  return { kind: 'values', before, last, shownBy, endingWith, put, empty, appendedOrPut, got };
}

/** The strings among `all` that occur in `text` at offset `at`. */
const matching = (text: string, at: number, lengths: readonly number[], all: { has(string: string): boolean }) =>
  lengths
    .filter((length) => at + length <= text.length)
    .map((length) => text.slice(at, at + length))
    .filter((string) => all.has(string));

/** The indices in `gets`, sorted by the length of the result. */
function shortestFirst(part: KeyOperations['part'], gets: KeyOperations['gets']): readonly number[] {
  const textLength = (index: number): number => {
    const value = outputOf(part, gets[index] as number);
    return typeof value === 'string' ? value.length : 0;
  };
  return [...gets.keys()].sort((a, b) => textLength(a) - textLength(b));
}

function lengthsOf(strings: Iterable<string | null>): readonly number[] {
  const lengths = new Set<number>();
  for (const string of strings) if (string !== null) lengths.add(string.length);
  return [...lengths].sort((a, b) => a - b);
}
