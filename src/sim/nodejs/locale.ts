/** Makes locale-dependent functions behave the same on every machine: programs get their own time zone, and English. */

import { running } from '../os/process.ts';
import { replace, replaceFunction, replaceGetter, type Method, type Replaced } from '../os/isolation/replace.ts';
import { globalLists } from './support/globals.ts';
import { namesIn as listed } from './support/lists.ts';
import { zoneNow } from './zones.ts';

/**
 * Fills in the default locale at argument `index`. With `hasZone`, the options that follow it get a default time zone.
 */
function localized(given: readonly unknown[], index: number, hasZone: boolean): unknown[] {
  const all = [...given];
  all[index] ??= 'en-US';
  if (hasZone) all[index + 1] = { timeZone: zoneNow(), ...(all[index + 1] as object | undefined) };
  return all;
}

const namesIn = (of: object, wanted: RegExp): readonly string[] =>
  Object.getOwnPropertyNames(of).filter((name) => wanted.test(name));

/** The classes whose objects are moments without a time zone. */
const inLocalTime = new Set<object>([Date.prototype, Temporal.Instant.prototype]);
const temporalClasses = namesIn(Temporal, /^(?!Now$)/).map((name) => Reflect.get(Temporal, name) as Method);

const methods = (prototype: object): readonly Replaced[] =>
  namesIn(prototype, /^(?:localeCompare$|toLocale)/).map((name) => {
    const real = Reflect.get(prototype, name) as Method;
    return replaceFunction(prototype, name, function (...given) {
      return real.apply(this, localized(given, name === 'localeCompare' ? 1 : 0, inLocalTime.has(prototype)));
    });
  });

/** Without an explicit locale, an `Intl` class would use that of the real machine. */
function intlClass(name: string): Replaced {
  const complete = (given: unknown[]): unknown[] =>
    running() === null ? given : localized(given, 0, name === 'DateTimeFormat');
  const value = new Proxy(Reflect.get(Intl, name) as Method, {
    construct: (target, given, as) => Reflect.construct(target, complete(given), as) as object,
    apply: (target, self, given) => Reflect.apply(target, self, complete(given)),
  });
  return replace(Intl, name, { value, writable: true });
}

const { prototype: formats } = Intl.DateTimeFormat;
const { formatToParts } = formats;
/** `format` is a getter that returns a bound function for each instance. */
const formatOf = Object.getOwnPropertyDescriptor(formats, 'format')?.get as (this: unknown) => Method;

export const locales = (): readonly Replaced[] => [
  ...[Date, Number, BigInt, String, ...temporalClasses].flatMap(({ prototype }) => methods(prototype as object)),
  // Without a date, these would read the real clock.
  replaceFunction(formats, 'formatToParts', function (date) {
    return formatToParts.call(this, (date ?? Date.now()) as number);
  }),
  replaceGetter(formats, 'format', (of) => (date: unknown) => formatOf.call(of)(date ?? Date.now())),
  ...listed(globalLists['Intl']?.simulated).map(intlClass),
];
