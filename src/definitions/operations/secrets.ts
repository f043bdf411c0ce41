/** Keeps the secrets of a recording out of histories, traces and logs. The service itself still gets them. */

import type { AnyPromises } from './promises.ts';

export interface Secrets {
  /** Replaces each secret in the texts of a value by a placeholder such as `[secret 2]`. */
  readonly hide: <Value>(value: Value) => Value;
  /** The reverse, for a result that is used as an argument. */
  readonly reveal: <Value>(value: Value) => Value;
}

/** A shorter secret is replaced only as a whole word. */
const longMin = 8;
/** Of a secret that a trace has cut off, this many characters may stay. */
const harmlessMax = 3;

/** A number is hidden only in a field like these. Elsewhere it is a status, a time or an amount that equals a secret by chance. */
const numericSecret = /^pin|pin$|otp|cv[cv]|pass(?:word|code|$)|secret|token$|ssn|card.?n/i;

function mapTexts(value: unknown, map: (text: string) => string, field = ''): unknown {
  if (typeof value === 'string') return map(value);
  if (typeof value === 'number' && numericSecret.test(field))
    return map(String(value)) === String(value) ? value : map(String(value));
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((part) => mapTexts(part, map, field));
  // A short secret, or a password like "password", may equal the name of a field.
  const nameOf = (name: string): string => (name.length >= longMin && /\d/.test(name) ? map(name) : name);
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [nameOf(name), mapTexts(part, map, name)]));
}

/** As it is, and as it appears in JSON, URLs, forms and SQL. */
const formsOf = (secret: string): readonly string[] => [
  secret,
  JSON.stringify(secret).slice(1, -1),
  encodeURIComponent(secret.toWellFormed()),
  new URLSearchParams({ '': secret }).toString().slice(1),
  secret.replaceAll("'", "''"),
];

const escaped = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');

function secretsFrom(secrets: readonly string[]): Secrets {
  const forms = [...new Set(secrets.flatMap(formsOf))].toSorted((a, b) => b.length - a.length);
  const patterns = forms.map((form) =>
    form.length < longMin ? `(?<![a-zA-Z\\d])${escaped(form)}(?![a-zA-Z\\d])` : escaped(form),
  );
  // A placeholder comes first, so that hiding twice changes nothing.
  const whole = new RegExp(['\\[secret(?: \\d+)?\\]', ...patterns].join('|'), 'g');
  const withoutCutSecret = (text: string): string => {
    for (let length = Math.min(text.length, forms[0]?.length ?? 0); length > harmlessMax; length--) {
      const end = text.slice(-length);
      if (forms.some((form) => form.startsWith(end))) return `${text.slice(0, -length)}[secret]`;
    }
    return text;
  };
  const hide = (text: string): string =>
    text
      .replaceAll(whole, (found) => (forms.includes(found) ? `[secret ${forms.indexOf(found) + 1}]` : found))
      .split('…')
      .map((part, i, { length }) => (i < length - 1 ? withoutCutSecret(part) : part))
      .join('…');
  const reveal = (text: string): string =>
    text.replaceAll(/\[secret (\d+)\]/g, (found, number: string) => forms[Number(number) - 1] ?? found);
  return {
    hide: <Value>(value: Value) => mapTexts(value, hide) as Value,
    reveal: <Value>(value: Value) => mapTexts(value, reveal) as Value,
  };
}

const none: Secrets = { hide: (value) => value, reveal: (value) => value };
const known = new WeakMap<AnyPromises, Secrets>();

export function secretsOf(promises: AnyPromises | undefined): Secrets {
  if (promises === undefined) return none;
  const found = known.get(promises);
  if (found !== undefined) return found;
  const lists = new Set(Object.values(promises.operations).map(({ recorded }) => recorded?.secrets ?? []));
  const all = [...lists].flat();
  const made = all.length === 0 ? none : secretsFrom(all);
  known.set(promises, made);
  return made;
}
