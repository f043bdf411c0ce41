/** Makes up values that satisfy the schemas of an OpenAPI document. */

import { attempt } from '../../core/errors.ts';
import { fieldsOf, isList, listOf, textOf, type Fields, type Json } from '../../core/json.ts';
import { fastCheck, sampleArbitrary } from '../sample-arbitrary.ts';
import { flattened } from './openapi.ts';
import { isIdName } from './request.ts';

const people = ['anna', 'ben', 'cleo'];
/** Few values, so that calls meet on the same data. */
export const variants = people.length;

/** By format, the text for a number from 1. */
const formats = new Map<Json | undefined, (n: number) => string>([
  ['time', (n) => `1${n}:00:00Z`],
  ['duration', (n) => `PT${n}H`],
  ['ipv4', (n) => `192.0.2.${n}`],
  ['ipv6', (n) => `2001:db8::${n}`],
  ['hostname', (n) => `host${n}.example.com`],
  ['byte', (n) => btoa(`bytes${n}`)],
  ['decimal', (n) => `${n}.00`],
]);

/** A text that suits the format, or else the name of the field. */
function plausibleText(name: string, schema: Fields, variant: number): string {
  const formatted = formats.get(schema['format'])?.(variant + 1);
  if (formatted !== undefined) return formatted;
  const person = people[variant] ?? '';
  const hint = `${textOf(schema['format'])} ${name}`;
  if (/password/i.test(hint)) return 'Correct-horse7';
  if (/e-?mail/i.test(hint)) return `${person}@example.com`;
  if (hint.startsWith('uuid')) return `00000000-0000-4000-8000-00000000000${variant + 1}`;
  if (hint.startsWith('date-time')) return `2027-0${variant + 1}-15T${/end|until|^to/i.test(name) ? 12 : 10}:00:00Z`;
  if (/^date|date$/i.test(hint)) return `2027-0${variant + 1}-${/end|until|^to|out/i.test(name) ? 17 : 15}`;
  if (/^ur[il]|url$|link$|target$/i.test(hint)) return `https://example.com/${person}`;
  if (/phone/i.test(hint)) return `+1202555010${variant}`;
  if (/currency/i.test(hint)) return 'USD';
  return `${person}${name.toLowerCase().replaceAll(/[^a-z]/g, '')}`.slice(0, 30);
}

/** A pattern that fast-check can't generate from leaves the plausible text; the run then names the operation that is refused. */
function madeUpText(name: string, schema: Fields, variant: number): string {
  const least = Number(schema['minLength'] ?? 0);
  const most = Number(schema['maxLength'] ?? Infinity);
  const resized = (text: string): string => text.padEnd(least, text.at(-1)).slice(0, most);
  const plausible = resized(plausibleText(name, schema, variant));
  const matching = (): string | undefined => {
    const source = textOf(schema['pattern']);
    const pattern = new RegExp(source, source.includes('\\p{') ? 'u' : '');
    const fits = (text: string): boolean => text !== '' && pattern.test(text);
    const simple = [plausible, resized(String(variant + 1))].find(fits);
    if (simple !== undefined) return simple;
    // A user has one password.
    const seed = /password/i.test(name) ? 0 : variant;
    return sampleArbitrary(fastCheck().stringMatching(pattern), seed, 20).map(resized).find(fits);
  };
  return attempt(matching, undefined) ?? plausible;
}

/** The `nth` positive number that the schema allows, or the largest one. */
function madeUpNumber(schema: Fields, isInteger: boolean, nth: number): number {
  const { minimum = -Infinity, maximum = Infinity, exclusiveMinimum, exclusiveMaximum, multipleOf } = schema;
  // Before OpenAPI 3.1, the exclusive bounds are flags.
  const low = Math.max(Number(minimum), typeof exclusiveMinimum === 'number' ? exclusiveMinimum : -Infinity);
  const high = Math.min(Number(maximum), typeof exclusiveMaximum === 'number' ? exclusiveMaximum : Infinity);
  const step = Number(multipleOf ?? (isInteger || high - low > 1 ? 1 : (high - low) / (variants + 1)));
  if (!(step > 0)) return low;
  // Three times 0.1 is not quite 0.3.
  const rounded = (value: number): number => Number(value.toPrecision(15));
  const first =
    exclusiveMinimum === true || exclusiveMinimum === low
      ? Math.floor(rounded(low / step)) + 1
      : Math.ceil(rounded(low / step));
  const last =
    exclusiveMaximum === true || exclusiveMaximum === high
      ? Math.ceil(rounded(high / step)) - 1
      : Math.floor(rounded(high / step));
  return rounded(Math.min(last, Math.max(first, 1) + nth) * step);
}

/** The schemas of the elements of a short list. */
function elementsOf({ items = null, prefixItems, minItems = 1, maxItems = Infinity }: Fields): readonly Fields[] {
  const tuple = isList(items) ? items : listOf(prefixItems);
  const length = Math.min(Number(maxItems), Math.max(1, tuple.length, Number(minItems)));
  return Array.from({ length }, (_, i) => fieldsOf(tuple[i] ?? items));
}

/** A value that the schema allows: mostly its example in variant 0. `refer` may replace the value of a field. */
export function sampleOf(
  declared: Fields,
  name: string,
  variant: number,
  refer: (name: string) => Json | undefined,
  depth = 0,
): Json {
  const schema = flattened(declared);
  const { properties, required } = schema;
  const example = schema['example'] ?? listOf(schema['examples'])[0] ?? schema['default'];
  const type =
    [schema['type']].flat().find((one) => one !== 'null') ??
    (Object.keys(fieldsOf(properties)).length > 0 ? 'object' : 'string');
  if (type === 'object' && properties === undefined && example !== undefined) return example;
  if (type === 'object') {
    const needed = listOf(required);
    // Some services need a field that their document calls optional, and others refuse a made-up value for one.
    const hasOptional = depth < 3 && (needed.length === 0 || variant < variants - 1);
    const isSent = ([field, part]: readonly [string, Json]): boolean =>
      fieldsOf(part)['readOnly'] !== true &&
      (needed.includes(field) || (hasOptional && !/^_?id$/.test(field) && (needed.length === 0 || !isIdName(field))));
    const fields = depth > 6 ? [] : Object.entries(fieldsOf(properties)).filter(isSent);
    const withExample = (field: string, part: Json): Fields =>
      field in fieldsOf(example) ? { ...fieldsOf(part), example: fieldsOf(example)[field] ?? null } : fieldsOf(part);
    return Object.fromEntries(
      fields.map(([field, part]) => [field, sampleOf(withExample(field, part), field, variant, refer, depth + 1)]),
    );
  }
  if (type === 'array')
    return elementsOf(schema).map((element, i) => sampleOf(element, name, (variant + i) % variants, refer, depth + 1));
  const reference = refer(name);
  if (reference !== undefined) return reference;
  const choices = 'const' in schema ? [schema['const'] ?? null] : listOf(schema['enum']);
  if (choices.length > 0) return choices[variant % choices.length] ?? null;
  // An example fits a pattern best, and a user has one password.
  if (
    example !== undefined &&
    example !== 'string' &&
    (variant === 0 || 'pattern' in schema || (type === 'string' && !/name|title|e-?mail/i.test(name)))
  )
    return example;
  if (type === 'boolean') return variant === 1;
  if (type !== 'integer' && type !== 'number') return madeUpText(name, schema, variant);
  return madeUpNumber(schema, type === 'integer', (/balance|stock|capacity/i.test(name) ? 4 : 0) + variant);
}
