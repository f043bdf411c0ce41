/**
 * Patterns as section 5.4.1 of the Lua 5.1 manual defines them. They have no alternatives and no repeated groups, so a
 * pattern compiles to a flat list of items, and a match is a list of boundaries: item `i` covers the text from
 * `bounds[i]` to `bounds[i + 1]`. A capture is the text between two boundaries, and needs no state of its own.
 */

import { LibraryError } from './tokens.ts';
import { work } from './work.ts';

/** A text, or for `()` a position, counted from 1. */
export type Capture = string | number;

export interface Match {
  readonly from: number;
  readonly end: number;
  /** Empty if the pattern has none. */
  readonly captures: readonly Capture[];
}

/** The ends that an item can have: `first` is preferred, and then each position on the way to `last`. Null if it has none. */
type Ends = { readonly first: number; readonly last: number } | null;
type Item = (text: string, at: number, bounds: readonly number[]) => Ends;

/** The numbers of a capture's boundaries. `to` is undefined until its parenthesis is closed. */
interface Group {
  readonly from: number;
  to?: number;
  readonly isPosition: boolean;
}

interface Compiled {
  readonly items: Item[];
  readonly groups: Group[];
}

/** Each pair of characters is a range, as in the C locale. */
const classRanges: Readonly<Record<string, string>> = {
  a: 'AZaz',
  c: '\0\x1f\x7f\x7f',
  d: '09',
  l: 'az',
  p: '!/:@[`{~',
  s: '\t\r  ',
  u: 'AZ',
  w: '09AZaz',
  x: '09AFaf',
  z: '\0\0',
};

/** By byte: 1 for a member. */
type ByteSet = Uint8Array;

const complement = (set: ByteSet): ByteSet => set.map((bit) => 1 - bit);

function inRanges(ranges: string): ByteSet {
  const set = new Uint8Array(256);
  for (let i = 0; i < ranges.length; i += 2) set.fill(1, ranges.charCodeAt(i), ranges.charCodeAt(i + 1) + 1);
  return set;
}

/** The bytes of `x`, `%x` or `x-y`. */
function bytesOfMember(member: string): ByteSet {
  const last = member.slice(-1);
  if (member.length !== 2) return inRanges(member.charAt(0) + last);
  const ranges = classRanges[last.toLowerCase()];
  if (ranges === undefined) return inRanges(last + last);
  return last in classRanges ? inRanges(ranges) : complement(inRanges(ranges));
}

function bytesOfClass(source: string): ByteSet {
  if (source === '.') return inRanges('\0\xff');
  if (!source.startsWith('[')) return bytesOfMember(source);
  const isNegated = source.startsWith('[^');
  const members = Array.from(source.slice(isNegated ? 2 : 1, -1).matchAll(/%.|.-.|./gs), ([one]) => bytesOfMember(one));
  const union = inRanges('').map((_, byte) => Number(members.some((member) => member[byte] === 1)));
  return isNegated ? complement(union) : union;
}

const only = (end: number): Ends => ({ first: end, last: end });

function repetition(set: ByteSet, quantifier: string): Item {
  const least = quantifier === '' || quantifier === '+' ? 1 : 0;
  const most = quantifier === '' || quantifier === '?' ? 1 : Infinity;
  const isEverything = !set.includes(0);
  return (text, at) => {
    const limit = Math.min(text.length, at + most);
    let end = isEverything ? limit : at;
    while (end < limit && set[text.charCodeAt(end)] === 1) end++;
    if (!isEverything) work.add((end - at) >> 4);
    if (end < at + least) return null;
    return quantifier === '-' ? { first: at, last: end } : { first: end, last: at + least };
  };
}

const balanced =
  (pair: string): Item =>
  (text, at) => {
    if (text[at] !== pair[0]) return null;
    let depth = 1;
    let end = at + 1;
    for (; depth > 0 && end < text.length; end++) depth += text[end] === pair[1] ? -1 : Number(text[end] === pair[0]);
    work.add((end - at) >> 4);
    return depth === 0 ? only(end) : null;
  };

/** `%f`, which only later manuals describe. Beyond both ends of the text there is a zero byte. */
const frontier =
  (set: ByteSet): Item =>
  (text, at) =>
    set[text.charCodeAt(at - 1) || 0] === 0 && set[text.charCodeAt(at) || 0] === 1 ? only(at) : null;

/** Redis reports a malformed item only if the items before it match. */
const malformed =
  (message: string): Item =>
  () => {
    throw new LibraryError(message);
  };

function captureOf({ from, to, isPosition }: Group, text: string, bounds: readonly number[]): Capture {
  if (to === undefined) throw new LibraryError('unfinished capture');
  return isPosition ? (bounds[from] as number) + 1 : text.slice(bounds[from], bounds[to]);
}

