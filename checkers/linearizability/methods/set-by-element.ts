/**
 * Decides sets whose operations each concern a single element. Each element is a separate object, and linearizability
 * is local (Herlihy & Wing 1990): a linearization exists exactly if one exists for each element.
 *
 * An element that is added once is in the set from an instant `a` to an instant `d`, which is that of the first remove
 * after the add, or never. The only conditions are:
 *
 *   (1) a is within the add, and d is within a remove or never; if a remove returned true, d is within that one;
 *   (2) a test that found the element does not complete before a, and is not invoked after d;
 *   (3) no test that missed it, and no other remove, lies entirely between a and d.
 *
 * A later a makes (3) easier. (1) and (2) bound it by `due`: the first completion of the add or of a test that found
 * the element. So only two cases have to be tried. Either a is just before `due` and d is after it. Then d must precede
 * the completion of every operation in (3) that was invoked after `due` (`limit`). Or d is before `due`. Then a can be
 * just before d, and (3) holds trivially.
 *
 * An element that is never removed may be added many times: d is never, a follows the first invocation of an add, and
 * the other adds change nothing. An element that is added many times and also removed is left to a search of its own
 * (`searchElements`).
 *
 * Apart from that search, the time is linear in the number of operations. Arrays are indexed by element or by
 * operation.
 */

import { NEVER, outcomes } from '../../../src/history/columns.ts';
import type { CompleteModel } from '../../models/model.ts';
import { search } from '../general/search.ts';
import type { MethodAnswer } from '../method.ts';
import { subPart } from '../part.ts';
import {
  arrivalsOf,
  byInstant,
  setCore,
  instant,
  INVOKED_BEFORE,
  kinds,
  NO_PLACE,
  type Arrivals,
  type SetOperations,
} from './set-operations.ts';

/** By element: the constraints on its removal, as positions and the operations that set them. */
interface Departures {
  readonly removes: Int32Array;
  /** The last invocation of a test that found the element. */
  readonly wanted: Int32Array;
  readonly wantedBy: Int32Array;
  readonly limit: Int32Array;
  readonly limitBy: Int32Array;
  /**
   * The remove that takes it out after `due` (0) or before `due` (1), or `NO_PLACE`; and the position right after which
   * it does.
   */
  readonly remove: readonly [after: Int32Array, before: Int32Array];
  readonly gap: readonly [after: Int32Array, before: Int32Array];
}

/**
 * A search that goes well polls `stop` about once per thousand operations. One that takes much longer is left to the
 * general search, which has a time budget.
 */
const pollsMin = 300;
const operationsPerPoll = 500;

/** Ignores reads of the entire set. */
export function decideByElement(model: CompleteModel<unknown>, operations: SetOperations): MethodAnswer {
  const arrivals = arrivalsOf(operations);
  const departures = departuresOf(operations, arrivals);
  const size = operations.elements.count();
  /** The contested elements, and those that may be added again after a remove. Each needs a search. */
  const open = new Set(operations.contested);
  for (let e = 0; e < size; e++) {
    if (arrivals.due[e] === NEVER || open.has(e)) continue;
    const comesAgain = (arrivals.adds[e] as number) > 1 && departures.removes[e] !== 0;
    if (isFoundTooEarly(arrivals, e) || (!comesAgain && !canLeave(departures, e))) {
      return { kind: 'invalid', core: core(operations, arrivals, departures, e) };
    }
    if (comesAgain) open.add(e);
  }
  const searched = searchElements(model, operations, open, pollsMin + operations.part.count / operationsPerPoll);
  if (searched.kind === 'stopped') return { kind: 'inapplicable', why: 'an element was added and removed many times' };
  if (searched.kind === 'invalid') return { kind: 'invalid', core: searched.places };
  return {
    kind: 'valid',
    witness() {
      const orders = searched.orders();
      const rankCount = orders.reduce((most, { length }) => Math.max(most, length), ranks.after + 1);
      const instants = new Float64Array(operations.part.count).fill(NaN);
      setInstants(instants, rankCount, operations, arrivals, departures, open);
      for (const order of orders) setInstantsBy(instants, rankCount, operations, order);
      return byInstant(instants);
    },
  };
}

function departuresOf(
  { part, kind, element, returned, elements, removers }: SetOperations,
  arrivals: Arrivals,
): Departures {
  const { count, invoked } = part;
  const { begun, due } = arrivals;
  const size = elements.count();
  const removes = new Int32Array(size);
  const wanted = new Int32Array(size).fill(INVOKED_BEFORE);
  const wantedBy = new Int32Array(size).fill(NO_PLACE);
  const limit = new Int32Array(size).fill(NEVER);
  // These must leave at some time, even if no operation misses them.
  for (const e of removers.keys()) limit[e] = NEVER - 1;
  const limitBy = new Int32Array(size).fill(NO_PLACE);
  for (let i = 0; i < count; i++) {
    const e = element[i] as number;
    if (kind[i] === kinds.has) {
      wanted[e] = invoked[i] as number;
      wantedBy[e] = i;
    } else if (kind[i] === kinds.remove || kind[i] === kinds.lacks) {
      if (kind[i] === kinds.remove) removes[e] = (removes[e] as number) + 1;
      const comesAfter = (invoked[i] as number) > (due[e] as number);
      if (comesAfter && (returned[i] as number) < (limit[e] as number)) {
        limit[e] = returned[i] as number;
        limitBy[e] = i;
      }
    }
  }
  const after = new Int32Array(size).fill(NO_PLACE);
  const before = new Int32Array(size).fill(NO_PLACE);
  const gapAfter = new Int32Array(size);
  const gapBefore = new Int32Array(size);
  for (let i = 0; i < count; i++) {
    if (kind[i] !== kinds.remove) continue;
    const e = element[i] as number;
    if ((removers.get(e) ?? i) !== i) continue;
    const end = returned[i] as number;
    const from = Math.max(invoked[i] as number, wanted[e] as number);
    const late = Math.max(from, due[e] as number);
    if (late < Math.min(end, limit[e] as number)) {
      after[e] = i;
      gapAfter[e] = late;
    }
    const early = Math.max(from, begun[e] as number);
    if (early < Math.min(end, due[e] as number)) {
      before[e] = i;
      gapBefore[e] = early;
    }
  }
  return { removes, wanted, wantedBy, limit, limitBy, remove: [after, before], gap: [gapAfter, gapBefore] };
}

