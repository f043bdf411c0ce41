/**
 * Indexes a part by time, for a search that advances from return to return. At position `p`, the returns before
 * `returns[p]` have been passed. An operation is open if it was invoked before `returns[p]` returns and has not been
 * passed; that includes `returns[p]` itself. While it is open, an operation has its own slot (a bit) among the mutators
 * or the observers. Slots are reused, so the width of a set of open operations depends on the part's concurrency, not
 * on its length.
 */

import { countBelow } from '../../../src/core/arrays.ts';
import { NEVER, outcomes } from '../../../src/history/columns.ts';
import type { Part } from '../part.ts';
import type { Classes } from './classes.ts';
import { depthOf, type Tries } from './tries.ts';

/** An operation that has to be applied to the state. */
export const MUTATOR = 0;
/** One that never changes the state. */
export const OBSERVER = 1;
/**
 * One that may be either, and has a slot of both kinds. It is `seen` once it was open in a state that it leaves as it is.
 * It may then return without being applied, or still be applied to a later state.
 */
export const EITHER = 2;
/** One of unknown outcome that expires (`timeout-bounds.ts`). It is like `EITHER`, but `seen` from the start. */
export const OPTIONAL = 3;

/** Operations of one kind, mutators or observers, in their slots. */
export interface Slots {
  /** By index in the part: the slot of each operation of this kind. */
  readonly slotOf: Int32Array;
  /** Words in a set of slots, and the depth of the trie that holds one. */
  readonly words: number;
  readonly depth: number;
  /** The set of slots that are open at each position; none after the last return. */
  readonly open: Int32Array;
  /** The set with the bit of `slot` toggled. */
  flipped(set: number, slot: number): number;
  has(set: number, slot: number): boolean;
  /** The return position of the operation that occupies `slot` at `position`. */
  returnIn(slot: number, position: number): number;
}

/** Operations that never returned, by class; classes in the order of their first invocations. */
export interface PendingOperations {
  readonly count: number;
  /** The class in `Classes` of each. */
  readonly cls: Int32Array;
  /** Members of class `c`, in the order of their invocations: `members[start[c]]` to before `members[start[c + 1]]`. */
  readonly start: Int32Array;
  readonly members: Int32Array;
  /** The first position at which each member is open. */
  readonly openFrom: Int32Array;
  /** How many classes have a member that is open at each position. */
  readonly classesAt: Int32Array;
  readonly depth: number;
}

export interface Timeline {
  /** The indices of the operations that returned, in the order of their returns. */
  readonly returns: Int32Array;
  /** Their classes. */
  readonly cls: Int32Array;
  /** Their roles: `MUTATOR`, `OBSERVER`, `EITHER` or `OPTIONAL`. */
  readonly roles: Uint8Array;
  /** Whether a configuration has linearized the predecessor of the operation at `place`. Null if none has one. */
  readonly isReady: ((place: number, position: number, done: number, seen: number) => boolean) | null;
  /** The first position from each on at which an observer returns; the number of positions if none does. */
  readonly nextObserver: Int32Array;
  /** Observers in the order of their invocations, as the positions of their returns. */
  readonly observersInvoked: Int32Array;
  /** How many of them are invoked before each position, and in all. */
  readonly observersBefore: Int32Array;
  readonly mutators: Slots;
  readonly observers: Slots;
  readonly pending: PendingOperations;
  /** How many `OPTIONAL` operations may take effect. Their count is the last word of a configuration's `used`. */
  readonly effectsMax: number;
  /** The first position at which an `OPTIONAL` operation expires; the number of positions if none does. */
  readonly firstExpiry: number;
  /** How many of the returns before a position are completions, and not expiries. */
  completionsBefore(position: number): number;
  bytes(): number;
}

/** `needed` are the places of the operations of unknown outcome that the search has to try. */
export function timelineOf(given: Part, classes: Classes, needed: Int32Array, tries: Tries): Timeline {
  const part = withExpiries(given, needed);
  const pendingPlaces = needed.filter((place) => part.returned[place] === NEVER);
  const effectsMax = part.bounds?.effects ?? Infinity;
  const returns = returnsOf(part);
  const positions = returns.length;
  const cls = new Int32Array(positions);
  const roles = new Uint8Array(positions);
  // A predecessor needs one definite place in the order.
  const predecessors = new Set(part.predecessor);
  for (let p = 0; p < positions; p++) {
    const place = returns[p] as number;
    cls[p] = classes.classOf[place] as number;
    if (part.outcome[place] === outcomes.info) roles[p] = OPTIONAL;
    else if (classes.infersObservers) roles[p] = predecessors.has(place) ? MUTATOR : EITHER;
    else roles[p] = classes.observes[cls[p] as number] === 1 ? OBSERVER : MUTATOR;
  }
  const openFrom = openFromOf(part, returns);
  const mutators = slotsOf(part, returns, openFrom, (p) => roles[p] !== OBSERVER, tries);
  const observers =
    roles.includes(MUTATOR) || roles.includes(OBSERVER)
      ? slotsOf(part, returns, openFrom, (p) => roles[p] !== MUTATOR, tries)
      : mutators;
  const pending = pendingOf(classes, pendingPlaces, openFrom, positions);
  const expiries = part === given ? [] : [...roles.keys()].filter((p) => roles[p] === OPTIONAL);
  return {
    returns,
    cls,
    roles,
    isReady: readiness(part, returns, mutators, observers),
    nextObserver: observersAhead(roles),
    ...invocationsOf(returns, roles, openFrom),
    mutators,
    observers,
    pending: effectsMax === Infinity ? pending : { ...pending, depth: depthOf(pending.count + 1) },
    effectsMax,
    firstExpiry: expiries[0] ?? positions,
    completionsBefore: (position) => position - countBelow(expiries, position),
    bytes: () => 44 * part.count + 44 * positions,
  };
}

