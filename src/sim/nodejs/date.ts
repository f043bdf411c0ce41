/**
 * `Date` for simulated programs: it uses the simulated host's clock and the program's time zone, not those of the real
 * machine.
 */

import { running } from '../os/process.ts';
import { aheadAt, fromLocal, zoneNameAt } from './zones.ts';

const RealDate = Date;

/** A time without a zone is in the program's local time. A date without a time is in UTC. */
function parse(text: string): number {
  const hasZone = /(?:Z|UTC|GMT|[+-]\d{2}:?\d{2})\s*(?:\([^)]*\))?$/i.test(text);
  const inUtc = hasZone ? NaN : RealDate.parse(`${text}${/^\d{4}-\d\d-\d\dT/.test(text) ? 'Z' : ' UTC'}`);
  if (Number.isNaN(inUtc)) return RealDate.parse(text);
  return /^\d{4}(?:-\d\d){0,2}$/.test(text) ? inUtc : fromLocal(inUtc);
}

function valueOf(given: readonly unknown[], now: () => number): number {
  if (given.length === 0) return now();
  if (given.length > 1) return fromLocal(RealDate.UTC(...(given as [number, number])));
  const [one] = given;
  const plain = one instanceof RealDate ? one.getTime() : (one as { valueOf(): unknown } | null);
  return typeof plain === 'string' ? parse(plain) : new RealDate(plain as number).getTime();
}

/** Shares the real `Date.prototype`, so that dates created by Node's internals are also dates for programs. */
export const SimulatedDate = function Date(this: unknown, ...given: readonly unknown[]): unknown {
  const process = running();
  if ((new.target as unknown) === undefined)
    return process === null ? RealDate() : textOf(new RealDate(process.clocks().wallMs()));
  if (process === null) return Reflect.construct(RealDate, given, new.target);
  return Reflect.construct(RealDate, [valueOf(given, () => process.clocks().wallMs())], new.target);
} as unknown as DateConstructor;
Object.defineProperties(SimulatedDate, {
  prototype: { value: RealDate.prototype, writable: false },
  length: { value: 7 },
  now: { value: () => running()?.clocks().wallMs() ?? RealDate.now(), writable: true, configurable: true },
  parse: {
    value: (text: string) => (running() === null ? RealDate.parse(text) : parse(text)),
    writable: true,
    configurable: true,
  },
  UTC: { value: RealDate.UTC, writable: true, configurable: true },
});

/** A date whose UTC fields are the local fields of `date`. */
function shown(date: Date): Date {
  const ms = RealDate.prototype.getTime.call(date);
  return new RealDate(ms + aheadAt(ms));
}

const textOf = (date: Date): string => {
  const ms = date.getTime();
  if (Number.isNaN(ms)) return 'Invalid Date';
  const [day, date_, month, year, time] = shown(date).toUTCString().replace(',', '').split(' ');
  const offset = new RealDate(Math.abs(aheadAt(ms))).toISOString().slice(11, 16).replace(':', '');
  return `${day} ${month} ${date_} ${year} ${time} GMT${aheadAt(ms) < 0 ? '-' : '+'}${offset} (${zoneNameAt(ms)})`;
};

type Method = (...given: readonly unknown[]) => unknown;

/** Replacements for the methods of `Date` that depend on the time zone. */
export function localMethods(): Readonly<Record<string, Method>> {
  const prototype = RealDate.prototype as unknown as Readonly<Record<string, Method>>;
  const local = (verb: string, inUtc: Method): Method =>
    function (this: Date, ...given) {
      const date = shown(this);
      const value = inUtc.apply(date, given as unknown[]);
      return verb === 'get' ? value : RealDate.prototype.setTime.call(this, fromLocal(date.getTime()));
    };
  const inUtc = ['Date', 'Day', 'FullYear', 'Hours', 'Milliseconds', 'Minutes', 'Month', 'Seconds'].flatMap((unit) =>
    (unit === 'Day' ? ['get'] : ['get', 'set']).map((verb) => [
      `${verb}${unit}`,
      local(verb, prototype[`${verb}UTC${unit}`] as Method),
    ]),
  );
  const texts = {
    getTimezoneOffset(this: Date) {
      return Math.trunc((this.getTime() - shown(this).getTime()) / 60_000);
    },
    getYear(this: Date) {
      return shown(this).getUTCFullYear() - 1900;
    },
    setYear(this: Date, given: unknown) {
      const year = Math.trunc(Number(given));
      return this.setFullYear(year >= 0 && year <= 99 ? 1900 + year : year);
    },
    toString(this: Date) {
      return textOf(this);
    },
    toDateString(this: Date) {
      return textOf(this).split(' ').slice(0, 4).join(' ');
    },
    toTimeString(this: Date) {
      return textOf(this).split(' ').slice(4).join(' ');
    },
  };
  return { ...(Object.fromEntries(inUtc) as Readonly<Record<string, Method>>), ...texts };
}
