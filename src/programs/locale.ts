/** What depends on the place and the language of a machine, as programs see it everywhere: their own time zone, and English. */

import { zoneNow } from './zones.ts';

type Method = (this: unknown, ...given: unknown[]) => unknown;

const locale = 'en-US';
const real = {
  date: { ...methodsOf(Date.prototype, /^toLocale/) },
  format: Object.getOwnPropertyDescriptor(Intl.DateTimeFormat.prototype, 'format')?.get as (this: unknown) => Method,
  formatToParts: methodsOf(Intl.DateTimeFormat.prototype, /^formatToParts$/)['formatToParts'] as Method,
};

function methodsOf(prototype: object, wanted: RegExp): Readonly<Record<string, Method>> {
  const names = Object.getOwnPropertyNames(prototype).filter((name) => wanted.test(name));
  return Object.fromEntries(names.map((name) => [name, Reflect.get(prototype, name) as Method]));
}

/** The same with a locale, which stands at `place` of what is given. */
const localized = (method: Method, place: number): Method =>
  function (...given) {
    while (given.length < place) given.push(undefined);
    given[place] ??= locale;
    return method.apply(this, given);
  };

/** What takes the place of methods, by whose they are. */
export const localeMethods: readonly (readonly [object, Readonly<Record<string, Method>>])[] = [
  [
    Date.prototype,
    Object.fromEntries(
      Object.entries(real.date).map(([name, method]): [string, Method] => [
        name,
        function (locales = locale, options = {}) {
          return method.call(this, locales, { timeZone: zoneNow(), ...(options as object) });
        },
      ]),
    ),
  ],
  ...[Number.prototype, BigInt.prototype].map(
    (prototype) =>
      [
        prototype,
        { toLocaleString: localized(methodsOf(prototype, /^toLocaleString$/).toLocaleString as Method, 0) },
      ] as const,
  ),
  [
    String.prototype,
    Object.fromEntries(
      Object.entries(methodsOf(String.prototype, /^(?:localeCompare|toLocale\w+)$/)).map(([name, method]) => [
        name,
        localized(method, name === 'localeCompare' ? 1 : 0),
      ]),
    ),
  ],
  [
    Intl.DateTimeFormat.prototype,
    {
      formatToParts(date) {
        return real.formatToParts.call(this, date ?? Date.now());
      },
    },
  ],
];

/** `format` of a DateTimeFormat, which is a function of its own for each. */
export function formatOf(this: unknown): Method {
  const format = real.format.call(this);
  return (date) => format(date ?? Date.now());
}

/** The classes of `Intl`, which begin with the locale of the machine if nobody names one. */
export const intlClasses = (isProgram: () => boolean): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.getOwnPropertyNames(Intl)
      .map((name) => [name, Reflect.get(Intl, name) as unknown] as const)
      .filter(([name, value]) => typeof value === 'function' && /^[A-Z]/.test(name) && name !== 'Locale')
      .map(([name, value]) => {
        const complete = ([locales, options]: readonly unknown[]): readonly unknown[] => {
          if (!isProgram()) return [locales, options];
          const zone = name === 'DateTimeFormat' ? { timeZone: zoneNow() } : {};
          return [
            locales ?? locale,
            name === 'DisplayNames' ? options : { ...zone, ...(options as object | undefined) },
          ];
        };
        const made = new Proxy(value as new () => object, {
          construct: (target, given, as) => Reflect.construct(target, complete(given), as) as object,
          apply: (target, self, given) => Reflect.apply(target as unknown as Method, self, complete(given)),
        });
        return [name, made];
      }),
  );