function backReference(group: Group | undefined): Item {
  if (group?.to === undefined) return malformed('invalid capture index');
  return (text, at, bounds) => {
    const copy = captureOf(group, text, bounds);
    return typeof copy === 'string' && text.startsWith(copy, at) ? only(at + copy.length) : null;
  };
}

const capturesMax = 32;

function openGroup({ items, groups }: Compiled, isPosition: boolean): Item | null {
  groups.push({ from: items.length, isPosition, ...(isPosition && { to: items.length }) });
  return groups.length > capturesMax ? malformed('too many captures') : null;
}

function closeGroup({ items, groups }: Compiled): Item | null {
  const innermost = groups.findLast(({ to }) => to === undefined);
  if (innermost === undefined) return malformed('invalid pattern capture');
  innermost.to = items.length;
  return null;
}

/** A `]` right after the opening is a member. */
const bracketed = String.raw`\[(?:\^|(?!\^))(?:%.|[^%])(?:%.|[^%\]])*\]`;

/** Makes the item for a piece of syntax, from the groups of its expression. Null if it covers no text and can't fail. */
type Rule = readonly [syntax: RegExp, make: (parts: readonly string[], compiled: Compiled) => Item | null];

/** The first rule that fits applies. */
const grammar: readonly Rule[] = [
  [/^\((\)?)/, ([closing], compiled) => openGroup(compiled, closing !== '')],
  [/^\)/, (_, compiled) => closeGroup(compiled)],
  [/^\$$/, () => (text, at) => (at === text.length ? only(at) : null)],
  [/^%(\d)/, ([digit], { groups }) => backReference(groups[Number(digit) - 1])],
  [/^%b(..)/s, ([pair = '']) => balanced(pair)],
  [new RegExp(`^%f(${bracketed})`, 's'), ([set = '']) => frontier(bytesOfClass(set))],
  [
    new RegExp(`^(${bracketed}|%[^bf]|[^%[])([*+?-]?)`, 's'),
    ([source = '', quantifier = '']) => repetition(bytesOfClass(source), quantifier),
  ],
  [/^(?:%f)?\[.*/s, () => malformed("malformed pattern (missing ']')")],
  [/^%b/, () => malformed('unbalanced pattern')],
  [/^%f/, () => malformed("missing '[' after '%f' in pattern")],
  [/^%/, () => malformed("malformed pattern (ends with '%')")],
];

function compile(pattern: string): Compiled {
  const compiled: Compiled = { items: [], groups: [] };
  // A pattern can't contain a zero byte: it ends there.
  let [rest = ''] = pattern.split('\0', 1);
  while (rest !== '') {
    const [syntax, make] = grammar.find(([one]) => one.test(rest)) as Rule;
    const [source, ...parts] = syntax.exec(rest) as RegExpExecArray;
    const item = make(parts, compiled);
    if (item !== null) compiled.items.push(item);
    rest = rest.slice(source.length);
  }
  return compiled;
}

/** Counts through the boundaries like an odometer: when an item fails, the latest boundary that can still move does. */
function boundsOf(items: readonly Item[], text: string, firstStart: number, lastStart: number): number[] | null {
  const bounds = [firstStart];
  const limits = [lastStart];
  for (let i = 0; i < items.length;) {
    work.add(1);
    const ends = (items[i] as Item)(text, bounds[i] as number, bounds);
    if (ends === null) {
      while (i >= 0 && bounds[i] === limits[i]) i--;
      if (i < 0) return null;
      const bound = bounds[i] as number;
      bounds[i] = bound + Math.sign((limits[i] as number) - bound);
    } else {
      i++;
      bounds[i] = ends.first;
      limits[i] = ends.last;
    }
  }
  return bounds;
}

const cache = new Map<string, Compiled>();
const cacheMax = 200;

/** The first match that begins at `start` or later. Each character of the strings is one byte. */
export function find(text: string, pattern: string, start: number): Match | null {
  if (start > text.length) return null;
  const isAnchored = pattern.startsWith('^');
  if (cache.size > cacheMax) cache.clear();
  const compiled = cache.getOrInsertComputed(pattern, () => compile(pattern.slice(Number(isAnchored))));
  const bounds = boundsOf(compiled.items, text, start, isAnchored ? start : text.length);
  if (bounds === null) return null;
  const captures = compiled.groups.map((group) => captureOf(group, text, bounds));
  return { from: bounds[0] as number, end: bounds.at(-1) as number, captures };
}

/** What `match`, `gmatch` and `gsub` use: the whole match stands in for the captures of a pattern that has none. */
export const capturesOrMatch = (text: string, { from, end, captures }: Match): readonly Capture[] =>
  captures.length > 0 ? captures : [text.slice(from, end)];
