/**
 * Finds the operations that shrinking removed and that could have made the rest linearizable. The rest shows a real
 * failure only if it still fails when these are added back with unknown outcomes.
 */

import { countBelow } from '../../../src/core/arrays.ts';
import { NEVER, outcomes } from '../../../src/history/columns.ts';
import type { Part } from '../part.ts';
import type { Dependence } from './dependence.ts';

/** The indices, in increasing order, of the operations of `part` that are not in `kept` but could affect it. */
export function takenAway(part: Part, dependence: Dependence, kept: readonly number[]): readonly number[] {
  const isKept = new Uint8Array(part.count);
  for (const place of kept) isKept[place] = 1;
  const isRemoved = (place: number): boolean => isKept[place] === 0 && dependence.effects[place] === 1;
  switch (dependence.kind) {
    case 'cell':
      return inCell(part, dependence, kept, isRemoved);
    case 'elements':
      return amongElements(part, dependence, kept, isRemoved);
    case 'opaque':
      return placesOf(part.count, isRemoved);
  }
}

function placesOf(count: number, is: (place: number) => boolean): readonly number[] {
  const places: number[] = [];
  for (let place = 0; place < count; place++) if (is(place)) places.push(place);
  return places;
}

/** Operations on the same elements, and removals of unknown outcome, which may have taken any element. */
function amongElements(
  part: Part,
  { touches }: Dependence,
  kept: readonly number[],
  isRemoved: (place: number) => boolean,
): readonly number[] {
  const spoken = new Set(kept.flatMap((place) => touches[place] ?? []));
  return placesOf(part.count, (place) => {
    if (!isRemoved(place)) return false;
    const mine = touches[place] ?? [];
    return mine.some((value) => spoken.has(value)) || (mine.length === 0 && part.outcome[place] === outcomes.info);
  });
}

/**
 * The producers of observed values, except those that a kept operation certainly overwrote. That is so if the producer
 * completed before a kept effect was invoked, and that effect completed before the observer was invoked. A failed
 * comparison may have observed any value but the one that it expected.
 */
function inCell(
  part: Part,
  { shows, makes, makers, effects }: Dependence,
  kept: readonly number[],
  isRemoved: (place: number) => boolean,
): readonly number[] {
  const latest = latestReturned(
    part,
    kept.filter((place) => effects[place] === 1),
  );
  /** The invocation of the last kept effect that had certainly happened by `position`; -1 for none. */
  const replacedBefore = (position: number): number => part.invoked[latest(position)] ?? -1;
  const observations = new Map<number, Observations>();
  const anything = newObservations();
  for (const place of kept) {
    const invoked = part.invoked[place] as number;
    const returned = part.returned[place] as number;
    if (part.outcome[place] === outcomes.mismatch) anything.add(replacedBefore(invoked), returned);
    for (const value of shows[place] ?? []) {
      let seen = observations.get(value);
      if (seen === undefined) observations.set(value, (seen = newObservations()));
      seen.add(replacedBefore(invoked), returned);
    }
  }
  const matters = new Set<number>();
  // A set, or a value with thousands of producers would be visited once for each compare-and-set that expects it.
  const queue = new Set(observations.keys());
  const consider = (place: number, seen: Observations): void => {
    if (matters.has(place) || !isRemoved(place)) return;
    const invoked = part.invoked[place] as number;
    const returned = part.returned[place] as number;
    if (!seen.sees(invoked, returned)) return;
    matters.add(place);
    // It can take effect only if the value that it observed was present, so the producers of that value matter too.
    for (const value of shows[place] ?? []) {
      let found = observations.get(value);
      if (found === undefined) observations.set(value, (found = newObservations()));
      found.add(replacedBefore(invoked), returned);
      queue.add(value);
    }
  };
  if (!anything.isEmpty()) for (let place = 0; place < part.count; place++) consider(place, anything);
  for (const value of queue) {
    queue.delete(value);
    const seen = observations.get(value);
    if (seen !== undefined) for (const place of makers[value] ?? []) consider(place, seen);
  }
  // An operation that produces no value can't help.
  return [...matters].filter((place) => (makes[place] ?? []).length > 0).sort((a, b) => a - b);
}

/**
 * Returns a function from a history position to the last-invoked of the given operations that had completed by then, or
 * -1. On a register, that operation has certainly overwritten every write that completed before it was invoked.
 */
export function latestReturned(part: Part, places: readonly number[]): (position: number) => number {
  const byReturn = places
    .filter((place) => part.returned[place] !== NEVER)
    .sort((a, b) => (part.returned[a] as number) - (part.returned[b] as number));
  let last = -1;
  // Indices are in invocation order.
  const latest = byReturn.map((place) => (last = Math.max(last, place)));
  const returned = byReturn.map((place) => part.returned[place] as number);
  return (position) => latest[countBelow(returned, position) - 1] ?? -1;
}

interface Observations {
  /** Adds an observer that completes at `until`. Writes that completed before `replaced` are invisible to it. */
  add(replaced: number, until: number): void;
  /** Whether any observer may have seen a write with this invocation and completion. */
  sees(invoked: number, returned: number): boolean;
  isEmpty(): boolean;
}

/** Beyond this many observers, they are merged into one. That overestimates what was seen, which is safe. */
const observersMax = 256;

function newObservations(): Observations {
  // Two arrays instead of a map, because they are scanned for every candidate operation.
  let replacedAt: number[] = [];
  let untils: number[] = [];
  return {
    add(replaced, until) {
      const known = replacedAt.indexOf(replaced);
      if (known >= 0) {
        untils[known] = Math.max(until, untils[known] as number);
        return;
      }
      replacedAt.push(replaced);
      untils.push(until);
      if (replacedAt.length <= observersMax) return;
      replacedAt = [Math.min(...replacedAt)];
      untils = [Math.max(...untils)];
    },
    sees(invoked, returned) {
      for (let i = 0; i < untils.length; i++) {
        if (returned >= (replacedAt[i] as number) && invoked < (untils[i] as number)) return true;
      }
      return false;
    },
    isEmpty: () => untils.length === 0,
  };
}
