/**
 * Decides grow-only sets with reads of the entire set.
 *
 * The reads must form a chain under inclusion, and an element that one read has and a smaller one lacks was added
 * between the two. So a linearization takes each set that was read, from the smallest on: first its new elements
 * arrive, then come the reads that returned it. At the end, the other elements arrive that were certainly added. Adds
 * of unknown outcome whose element was never observed are omitted.
 *
 * An element arrives after the first invocation of an add of it, and after the invocation of every test that missed it
 * (`released`). It arrives before the first completion of an add of it or of a test that found it (`due`). All other
 * operations on it then fit: tests that missed it take effect right after their invocation, and tests that found it and
 * further adds after its arrival. So a linearization exists exactly if, in the order above, nothing is due before
 * something earlier is released.
 *
 * The time is linear in the number of operations and in the total length of the distinct reads, plus sorting these by
 * length. Arrays are indexed by element, by operation, or by `layer`, the index of a set in the chain.
 */

import { NEVER } from '../../../src/history/columns.ts';
import type { MethodAnswer } from '../method.ts';
import {
  arrivalsOf,
  byInstant,
  setCore,
  instant,
  INVOKED_BEFORE,
  kinds,
  NO_PLACE,
  shownBy,
  type Arrivals,
  type SetOperations,
} from './set-operations.ts';

interface Growth extends Arrivals {
  /**
   * The earliest position at which the element can arrive, judging by its own operations, and the operation that sets
   * it.
   */
  readonly released: Int32Array;
  readonly releasedBy: Int32Array;
}

interface Chain {
  /** A read of each layer. */
  readonly example: readonly number[];
  /** Layer of each element; `example.length` if no read has it. */
  readonly layerOf: Int32Array;
  /** By operation: the layer of a read. */
  readonly layerRead: Int32Array;
}

/** The indices of operations that contradict each other. */
interface Conflict {
  readonly kind: 'clash';
  readonly places: readonly number[];
}

/** By layer: the earliest position for its elements and for its reads, given all earlier layers. */
interface Schedule {
  readonly kind: 'schedule';
  readonly elementsFrom: Int32Array;
  readonly readsFrom: Int32Array;
}

/** The part must hold no removes. */
export function decideGrowing(operations: SetOperations): MethodAnswer {
  const growth = growthOf(operations);
  const chain = chainOf(operations);
  if ('places' in chain) return { kind: 'invalid', core: withAdds(operations, chain.places) };
  const schedule = scheduleOf(operations, growth, chain);
  if (schedule.kind === 'clash') return { kind: 'invalid', core: withAdds(operations, schedule.places) };
  return { kind: 'valid', witness: () => witness(operations, growth, chain, schedule) };
}

function growthOf(operations: SetOperations): Growth {
  const { part, kind, element } = operations;
  const arrivals = arrivalsOf(operations);
  const released = arrivals.begun.slice();
  const releasedBy = arrivals.firstAdd.slice();
  for (let i = 0; i < part.count; i++) {
    if (kind[i] !== kinds.lacks) continue;
    const e = element[i] as number;
    if ((part.invoked[i] as number) < (released[e] as number)) continue;
    released[e] = part.invoked[i] as number;
    releasedBy[e] = i;
  }
  return { ...arrivals, released, releasedBy };
}

function chainOf(operations: SetOperations): Chain | Conflict {
  const { part, kind, elements } = operations;
  const size = elements.count();
  const none = NEVER;
  const layerOf = new Int32Array(size).fill(none);
  const layerRead = new Int32Array(part.count);
  const example: number[] = [];
  /** The size of the largest set so far. */
  let known = 0;
  /** The last list in which an element was seen. */
  const seenIn = new Int32Array(size).fill(NO_PLACE);
  /** The first layer with an element that this read lacks, although the read is at least as long. */
  const leastMissing = (place: number): number => {
    let least = example.length - 1;
    for (let e = 0; e < size; e++) if (seenIn[e] !== place) least = Math.min(least, layerOf[e] as number);
    return least;
  };
  /** By value number of a list: its layer. */
  const layers = new Map<number, number>();
  for (const place of shortestFirst(operations)) {
    const list = shownBy(part, place);
    let shared = 0;
    for (const value of list) {
      const e = elements.find(value);
      if (e < 0 || seenIn[e] === place) return { kind: 'clash', places: [place] };
      seenIn[e] = place;
      if (layerOf[e] === none) layerOf[e] = example.length;
      else if ((layerOf[e] as number) < example.length) shared++;
    }
    // The read must contain all elements of the smaller sets.
    if (shared < known) return { kind: 'clash', places: [place, example[leastMissing(place)] as number] };
    if (list.length > known || example.length === 0) {
      example.push(place);
      known = list.length;
    }
    layers.set(part.output[place] as number, example.length - 1);
  }
  for (let e = 0; e < size; e++) if (layerOf[e] === none) layerOf[e] = example.length;
  for (let i = 0; i < part.count; i++) {
    if (kind[i] === kinds.read) layerRead[i] = layers.get(part.output[i] as number) as number;
  }
  return { example, layerOf, layerRead };
}

