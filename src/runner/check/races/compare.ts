/**
 * Compares the responses of two executions of the same calls. Times and tokens are known by their form, ids are renamed
 * one to one, and lists are multisets. What else may differ is learnt from two sequential executions of one order.
 */

import { canonical, fieldsOf, isFields, isList, listOf, type Fields, type Json } from '../../../core/json.ts';
import { dataName } from '../../../core/data-operation.ts';

/** Why values at a path need not be equal. `everything`: a whole list, object or text is ignored. */
export type Allowance = 'id' | 'time' | 'token' | 'order' | 'value' | 'everything';

/** What is known about the responses of a service, by path, such as `book.seats[].id`. */
export interface Noise {
  readonly rules: Map<string, Allowance>;
  /** The allowances that some comparison has needed. */
  readonly used: Map<string, Allowance>;
}

export interface Difference {
  readonly path: string;
  readonly one: Json | undefined;
  readonly other: Json | undefined;
  /** They are single words of two texts. */
  readonly isWord?: true;
}

interface Mismatch extends Difference {
  readonly allowance?: Allowance;
}

const isoTime = String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:[.,]\d+)?)?(?: ?(?:Z|UTC|[+-]\d\d(?::?\d\d)?))*`;
const clockTime = String.raw`\b\d\d?:\d\d(?::\d\d(?:\.\d+)?(?: ?[AP]M)?| ?(?:[AP]M|[ap]m)\b)`;
/** As pages show it. */
const age = String.raw`\b(?:(?:about |less than )?(?:\d+|an?|a few|half a)(?:\s|&nbsp;)?(?:ms|s|m|sec(?:ond)?s?|min(?:ute)?s?) ago|just now|now(?<=>\s*now)(?=\s*<))\b`;
const times = new RegExp(`${isoTime}|${clockTime}|${age}`, 'g');
const uuid = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$|^[\da-f]{24}$/i;
const innerIds = /(?<![\da-f])(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{24})(?![\da-f])/gi;
/** A JSON web token or a password hash. */
const tokenForm = /\beyJ[\w-]+\.[\w-]+\.|^\$(?:2[aby]|argon2\w*|scrypt)\$/;
/** A JSON web token says in which second it was made, so two that are made within one second may be equal. */
export const hasSignedToken = (value: Json): boolean => /\beyJ[\w-]+\.[\w-]+\./.test(JSON.stringify(value));
/** Whether two of these are equal may depend on the second in which they were made. */
const tokenName = /(?:token|etag|signature|cursor|hash|salt|nonce)s?(?:\[\])?$/i;
/** Audit fields hold the id of a user. */
export const authorName = /(?:created|modified|updated|deleted)_?by$/i;
const idName = /(?:[._-](?:id|ID|pk)|[a-z](?:Id|ID))s?(?:\[\])?$/;
/** Simulated runs begin in 2026. In seconds, and a year to either side. */
const epoch = { startS: 1_767_225_600, spanS: 4e7 };
const isEpoch = (value: string): boolean =>
  /^\d{10}/.test(value) &&
  [1, 1e3, 1e6, 1e9].some((unit) => Math.abs(Number(value) / unit - epoch.startS) < epoch.spanS);

const isScalar = (value: Json | undefined): value is string | number =>
  typeof value === 'string' || typeof value === 'number';
const isLargeInteger = (value: string | number): boolean => /^-?\d{17,}$/.test(String(value));
/** Such as `ORD-0007` or `order 7 placed`, but no amount, time or JSON document. */
const isNumberedText = (value: string): boolean => /^[\p{L}#/]\D*\d/u.test(value) && value.search(times) === -1;
const withoutNumbers = (value: string | number): string => String(value).replaceAll(/\d+/g, '0');
const words = /[\p{L}\p{N}]+/gu;

export interface ComparisonOptions {
  readonly noise: Noise;
  /** The names of the object in the two executions. */
  readonly keys: readonly [string, string];
  /** Texts that clients have sent. The service did not make them up, whatever their form. */
  readonly literals: ReadonlySet<string>;
  /** Report an id as different until its own path has a rule: the next execution may return it in no other response. */
  readonly isLearning?: boolean;
}

/** Compares responses in the order of their calls, and remembers how ids correspond. */
export class Comparison {
  readonly #options: ComparisonOptions;
  /** By scope and id, the id in the other execution; `>` and `<` are the two directions. */
  readonly #ids = new Map<string, Json>();
  /** All ids that differ, as texts, to recognise them inside other values. */
  readonly #renamed = new Set<string>();
  /** Of the tables that are being compared. */
  #numberedColumns: readonly string[] = [];

  constructor(options: ComparisonOptions) {
    this.#options = options;
  }

  /** The differences that nothing allows. `operation` begins their paths. */
  differences(operation: string, one: Json, other: Json): readonly Difference[] {
    const { noise, isLearning = false } = this.#options;
    // Equal elements of a list may have been paired either way, so their ids bind only this response.
    const local = new Map<string, Json>();
    this.#numberedColumns = operation === dataName ? numberedColumns(one, other) : [];
    const mismatches = this.#compare(one, other, operation);
    const freeColumns = operation === dataName ? renamablePaths(mismatches) : [];
    const all = mismatches.map((found): Mismatch => {
      if (found.allowance !== 'id') return found;
      const { allowance: _, ...different } = found;
      const ids = found.path.includes('[]') ? local : this.#ids;
      if (this.#conflicts(found, this.#ids)) return different;
      if (this.#conflicts(found, local) && !freeColumns.includes(found.path)) return different;
      for (const [name, id] of bindingsOf(found)) ids.set(name, id);
      this.#renamed.add(`${found.one as string} ${found.other as string}`);
      return found;
    });
    return all.filter((found) => {
      const allowance = found.allowance ?? (!isLearning && this.#isRenamed(found) ? 'id' : undefined);
      if (allowance !== undefined && found.one !== found.other) noise.used.set(found.path, allowance);
      return allowance === undefined;
    });
  }

  #conflicts(found: Difference, ids: ReadonlyMap<string, Json>): boolean {
    return bindingsOf(found).some(([name, id]) => ids.has(name) && ids.get(name) !== id);
  }

  /** Whether they differ only in known ids: `/orders/7` and `/orders/8`, or the elements of a list of ids. */
  #isRenamed({ path, one, other }: Difference): boolean {
    const isKnown = (a: string | number, b: string | number | undefined): boolean =>
      a === b || this.#renamed.has(`${a} ${b ?? ''}`) || this.#renamed.has(`${Number(a)} ${Number(b)}`);
    if (typeof one === 'number' && typeof other === 'number') return path.endsWith('[]') && isKnown(one, other);
    if (typeof one !== 'string' || typeof other !== 'string') return false;
    let text = one;
    for (const pair of this.#renamed) {
      const [from = '', to = ''] = pair.split(' ');
      if (from.length > 4) text = text.replaceAll(from, to);
    }
    const [these, those] = [text.split(/(\d+)/), other.split(/(\d+)/)];
    // A text that is only a number may be an amount that happens to equal an id.
    const isNumber = !Number.isNaN(Number(one)) && !/(?:\[\]|\*)$/.test(path);
    return !isNumber && these.length === those.length && these.every((part, i) => isKnown(part, those[i]));
  }

  #compare(one: Json | undefined, other: Json | undefined, path: string): readonly Mismatch[] {
    const { noise, keys, literals } = this.#options;
    const rule = noise.rules.get(path);
    if (rule !== undefined && rule !== 'id') return [{ path, one, other, allowance: rule }];
    if (one === undefined || other === undefined) return [{ path, one, other }];
    if (isList(one) && isList(other)) return this.#lists(one, other, path);
    if (isFields(one) && isFields(other)) return this.#objects(one, other, path);
    // A 64-bit id is a string, unless a number happens to hold all its digits.
    if (isScalar(one) && isScalar(other) && [one, other].some((id) => typeof id === 'number' && isLargeInteger(id)))
      return this.#compare(String(one), String(other), path);
    if (!isScalar(one) || !isScalar(other) || typeof one !== typeof other)
      return one === other ? [] : [{ path, one, other }];
    const found = { path, one, other };
    if (typeof one === 'string' && one.replaceAll(keys[0], keys[1]) === other && one !== other) return [];
    if ([one, other].some((value) => typeof value === 'string' && literals.has(value) && !/^\d+$/.test(value)))
      return one === other ? [] : [found];
    const both = (test: (value: string) => boolean): boolean => [one, other].every((value) => test(String(value)));
    if (both((value) => tokenForm.test(value)) && !/\s.*\s/.test(String(one)))
      return [{ ...found, allowance: 'token' }];
    const isCounted = (idName.test(path) || authorName.test(path)) && both((value) => /^\d+$/.test(value));
    if (rule === 'id' || isCounted || this.#numberedColumns.includes(path) || both((value) => uuid.test(value)))
      return [{ ...found, allowance: 'id' }];
    // Tables come without their counters, so nothing else shows that a text was made from one.
    if (path.startsWith(dataName) && both(isNumberedText) && withoutNumbers(one) === withoutNumbers(other))
      return [{ ...found, allowance: 'id' }];
    if (one === other) return [];
    if (both(isEpoch)) return [{ ...found, allowance: 'time' }];
    if (typeof one === 'number') return [found];
    const [first, second] = [
      one.replaceAll(keys[0], keys[1]).replaceAll(times, '0'),
      String(other).replaceAll(times, '0'),
    ];
    if (first === second) return [{ ...found, allowance: 'time' }];
    if (first.replaceAll(innerIds, '0') === second.replaceAll(innerIds, '0') && !both((value) => /\s/.test(value))) {
      const others = second.match(innerIds) ?? [];
      return (first.match(innerIds) ?? []).map((id, i) => ({ path, one: id, other: others[i], allowance: 'id' }));
    }
    return both((value) => /\s/.test(value)) ? this.#texts(first, second, found) : [found];
  }

  /** Word by word, so that a token in a page does not hide the rest. A word is known by the word before it. */
  #texts(one: string, other: string, whole: Difference): readonly Mismatch[] {
    const pairs = alignedWords(one, other) ?? alignedByTags(one, other);
    if (pairs === null) return [whole];
    let before = '';
    return pairs.flatMap(([word, otherWord]): readonly Mismatch[] => {
      if (word === otherWord) {
        before = word.match(words)?.findLast((part) => !/\d/.test(part)) ?? before;
        return [];
      }
      return this.#compare(word, otherWord, `${whole.path} after "${before}"`).map((one) => ({ ...one, isWord: true }));
    });
  }

  #objects(one: Fields, other: Fields, path: string): readonly Mismatch[] {
    const only = (a: Fields, b: Fields): readonly string[] => Object.keys(a).filter((name) => !Object.hasOwn(b, name));
    const [these, those] = [only(one, other), only(other, one)];
    const isKeyed =
      these.length > 0 && these.length === those.length && [...these, ...those].every((name) => /\d/.test(name));
    if (isKeyed) {
      const entries = (all: Fields): Json[] => Object.entries(all).map(([id, value]) => ({ id, value }));
      return this.#lists(entries(one), entries(other), path);
    }
    const fieldOf = (all: Fields, name: string): Json | undefined => (Object.hasOwn(all, name) ? all[name] : undefined);
    // `$refs` repeats the ids and tokens of a request's response, for later requests.
    return [...Object.keys(one), ...those]
      .filter((name) => name !== '$refs')
      .flatMap((name) =>
        this.#compare(
          fieldOf(one, name),
          fieldOf(other, name),
          `${path}.${uuid.test(name) || /^\d+$/.test(name) ? '*' : name}`,
        ),
      );
  }

  /** Pairs each element with the most similar one that is left. */
  #lists(one: readonly Json[], other: readonly Json[], path: string): readonly Mismatch[] {
    if (one.length !== other.length) return [{ path, one, other }];
    const costOf = (found: Mismatch): number =>
      Number(
        found.allowance === undefined
          ? !this.#isRenamed(found)
          : found.allowance === 'id' && this.#conflicts(found, this.#ids),
      );
    const left = [...other];
    return one.flatMap((element) => {
      let best = { at: 0, cost: Infinity, found: [] as readonly Mismatch[] };
      for (let at = 0; at < left.length && best.cost > 0; at++) {
        const found = this.#compare(element, left[at], `${path}[]`);
        const cost = found.reduce((sum, each) => sum + costOf(each), 0);
        if (cost < best.cost) best = { at, cost, found };
      }
      left.splice(best.at, 1);
      return best.at === 0 ? best.found : [...best.found, { path, one, other, allowance: 'order' as const }];
    });
  }
}

/**
 * The paths of the columns that number the written rows consecutively, with the same numbers in both executions. The service
 * may draw those from a counter of its own, in another order than it writes the rows.
 */
function numberedColumns(one: Json, other: Json): readonly string[] {
  return Object.entries(fieldsOf(one)).flatMap(([table, rows]) => {
    const isNumbered = (column: string): boolean => {
      const [these = [], those = []] = [rows, fieldsOf(other)[table]].map((all) =>
        listOf(all)
          .map((row) => Number(fieldsOf(row)[column] ?? NaN))
          .sort((a, b) => a - b),
      );
      return (
        these.length > 1 &&
        these.every((number, i) => Number.isInteger(number) && number - i === these[0] && number === those[i])
      );
    };
    return Object.keys(fieldsOf(listOf(rows)[0]))
      .filter(isNumbered)
      .map((column) => `${dataName}.${table}[].${column}`);
  });
}

type TextPairs = readonly (readonly [string, string])[];

/** Pairs the matches of `part` in two texts. Null if their numbers differ. */
function aligned(one: string, other: string, part: RegExp): TextPairs | null {
  const these = one.match(part) ?? [];
  const those = other.match(part) ?? [];
  return these.length === those.length ? these.map((text, i) => [text, those[i] as string]) : null;
}

const alignedWords = (one: string, other: string): TextPairs | null => aligned(one, other, /[^\s<>"',;()]+/g);

/** In two pages with equally many tags, a phrase whose length differs counts as one word. */
function alignedByTags(one: string, other: string): TextPairs | null {
  const parts = aligned(one, other, /<[^<>]*>|[^<]+/g);
  if (parts === null || parts.length === 1) return null;
  return parts.flatMap((pair) => alignedWords(...pair) ?? [pair]);
}

/**
 * The paths whose ids repeat equally often in both executions. Rows that differ only in ids are paired arbitrarily, so
 * a conflict between such pairs proves nothing.
 */
function renamablePaths(mismatches: readonly Mismatch[]): readonly string[] {
  const repetitions = (ids: readonly Mismatch[], side: 'one' | 'other'): string =>
    Array.from(Map.groupBy(ids, (id) => id[side]).values(), ({ length }) => length)
      .toSorted((a, b) => a - b)
      .join();
  const byPath = Map.groupBy(
    mismatches.filter(({ allowance }) => allowance === 'id'),
    ({ path }) => path,
  );
  return [...byPath].filter(([, ids]) => repetitions(ids, 'one') === repetitions(ids, 'other')).map(([path]) => path);
}

/** Counted ids of different tables may be equal by accident, so each path has its own. */
function bindingsOf({ path, one = null, other = null }: Difference): readonly (readonly [string, Json])[] {
  const scope = isScalar(one) && /^\d+$/.test(String(one)) ? path : '';
  return [
    [`>${scope} ${canonical(one)}`, other],
    [`<${scope} ${canonical(other)}`, one],
  ];
}

/** Adds a rule for a difference between two sequential executions of the same calls. */
export function learn({ rules }: Noise, { path, one, other, isWord }: Difference): void {
  const isWhole = [one, other].some(
    (value) => (typeof value === 'object' && value !== null) || (typeof value === 'string' && /\s/.test(value)),
  );
  const isBare = !/[.\]]/.test(path.replace(/\.body$/, ''));
  // One field of a list's rows, such as a text of random sample data, leaves the other fields to compare.
  const isPage = typeof one === 'string' && one.length > 200 && !path.includes('[].');
  const mayBeId = typeof one === typeof other && (typeof one === 'string' || (Number.isInteger(one) && isBare));
  if (typeof one === 'object' && typeof other === 'object' && one !== null && other !== null)
    rules.set(path, 'everything');
  else if (isWhole) rules.set(path, isPage ? 'everything' : 'value');
  else if (tokenName.test(path)) rules.set(path, 'token');
  else rules.set(path, mayBeId && isWord !== true && !rules.has(path) ? 'id' : 'value');
}
