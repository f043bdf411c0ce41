/**
 * A search heuristic: the distance between what the model would return now and what a client received later. It only
 * guides the search, and may be wrong. An element that must be removed costs more than one that is still to be added.
 */

import { isRefusal } from '../../definitions/operations/promises.ts';
import type { CallResponse } from '../../definitions/operations/client.ts';
import { isList, type Json } from '../../core/json.ts';
import { waysToRead } from './ids.ts';
import { isPart } from './values.ts';

const toCome = 0.3;
const toGo = 1;
/** An element added later can rarely get in front of an existing one. */
const toGetBefore = 3;

export function distanceTo(response: CallResponse, own: unknown, isRefused: boolean): number {
  if (isRefusal(response) || isRefused) return isRefusal(response) === isRefused ? 0 : toGo;
  return distance(own, response.answer);
}

function distance(own: unknown, seen: Json): number {
  if (typeof own === 'number' && typeof seen === 'number') return Math.min(3, Math.abs(own - seen) / 3);
  if (!isPart(own) || typeof seen !== 'object' || seen === null) return waysToRead(own, seen).length > 0 ? 0 : toGo;
  if (isList(seen)) {
    if (own instanceof Set) return unordered([...(own as ReadonlySet<unknown>)], seen);
    return Array.isArray(own) ? ordered(own, seen) : toGo;
  }
  const fields = own instanceof Map ? [...(own as ReadonlyMap<unknown, unknown>)] : Object.entries(own);
  const there = seen as Readonly<Record<string, Json>>;
  const sum = fields.reduce((all, [name, held]) => all + distance(held, there[String(name)] ?? null), 0);
  return sum + Math.max(0, Object.keys(there).length - fields.length) * toCome;
}

function ordered(own: readonly unknown[], seen: readonly Json[]): number {
  let sum = 0;
  let from = 0;
  for (const one of own) {
    let place = from;
    while (place < seen.length && waysToRead(one, seen[place] as Json).length === 0) place++;
    if (place === seen.length) sum += toGo;
    else {
      sum += (place - from) * toGetBefore;
      from = place + 1;
    }
  }
  return sum + (seen.length - from) * toCome;
}

function unordered(own: readonly unknown[], seen: readonly Json[]): number {
  const there = own.filter((one) => seen.some((other) => waysToRead(one, other).length > 0)).length;
  return (own.length - there) * toGo + Math.max(0, seen.length - there) * toCome;
}