/** The first read of each distinct list, the shortest first. */
function shortestFirst({ part, kind }: SetOperations): readonly number[] {
  const first = new Map<number, number>();
  for (let i = 0; i < part.count; i++) {
    const list = part.output[i] as number;
    if (kind[i] === kinds.read && !first.has(list)) first.set(list, i);
  }
  return [...first.values()].sort((a, b) => shownBy(part, a).length - shownBy(part, b).length);
}

function scheduleOf({ part, kind, elements }: SetOperations, growth: Growth, chain: Chain): Schedule | Conflict {
  const { due, dueBy, released, releasedBy } = growth;
  const { example, layerOf, layerRead } = chain;
  const layers = example.length;
  const size = elements.count();
  const conflict = (...places: number[]): Conflict => ({ kind: 'clash', places });
  /**
   * Each layer has two phases, its elements and its reads. By phase: the last release and the first completion, each
   * with its operation.
   */
  const phases = 2 * layers + 1;
  const lastReleased = new Int32Array(phases).fill(INVOKED_BEFORE);
  const lastReleasedBy = new Int32Array(phases).fill(NO_PLACE);
  const firstDue = new Int32Array(phases).fill(NEVER);
  const firstDueBy = new Int32Array(phases).fill(NO_PLACE);
  const meet = (phase: number, from: number, fromBy: number, to: number, toBy: number): void => {
    if (from > (lastReleased[phase] as number)) {
      lastReleased[phase] = from;
      lastReleasedBy[phase] = fromBy;
    }
    if (to < (firstDue[phase] as number)) {
      firstDue[phase] = to;
      firstDueBy[phase] = toBy;
    }
  };
  for (let e = 0; e < size; e++) {
    if ((released[e] as number) > (due[e] as number)) return conflict(releasedBy[e] as number, dueBy[e] as number);
    meet(
      2 * (layerOf[e] as number),
      released[e] as number,
      releasedBy[e] as number,
      due[e] as number,
      dueBy[e] as number,
    );
  }
  for (let i = 0; i < part.count; i++) {
    if (kind[i] !== kinds.read) continue;
    meet(2 * (layerRead[i] as number) + 1, part.invoked[i] as number, i, part.returned[i] as number, i);
  }
  const from = new Int32Array(phases);
  let latest = INVOKED_BEFORE;
  let latestBy = NO_PLACE;
  let latestPhase = 0;
  for (let phase = 0; phase < phases; phase++) {
    if ((firstDue[phase] as number) < latest) {
      const early = firstDueBy[phase] as number;
      const hasRead = kind[early] === kinds.read || kind[latestBy] === kinds.read;
      // If neither is a read, a read of the earlier layer proves their order.
      return hasRead ? conflict(latestBy, early) : conflict(latestBy, early, example[latestPhase >> 1] as number);
    }
    from[phase] = latest;
    if ((lastReleased[phase] as number) > latest) {
      latest = lastReleased[phase] as number;
      latestBy = lastReleasedBy[phase] as number;
      latestPhase = phase;
    }
  }
  return {
    kind: 'schedule',
    elementsFrom: from.filter((_, phase) => phase % 2 === 0),
    readsFrom: from.filter((_, phase) => phase % 2 === 1),
  };
}

/** The given operations, plus all adds of the elements that they mention. */
function withAdds(operations: SetOperations, places: readonly number[]): readonly number[] {
  const { part, kind, element, elements } = operations;
  const chosen = new Set<number>();
  for (const place of places) {
    if (place === NO_PLACE) continue;
    if (kind[place] !== kinds.read) chosen.add(element[place] as number);
    else for (const value of shownBy(part, place)) chosen.add(elements.find(value));
  }
  return setCore(operations, places, chosen, [kinds.add]);
}

function witness(operations: SetOperations, growth: Growth, chain: Chain, schedule: Schedule): Int32Array {
  const { part, kind, element } = operations;
  const { due, released } = growth;
  const { example, layerOf, layerRead } = chain;
  const { elementsFrom, readsFrom } = schedule;
  const rankCount = 3 * example.length + 4;
  const instants = new Float64Array(part.count).fill(NaN);
  for (let i = 0; i < part.count; i++) {
    const what = kind[i];
    const at = (from: number, rank: number): number =>
      instant(Math.max(from, part.invoked[i] as number), rank, rankCount);
    if (what === kinds.read) {
      const layer = layerRead[i] as number;
      instants[i] = at(readsFrom[layer] as number, 3 * layer + 3);
    } else if (what === kinds.lacks) instants[i] = at(INVOKED_BEFORE, 0);
    else if (what === kinds.add || what === kinds.has) {
      const e = element[i] as number;
      const layer = layerOf[e] as number;
      if (layer === example.length && due[e] === NEVER) continue;
      const arrives = Math.max(elementsFrom[layer] as number, released[e] as number);
      instants[i] = at(arrives, 3 * layer + (what === kinds.add ? 1 : 2));
    }
  }
  return byInstant(instants);
}
