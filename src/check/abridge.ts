/** Shortens huge values for a page, which has each value several times. Different values stay different. */

import { clipped } from '../../checkers/models/describe-state.ts';
import { jsonText, type Json } from '../core/json.ts';

/** Longer texts are cut to this many characters. */
const textMax = 2000;
/** A list or an object with more elements than this, at all levels together, becomes such a text. */
const elementsMax = 10_000;
/** So does one with more characters than this in its names and texts, after those texts are cut. */
const charactersMax = 50_000;

function isHuge(value: Json): boolean {
  let [elements, characters] = [0, 0];
  const visit = (item: unknown): void => {
    elements++;
    if (typeof item === 'string') characters += Math.min(item.length, textMax);
    else if (Array.isArray(item)) item.forEach(visit);
    else if (typeof item === 'object' && item !== null)
      for (const [name, inner] of Object.entries(item)) {
        characters += name.length;
        visit(inner);
      }
  };
  visit(value);
  return elements > elementsMax || characters > charactersMax;
}

/** `keepsStructure` is for checkers whose evidence refers to the elements of values. */
export function abridgeValue(value: Json, keepsStructure: boolean): Json {
  if (!keepsStructure && isHuge(value)) return clipped(jsonText(value), textMax);
  return abridge(value, true);
}

/** Shortens every text in JSON data, and every operation's `value`. It copies only what changes. */
export function abridge<Data>(data: Data, keepsStructure: boolean): Data {
  if (typeof data === 'string') return clipped(data, textMax) as Data;
  if (typeof data !== 'object' || data === null) return data;
  let copy: object | undefined;
  for (const [name, item] of Object.entries(data) as [string, Json][]) {
    const shown = name === 'value' ? abridgeValue(item, keepsStructure) : abridge(item, keepsStructure);
    if (!Object.is(shown, item))
      Reflect.set((copy ??= Array.isArray(data) ? [...(data as unknown[])] : { ...data }), name, shown);
  }
  return (copy ?? data) as Data;
}