/** Whether the element can be removed in time, or need not be removed. */
function canLeave({ limit, remove: [after, before] }: Departures, e: number): boolean {
  return limit[e] === NEVER || after[e] !== NO_PLACE || before[e] !== NO_PLACE;
}

function isFoundTooEarly({ begun, due }: Arrivals, e: number): boolean {
  return (begun[e] as number) > (due[e] as number);
}

/**
 * The core for an element that was found before it was added, or missed while it was present. The latter includes all
 * its removes, to show that they come too late.
 */
function core(operations: SetOperations, arrivals: Arrivals, departures: Departures, e: number): readonly number[] {
  const alone = [arrivals.firstAdd[e] as number, arrivals.dueBy[e] as number];
  if (isFoundTooEarly(arrivals, e)) return setCore(operations, alone, new Set(), []);
  const conflicting = [...alone, departures.wantedBy[e] as number, departures.limitBy[e] as number];
  return setCore(operations, conflicting, new Set([e]), [kinds.remove]);
}

/** The ranks of an element's operations that take effect right after the same position. */
const ranks = { before: 0, add: 1, inside: 2, remove: 3, after: 4 } as const;

function setInstants(
  instants: Float64Array,
  rankCount: number,
  { part, kind, element }: SetOperations,
  { due }: Arrivals,
  { limit, remove, gap }: Departures,
  open: ReadonlySet<number>,
): void {
  const { count, invoked, outcome } = part;
  for (let i = 0; i < count; i++) {
    const e = element[i] as number;
    if (e < 0 || open.has(e)) continue;
    const at = (from: number, rank: number): number => instant(Math.max(from, invoked[i] as number), rank, rankCount);
    const happened = outcome[i] === outcomes.ok;
    if (due[e] === NEVER) {
      if (happened) instants[i] = at(INVOKED_BEFORE, ranks.before);
      continue;
    }
    const way = limit[e] === NEVER || remove[0][e] !== NO_PLACE ? 0 : 1;
    const ending = remove[way][e] as number;
    const leaves = ending === NO_PLACE ? NEVER : (gap[way][e] as number);
    const arrives = way === 0 ? (due[e] as number) - 1 : leaves;
    if (kind[i] === kinds.add) instants[i] = at(arrives, ranks.add);
    else if (kind[i] === kinds.has) instants[i] = at(arrives, ranks.inside);
    else if (i === ending) instants[i] = at(leaves, ranks.remove);
    else if (happened) {
      const isBefore = (invoked[i] as number) <= arrives;
      instants[i] = isBefore ? at(INVOKED_BEFORE, ranks.before) : at(leaves, ranks.after);
    }
  }
}

/**
 * Linearizes each operation as early as `order` and the earlier invocations allow. If `order` is valid, none has
 * completed by then.
 */
function setInstantsBy(instants: Float64Array, rankCount: number, { part }: SetOperations, order: Int32Array): void {
  let gap = INVOKED_BEFORE;
  order.forEach((place, rank) => {
    gap = Math.max(gap, part.invoked[place] as number);
    instants[place] = instant(gap, rank, rankCount);
  });
}

// The result for elements that are added more than once and also removed. Each is searched separately, with only the
// states present and absent, so other elements don't multiply the states.

type Searched =
  | {
      readonly kind: 'valid';
      /** A linearization for each element, as operation indices. Built on demand. */
      orders(): readonly Int32Array[];
    }
  /** All operations on an element that has no linearization. */
  | { readonly kind: 'invalid'; readonly places: readonly number[] }
  | { readonly kind: 'stopped' };

/** All searches together may poll `stop` at most `pollsMax` times. They do so at least every few milliseconds. */
export function searchElements(
  model: CompleteModel<unknown>,
  { part, element }: SetOperations,
  chosen: ReadonlySet<number>,
  pollsMax: number,
): Searched {
  const placesOf = new Map([...chosen].map((e) => [e, [] as number[]]));
  for (let i = 0; i < part.count; i++) placesOf.get(element[i] as number)?.push(i);
  let polls = 0;
  const stop = (): boolean => ++polls > pollsMax;
  const orders: (() => Int32Array)[] = [];
  for (const places of placesOf.values()) {
    const one = search(model, subPart(part, places));
    const answer = one.advance(stop);
    if (answer === 'invalid') return { kind: 'invalid', places };
    if (answer === 'stopped') return { kind: 'stopped' };
    orders.push(() => one.witness().map((place) => places[place] as number));
  }
  return { kind: 'valid', orders: () => orders.map((order) => order()) };
}
