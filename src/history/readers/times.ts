/**
 * Parses the times in histories, numbers in some unit or dates, without losing digits, so that close times keep their
 * order.
 */

import type { Json } from '../operation.ts';
import { dateInNs } from './dates.ts';
import type { Field } from './fields.ts';

/** A time that a float would round is kept as a string of digits: nanoseconds since 1970 have 19. */
export type Time = number | string;

/** The number of digits that a float represents exactly. */
const exactDigits = 15;

const decimal = /^(\d{1,30})(?:\.(\d+))?$/;

/** Digits in groups, also as in India. Points are left to `grouped-times.ts`, since `1.100` is a decimal, too. */
const grouped = /^([1-9]\d{0,2}([,\s'’_])(?:\d{2,3}\2)*\d{3})(?:(?!\2)[.,](\d+))?$/;

function ungrouped(text: string): string {
  const [, whole, separator = '', fraction] = grouped.exec(text) ?? [];
  return whole === undefined ? text : whole.replaceAll(separator, '') + (fraction === undefined ? '' : `.${fraction}`);
}

/** Nanoseconds that a field stands for, or undefined: a number in units of `unitNs`, or a date. */
export function timeInNs(field: Field | undefined, unitNs = 1): Time | undefined {
  const value: Json = field?.digits ?? field?.value ?? null;
  if (typeof value === 'number' && value < 0) return undefined;
  if (typeof value === 'number' && value * unitNs <= Number.MAX_SAFE_INTEGER) return rounded(value, unitNs);
  if (typeof value === 'object' || typeof value === 'boolean') return undefined;
  const text = typeof value === 'string' ? ungrouped(value.trim()) : String(value);
  const [, whole, fraction = ''] = decimal.exec(text) ?? [];
  if (whole === undefined) return typeof value === 'number' ? value * unitNs : dateInNs(text);
  if (unitNs === 1) return text.length > exactDigits ? text : Number(text);
  const places = Math.round(Math.log10(unitNs));
  const digits = whole + fraction.padEnd(places, '0').slice(0, places);
  return digits.length > exactDigits ? digits : rounded(Number(text), unitNs);
}

/** Without a unit the fraction stays, because it tells that the unit is not nanoseconds. */
const rounded = (time: number, unitNs: number): number => (unitNs === 1 ? time : Math.round(time * unitNs));

/** Times below this are exact, and 66 days before any time that moves the origin. */
const smallMax = 1e15;
/** Where the first large time lands. Whole numbers are exact for 52 days of nanoseconds on either side. */
const wholeStart = 2n ** 52n;
/** A whole number above this moves the origin. */
const inexactMin = 1.5 * Number(wholeStart);
/** Where it lands, for a time with a fraction: nine decimals are exact for 11 days of seconds on either side. */
const fractionStart = 1_000_000n;

/**
 * Converts a history's times to floats. If the first ones have too many digits, all are counted from a later origin.
 */
export class TimeOrigin {
  /** What is subtracted. */
  offset = 0n;
  /** Times below this stay as they are. */
  #from = Infinity;
  #largest = 0;

  /**
   * Moves the origin close to `time` if that is necessary and keeps the order of earlier times, of which `latest` is
   * the largest.
   */
  fit(time: Time, latest: number): boolean {
    const rough = Number(time);
    if (this.offset !== 0n || !(rough > 1e9 && rough < 1e21)) return false;
    const largest = Math.max(this.#largest, latest);
    if (largest > 0 && rough <= inexactMin) return false;
    const [whole = '', fraction] = String(time).split('.');
    if (rough > inexactMin && largest < smallMax) {
      [this.offset, this.#from] = [BigInt(whole) - wholeStart, smallMax];
    } else if (fraction !== undefined && largest === 0) {
      [this.offset, this.#from] = [BigInt(whole) - fractionStart, Number.MIN_VALUE];
    }
    return this.offset !== 0n;
  }

  /** Undoes `since`, but may round. */
  asWritten(time: number): number {
    return this.offset === 0n || (time >= 0 && time < this.#from) ? time : time + Number(this.offset);
  }

  /** NaN stays NaN. */
  since(time: Time): number {
    const rough = Number(time);
    if (rough > this.#largest) this.#largest = rough;
    if (!(rough >= this.#from && rough < 1e21)) return rough;
    const [whole = '', fraction = '0'] = String(time).split('.');
    return Number(BigInt(whole) - this.offset) + Number(`0.${fraction}`);
  }
}
