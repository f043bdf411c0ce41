/** Truncates long values and operations, keeping the parts that a violation is about. */

import type { ViolationSubject } from '../../src/history/violation-subject.ts';
import type { Json, Operation } from '../../src/history/operation.ts';
import {
  count,
  isReadsAndWrites,
  listLengthMax,
  operation,
  readOrWrite,
  shorten,
  shortenMiddle,
  value,
  type ReadOrWrite,
} from './values.ts';
import { shortenSql } from './sql.ts';
import { isFields, isList } from '../../src/core/json.ts';
import { isOwnCall } from '../../src/workloads/service/calls.ts';

/** The keys, values and other names of a subject, as they are formatted. */
export const namesOf = ({ keys = [], nodes = [], values = [], topics = [] }: ViolationSubject): ReadonlySet<string> =>
  new Set([...keys, ...nodes, ...values.map(value), ...topics.flatMap((topic) => topic.split(' '))]);

/** The first element that the wrong result lacks, formatted. */
export const missedIn = ({ missing: [first] = [] }: ViolationSubject = {}): string | null =>
  first === undefined ? null : value(first);

/** The place of the first item that has one of these texts, or -1. Integers are not formatted: there may be millions. */
function placeOfAny(list: readonly Json[], texts: ReadonlySet<string>): number {
  const numbers = new Set<Json>([...texts].map(Number).filter((one) => texts.has(String(one))));
  return list.findIndex((item) => (Number.isSafeInteger(item) ? numbers.has(item) : texts.has(value(item))));
}

/**
 * Formats a list in about `max` characters: either as lacking the missing value, or as the part around the value that
 * `about` names. Null if it refers to nothing in the list.
 */
export function listAbout(list: readonly Json[], about: ViolationSubject, max: number): string | null {
  const missed = missedIn(about);
  const place = placeOfAny(list, missed === null ? namesOf(about) : new Set([missed]));
  if (place < 0) return missed === null ? null : `${count(list.length, 'value')} without ${missed}`;
  let [from, to] = [place, place + 1];
  const part = (): string =>
    `[${from > 0 ? '… ' : ''}${list.slice(from, to).map(value).join(' ')}${to < list.length ? ' …' : ''}]`;
  let fits = part();
  while (from > 0 || to < list.length) {
    // Grow the window evenly on both sides, as far as the list allows.
    if (to === list.length || (from > 0 && place - from < to - place)) from--;
    else to++;
    if (part().length > max) break;
    fits = part();
  }
  return fits;
}

/** `text` ends with the value `held`. Shortens that value if it is a long list. */
function endingAbout(text: string, held: Json, about: ViolationSubject, max: number): string {
  if (text.length <= max || !Array.isArray(held)) return text;
  const before = text.slice(0, text.length - value(held).length);
  const few = text.endsWith(value(held)) ? listAbout(held as readonly Json[], about, max - before.length) : null;
  return few === null ? text : `${before}${few}`;
}

/** Keeps `most` fields or elements at each level, preferring those with a named word. An ellipsis stands for the others. */
function partAbout(json: Json, named: ReadonlySet<string>, most: number): Json {
  if (typeof json !== 'object' || json === null) return json;
  const entries: readonly (readonly [string, Json])[] = Object.entries(json);
  const score = ([name, part]: readonly [string, Json]): number =>
    2 * Number(isFields(json) && named.has(name)) +
    Number(
      value(part)
        .split(/[^\p{L}\p{N}_./-]+/u)
        .some((word) => named.has(word)),
    );
  const kept = new Set(entries.toSorted((a, b) => score(b) - score(a)).slice(0, isFields(json) ? most : most + 1));
  const parts = entries.flatMap((entry, i): readonly (readonly [string, Json])[] => {
    if (kept.has(entry)) return [[entry[0], partAbout(entry[1], named, most)]];
    return i === 0 || kept.has(entries[i - 1] ?? entry) ? [['…', '…']] : [];
  });
  return isFields(json) ? Object.fromEntries(parts) : parts.map(([, part]) => part);
}

/**
 * Formats an operation in about `max` characters. A long transaction keeps the micro-operations on keys that
 * `about` names; a long list keeps the part that it names.
 */
export function operationAbout(
  { invocation, completion }: { readonly invocation: Operation; readonly completion: Operation | null },
  about: ViolationSubject,
  max: number,
  keyed: boolean,
): string {
  const whole = operation(invocation, completion, keyed);
  const answer = completion?.type === 'ok' ? completion.value : undefined;
  const done = answer ?? invocation.value;
  if (whole.length <= max) return whole;
  const hasFields =
    isFields(done) ||
    (isList(done) && done.length <= listLengthMax && done.every(isFields) && listAbout(done, about, max) === null);
  if (completion !== null && done === answer && hasFields && !isOwnCall(invocation.value) && invocation.f !== 'watch') {
    const withFields = (most: number): string =>
      operation(invocation, { ...completion, value: partAbout(done, namesOf(about), most) }, keyed).replaceAll(
        /"…":"…"|… "…"|"…"/g,
        '…',
      );
    return [4, 3, 2, 1].map(withFields).find((text) => text.length <= max) ?? shorten(withFields(1), max);
  }
  if (!isReadsAndWrites(done)) return shortenMiddle(endingAbout(whole, done, about, max), max);
  const words = namesOf(about);
  const all = done as readonly ReadOrWrite[];
  const named = all.filter(([, key]) => words.has(value(key)));
  if (named.length === 0) return shortenMiddle(whole, max);
  const each = Math.floor(max / named.length);
  const parts = named.map((one) => endingAbout(readOrWrite(one, answer !== undefined), one[2], about, each));
  return shortenMiddle(`${parts.join(', ')}${named.length < all.length ? ', …' : ''}`, max);
}

/** Words up to this length are never cut. */
const wordMin = 7;

/**
 * Cuts the middle out of the longest words, and cuts the end only if that is not enough: `incrby acco…nter15 8`. SQL
 * loses its column lists first.
 */
export function truncateText(text: string, max: number): string {
  const words = shortenSql(text, max).split(' ');
  const order = [...words.keys()].sort((a, b) => (words[b] ?? '').length - (words[a] ?? '').length);
  for (const i of order) {
    const word = words[i] ?? '';
    const over = words.join(' ').length - max;
    if (over <= 0 || word.length <= wordMin) break;
    words[i] = shortenMiddle(word, Math.max(wordMin, word.length - over));
  }
  return shorten(words.join(' '), max);
}

/** Shortens names to `max` characters in the middle. Names that would then look alike stay as long as it takes. */
export function truncateNames(names: readonly string[], max: number): readonly string[] {
  return names.map((name) => {
    const isAmbiguous = (length: number): boolean =>
      names.some((other) => other !== name && shortenMiddle(other, length) === shortenMiddle(name, length));
    let length = max;
    while (isAmbiguous(length)) length += max;
    return shortenMiddle(name, length);
  });
}
