/**
 * Combinators that validate schedule files, which may be untrusted. Each error says what is wrong, and where: `fault 1:
 * "atMs" should be a number of at least 0, found nothing`.
 */

import { UsageError } from './errors.ts';
import { isObject } from './json.ts';

/** The most items that a list may have. */
export const recordsMax = 1_000_000;

/** The location of a value in the file at `path`. */
export interface Place {
  readonly path: string;
  /** For error messages: `operation 3: "atMs"`. */
  readonly name: string;
  /** The prefix for the names of its fields. */
  readonly before: string;
  /** The kind of file; by default a schedule. */
  readonly what?: string;
}

export const fieldOf = ({ before, ...place }: Place, name: string): Place => {
  return { ...place, name: `${before}"${name}"`, before: `${before}${name}: ` };
};

export function wrong({ path, name, what = 'schedule' }: Place, expected: string, found: unknown): UsageError {
  const shown = found === undefined ? 'nothing' : JSON.stringify(found).slice(0, 60);
  return new UsageError(`${path} is not a ${what}: ${name} should be ${expected}, found ${shown}`);
}

export type Fields = Readonly<Record<string, unknown>>;

/** Returns true, or a description of the expected value. Throws a UsageError for an invalid nested value. */
export type Check = (found: unknown, place: Place) => true | string;
export type Checks = Readonly<Record<string, Check>>;

export function enforce(check: Check, found: unknown, place: Place): void {
  const expected = check(found, place);
  if (expected !== true) throw wrong(place, expected, found);
}

export const optional =
  (check: Check): Check =>
  (found, place) =>
    found === undefined || check(found, place);
export const nullable =
  (check: Check): Check =>
  (found, place) =>
    found === null || check(found, place);

export const isAmount = (found: unknown, min: number, max: number): found is number =>
  typeof found === 'number' && Number.isFinite(found) && found >= min && found <= max;

export const number =
  (max = Infinity, min = 0): Check =>
  (found) =>
    isAmount(found, min, max) || (isAmount(found, min, Infinity) ? `at most ${max}` : `a number of at least ${min}`);

export const whole =
  (min: number, max = Number.MAX_SAFE_INTEGER): Check =>
  (found) =>
    (isAmount(found, min, max) && Number.isInteger(found)) ||
    `a whole number from ${min}${max < Number.MAX_SAFE_INTEGER ? ` to ${max}` : ''}`;

export const text: Check = (found) => isText(found) || 'text';

export const oneOf =
  (known: readonly unknown[]): Check =>
  (found) =>
    known.includes(found) || known.map((one) => JSON.stringify(one)).join(' or ');

export const list =
  (expected: string, holds: (item: unknown) => boolean, max = recordsMax, min = 0): Check =>
  (found) => {
    if (!Array.isArray(found)) return 'a list';
    return found.length > max ? `a list of at most ${max}` : (found.length >= min && found.every(holds)) || expected;
  };

export const isText = (found: unknown): found is string => typeof found === 'string';
export const texts = list('a list of texts', isText);

/** Checks an object's `fields`. `rest` checks its other fields, and constraints between fields. */
export const object =
  (fields: Checks, rest: Check = () => true): Check =>
  (found, place) => {
    if (!isObject(found)) return 'an object';
    for (const [name, check] of Object.entries(fields)) enforce(check, found[name], fieldOf(place, name));
    return rest(found, place);
  };

/** The same for an object that has no other fields. */
export const only = (fields: Checks): Check =>
  object(fields, (found, place) => {
    const other = Object.entries(found as Fields).find(([name]) => !Object.hasOwn(fields, name));
    if (other === undefined) return true;
    throw wrong(fieldOf(place, other[0]), `one of ${Object.keys(fields).join(', ')}`, other[1]);
  });

/**
 * Accepts a subset of the fields of `defaults`, with values of the same types. Numbers and null are interchangeable.
 */
function like(defaults: unknown): Check {
  if (isObject(defaults)) {
    return only(Object.fromEntries(Object.entries(defaults).map(([name, value]) => [name, optional(like(value))])));
  }
  if (Array.isArray(defaults)) return list('a list of numbers', (item) => isAmount(item, 0, Infinity), recordsMax, 1);
  if (typeof defaults === 'number' || defaults === null) return nullable(number());
  return typeof defaults === 'string' ? text : oneOf([true, false]);
}

/**
 * Throws a UsageError unless the field `name` of the plan at `path` has a subset of the fields of `defaults`, with the
 * same types.
 */
export const checkLike = (defaults: object, found: unknown, path: string, name: string): void =>
  enforce(like(defaults), found, fieldOf({ path, name, before: '' }, name));

/** A list of objects, which errors call `what` and a number. */
export const objects =
  (what: string, check: Check): Check =>
  (found, place) => {
    let number = 0;
    const isRight = (item: unknown): boolean => {
      const name = `${what} ${++number}`;
      enforce(check, item, { ...place, name, before: `${name}: ` });
      return true;
    };
    return list('', isRight)(found, place);
  };

/** A discriminated union: the field `by` selects the check for the rest. */
export const oneOfKinds = (by: string, kinds: Checks): Check =>
  object(
    { [by]: oneOf(Object.keys(kinds)) },
    (found, place) => kinds[String((found as Fields)[by])]?.(found, place) ?? true,
  );
