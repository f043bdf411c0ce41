/** Makes the data that a violation's sentence quotes fit for a headline. The stored results keep the exact sentence. */

import { attempt } from '../../src/core/errors.ts';
import { equal, isFields, isList, jsonText, parseExact, type Fields, type Json } from '../../src/core/json.ts';

/** A longer object loses the fields that it shares with the others. */
const objectMax = 40;
/** No headline is longer, and the search for objects takes quadratic time at worst. */
const sentenceMax = 2000;

interface Quotation {
  readonly at: number;
  readonly length: number;
  readonly fields: Fields;
}

function objectAt(text: string, at: number): Quotation | null {
  let depth = 0;
  for (const { 0: token, index } of text.slice(at).matchAll(/"(?:[^"\\]|\\.)*"|[{}]/g)) {
    if (token === '{') depth++;
    if (token !== '}' || --depth > 0) continue;
    const fields = attempt(() => parseExact(text.slice(at, at + index + 1)), null);
    return isFields(fields) ? { at, length: index + 1, fields } : null;
  }
  return null;
}

/** The outermost JSON objects that are complete. */
function objectsIn(text: string): readonly Quotation[] {
  const found: Quotation[] = [];
  for (let at = text.indexOf('{"'); at >= 0;) {
    const object = objectAt(text, at);
    if (object !== null) found.push(object);
    at = text.indexOf('{"', at + (object?.length ?? 1));
  }
  return found;
}

const describeField = ([name, value]: readonly [string, Json]): string =>
  `${/^[\w-]+$/.test(name) ? name : jsonText(name)}: ${describe(value)}`;

/** Strings keep their quotes, since `"1"` is not `1`. */
function describe(value: Json): string {
  if (isFields(value)) return `(${Object.entries(value).map(describeField).join(', ')})`;
  return isList(value) ? `[${value.map(describe).join(',')}]` : jsonText(value);
}

function describeAmong({ fields, length }: Quotation, all: readonly Quotation[]): string {
  const entries = Object.entries(fields);
  const differing = entries.filter(([name, value]) =>
    all.some((other) => !Object.hasOwn(other.fields, name) || !equal(other.fields[name] ?? null, value)),
  );
  const isWhole = length <= objectMax || differing.length === 0 || differing.length === entries.length;
  return isWhole ? describe(fields) : `(${differing.map(describeField).join(', ')}, …)`;
}

/** A session's id, also before the number of its command. Other long numbers may be the values at issue. */
const sessionId = /(?<=\b(?:session|request) )\d{9,}\b|(?<![\d.])\d{14,16}(?=\.\d)/g;

/** Keeps the last digits: four, or as many as tell the ids apart. */
function withShortIds(text: string): string {
  const ids = [...new Set(text.match(sessionId))];
  const digits = [4, 6, 8].find((count) => new Set(ids.map((id) => id.slice(-count))).size === ids.length);
  return digits === undefined ? text : text.replaceAll(sessionId, (id) => `…${id.slice(-digits)}`);
}

/** `session …1569 read (revision: 3, …), expected (revision: 4, …)`. */
export function readable(sentence: string): string {
  const objects = objectsIn(sentence.slice(0, sentenceMax));
  const plain = objects.reduceRight(
    (text, one) => text.slice(0, one.at) + describeAmong(one, objects) + text.slice(one.at + one.length),
    sentence,
  );
  return withShortIds(plain);
}