/** The part in which each timed-out call that has bounds returns at its expiry, or else after all other events. */
function withExpiries(part: Part, needed: Int32Array): Part {
  const { bounds, row, invoked } = part;
  if (bounds === undefined) return part;
  const returned = part.returned.slice();
  const lastEvent = returned.reduce((last, at) => (at === NEVER ? last : Math.max(last, at)), invoked.at(-1) ?? 0);
  for (const place of needed) {
    const expiry = bounds.expiries.get(row[place] as number);
    if (expiry !== undefined) returned[place] = Math.max(invoked[place] as number, Math.min(expiry, lastEvent + 1));
  }
  return { ...part, returned };
}

/** Whether the open operation with this return could be applied, but need not be. */
export function isSeen({ roles, returns, observers }: Timeline, seen: number, returning: number): boolean {
  return (
    (roles[returning] as number) >= EITHER &&
    observers.has(seen, observers.slotOf[returns[returning] as number] as number)
  );
}

function readiness(
  { count, predecessor }: Part,
  returns: Int32Array,
  mutators: Slots,
  observers: Slots,
): Timeline['isReady'] {
  if (predecessor === undefined) return null;
  const returnAt = new Int32Array(count).fill(-1);
  for (let p = 0; p < returns.length; p++) returnAt[returns[p] as number] = p;
  return (place, position, done, seen) => {
    const earlier = predecessor[place] as number;
    if (earlier < 0 || (returnAt[earlier] as number) < position) return true;
    const slot = mutators.slotOf[earlier] as number;
    return slot >= 0 ? mutators.has(done, slot) : observers.has(seen, observers.slotOf[earlier] as number);
  };
}

/** Operation indices sorted by return. A float64 sorts natively, and holds the pair (return, index) exactly. */
function returnsOf({ count, returned }: Part): Int32Array {
  const keys = new Float64Array(count);
  let length = 0;
  for (let i = 0; i < count; i++) {
    if (returned[i] !== NEVER) keys[length++] = (returned[i] as number) * count + i;
  }
  const sorted = keys.subarray(0, length).sort();
  const result = new Int32Array(length);
  for (let p = 0; p < length; p++) result[p] = (sorted[p] as number) % count;
  return result;
}

/** By operation: how many returns precede its invocation. */
function openFromOf({ count, invoked, returned }: Part, returns: Int32Array): Int32Array {
  const result = new Int32Array(count);
  let p = 0;
  for (let i = 0; i < count; i++) {
    while (p < returns.length && (returned[returns[p] as number] as number) < (invoked[i] as number)) p++;
    result[i] = p;
  }
  return result;
}

