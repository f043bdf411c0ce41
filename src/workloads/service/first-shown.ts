/**
 * A search heuristic: when clients first saw the value that each call created. This suggests the order of such calls.
 */

import { isRefusal } from '../../definitions/operations/promises.ts';
import { addTo } from '../../core/arrays.ts';
import { isList, type Json } from '../../core/json.ts';
import { idsAnywhere, type Id } from './ids.ts';
import type { TimedCall } from './done.ts';

/**
 * For each call, the earliest completion of another call whose response contains a value that it created; infinite if
 * there is none.
 */
export function firstShown(calls: readonly TimedCall[]): readonly number[] {
  const answers = calls.map(({ response }) => (response === undefined || isRefusal(response) ? null : response.answer));
  const names = answers.map((answer) => idsAnywhere(answer));
  const makers = makersOf(calls, answers, names);
  const shown = calls.map(() => Infinity);
  for (const [i, all] of names.entries())
    for (const name of all) {
      const maker = makers.get(name) ?? i;
      if (maker !== i) shown[maker] = Math.min(shown[maker] as number, (calls[i] as TimedCall).to);
    }
  return shown;
}

/**
 * Guesses which call created each value: for an id, the call whose response contains it and the fewest other values;
 * otherwise the only call that had it as an argument.
 */
function makersOf(
  calls: readonly TimedCall[],
  answers: readonly (Json | null)[],
  names: readonly ReadonlySet<Id>[],
): ReadonlyMap<Id, number> {
  const makers = new Map<Id, number>();
  const givenTo = new Map<Id, number[]>();
  for (const [i, { args }] of calls.entries()) {
    const given = idsAnywhere(args);
    for (const name of given) addTo(givenTo, name, i);
    if (isList(answers[i] ?? null)) continue;
    for (const name of names[i] ?? []) {
      const other = makers.get(name);
      const isLess = other === undefined || (names[i]?.size ?? 0) < (names[other]?.size ?? 0);
      if (isLess && !given.has(name)) makers.set(name, i);
    }
  }
  for (const [name, [only = -1, ...others]] of givenTo)
    if (others.length === 0 && !makers.has(name)) makers.set(name, only);
  return makers;
}
