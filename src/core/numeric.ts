/** Arithmetic on the numbers of a history, which may be 64-bit integers or fractions. */

import type { Json } from './json.ts';

/** As `numericOf` gives it: a bigint exactly if it is an integer that a number may round, so `===` and `<` are exact. */
export type Numeric = number | bigint;

/** Null for a value that is not a number. */
export function numericOf(value: Json | undefined): Numeric | null {
  if (typeof value === 'bigint') return narrowed(value);
  if (typeof value !== 'number') return null;
  if (Math.abs(value) <= Number.MAX_SAFE_INTEGER || !Number.isFinite(value)) return value;
  // Readers keep a large integer as a number if it prints alike. Its digits count, not the nearest double.
  return BigInt(Math.abs(value) < 1e21 ? String(value) : value);
}

const narrowed = (value: bigint): Numeric => (Number.isSafeInteger(Number(value)) ? Number(value) : value);

export const isIntegral = (value: Json | undefined): boolean => typeof value === 'bigint' || Number.isInteger(value);

/** Null for a value that is not an integer. */
export const integerOf = (value: Json | undefined): Numeric | null => (isIntegral(value) ? numericOf(value) : null);

/** Exact for integers of any size. */
export function plus(a: Numeric, b: Numeric): Numeric {
  if (typeof a === 'number' && typeof b === 'number' && Math.abs(a + b) <= Number.MAX_SAFE_INTEGER) return a + b;
  return isIntegral(a) && isIntegral(b) ? narrowed(BigInt(a) + BigInt(b)) : Number(a) + Number(b);
}

export const ascending = (a: Numeric, b: Numeric): number => (a < b ? -1 : a > b ? 1 : 0);

/** A bound on the error of `additions` in floating point, in any order, if no partial sum exceeds `magnitude`. */
export const roundingError = (magnitude: number, additions: number): number => Number.EPSILON * magnitude * additions;

/** A fraction without its last digits, where rounding shows: 0.3 for 0.1 + 0.2. */
export const rounded = (value: Numeric): Numeric => (isIntegral(value) ? value : Number(Number(value).toPrecision(15)));

/** For tables whose keys are numbers or strings. */
export const numericKey = (value: Numeric): number | string => (typeof value === 'bigint' ? String(value) : value);