function slotsOf(
  part: Part,
  returns: Int32Array,
  openFrom: Int32Array,
  isOfKind: (position: number) => boolean,
  tries: Tries,
): Slots {
  const { count } = part;
  const positions = returns.length;
  /** By operation of this kind: the position at which it returns. -1 for others. */
  const returnAt = new Int32Array(count).fill(-1);
  for (let p = 0; p < positions; p++) if (isOfKind(p)) returnAt[returns[p] as number] = p;

  const slotOf = new Int32Array(count).fill(-1);
  const free: number[] = [];
  let width = 0;
  let passed = 0;
  const pass = (to: number): void => {
    for (; passed < to; passed++) if (isOfKind(passed)) free.push(slotOf[returns[passed] as number] as number);
  };
  for (let i = 0; i < count; i++) {
    if (returnAt[i] === -1) continue;
    pass(openFrom[i] as number);
    slotOf[i] = free.pop() ?? width++;
  }

  const words = Math.max(1, (width + 31) >>> 5);
  const depth = depthOf(words);
  const open = new Int32Array(positions + 1);
  const flipped = (set: number, slot: number): number =>
    depth === 0
      ? set ^ (1 << slot)
      : tries.with(set, depth, slot >>> 5, tries.at(set, depth, slot >>> 5) ^ (1 << (slot & 31)));
  const has = (set: number, slot: number): boolean =>
    (((depth === 0 ? set : tries.at(set, depth, slot >>> 5)) >>> (slot & 31)) & 1) === 1;
  let set = 0;
  for (let p = 0, next = 0; p < positions; p++) {
    for (; next < count && (openFrom[next] as number) <= p; next++)
      if (returnAt[next] !== -1) set = flipped(set, slotOf[next] as number);
    open[p] = set;
    if (isOfKind(p)) set = flipped(set, slotOf[returns[p] as number] as number);
  }

  // For each slot, the return positions of its successive occupants. A search moves in small steps, so each look-up
  // starts from a cursor at the previous one.
  const start = new Int32Array(width + 1);
  for (let p = 0; p < positions; p++) if (isOfKind(p)) increment(start, (slotOf[returns[p] as number] as number) + 1);
  for (let slot = 0; slot < width; slot++) start[slot + 1] = (start[slot + 1] as number) + (start[slot] as number);
  const occupants = new Int32Array(start[width] as number);
  const cursor = start.slice(0, width);
  for (let p = 0; p < positions; p++) {
    if (!isOfKind(p)) continue;
    const slot = slotOf[returns[p] as number] as number;
    occupants[cursor[slot] as number] = p;
    cursor[slot] = (cursor[slot] as number) + 1;
  }
  cursor.set(start.subarray(0, width));
  const returnIn = (slot: number, position: number): number => {
    let at = cursor[slot] as number;
    const from = start[slot] as number;
    while ((occupants[at] as number) < position) at++;
    while (at > from && (occupants[at - 1] as number) >= position) at--;
    cursor[slot] = at;
    return occupants[at] as number;
  };
  return { slotOf, words, depth, open, flipped, has, returnIn };
}

function pendingOf(classes: Classes, places: Int32Array, openFrom: Int32Array, positions: number): PendingOperations {
  const number = new Map<number, number>();
  const cls: number[] = [];
  const sizes: number[] = [];
  for (const place of places) {
    const its = classes.classOf[place] as number;
    const c = number.get(its);
    if (c === undefined) {
      number.set(its, cls.push(its) - 1);
      sizes.push(1);
    } else sizes[c] = (sizes[c] as number) + 1;
  }
  const count = cls.length;
  const start = new Int32Array(count + 1);
  for (let c = 0; c < count; c++) start[c + 1] = (start[c] as number) + (sizes[c] as number);
  const members = new Int32Array(places.length);
  const next = start.slice(0, count);
  const classesAt = new Int32Array(positions + 1);
  for (const place of places) {
    const c = number.get(classes.classOf[place] as number) as number;
    if (next[c] === start[c]) increment(classesAt, openFrom[place] as number);
    members[next[c] as number] = place;
    next[c] = (next[c] as number) + 1;
  }
  for (let p = 0; p < positions; p++) classesAt[p + 1] = (classesAt[p + 1] as number) + (classesAt[p] as number);
  return {
    count,
    cls: Int32Array.from(cls),
    start,
    members,
    openFrom: members.map((place) => openFrom[place] as number),
    classesAt,
    depth: depthOf(count),
  };
}

function increment(counts: Int32Array, at: number): void {
  counts[at] = (counts[at] as number) + 1;
}

/**
 * `result[p]` is the first position at or after `p` at which an observer returns; the number of positions if none does.
 */
function observersAhead(roles: Uint8Array): Int32Array {
  const result = new Int32Array(roles.length + 2).fill(roles.length);
  for (let p = roles.length - 1; p >= 0; p--) result[p] = roles[p] === OBSERVER ? p : (result[p + 1] as number);
  return result;
}

/**
 * The observers in invocation order. Those that open at position `p` start at `observersInvoked[observersBefore[p]]`.
 */
function invocationsOf(
  returns: Int32Array,
  roles: Uint8Array,
  openFrom: Int32Array,
): Pick<Timeline, 'observersInvoked' | 'observersBefore'> {
  const positions = returns.length;
  const observersBefore = new Int32Array(positions + 2);
  for (let p = 0; p < positions; p++) {
    if (roles[p] !== MUTATOR) increment(observersBefore, (openFrom[returns[p] as number] as number) + 1);
  }
  for (let p = 0; p <= positions; p++) {
    observersBefore[p + 1] = (observersBefore[p + 1] as number) + (observersBefore[p] as number);
  }
  const observersInvoked = new Int32Array(observersBefore[positions + 1] as number);
  const next = observersBefore.slice();
  for (let p = 0; p < positions; p++) {
    if (roles[p] === MUTATOR) continue;
    const from = openFrom[returns[p] as number] as number;
    observersInvoked[next[from] as number] = p;
    increment(next, from);
  }
  return { observersInvoked, observersBefore };
}
