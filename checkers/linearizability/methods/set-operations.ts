/** The operations of a set, element by element, in typed arrays. */

import { ABSENT, NEVER, outcomes } from '../../../src/history/columns.ts';
import { isList } from '../../../src/core/json.ts';
import type { Json } from '../../../src/history/operation.ts';
import { bagElements, type Bag } from '../../models/bag.ts';
import { setCalls } from '../../models/vocabulary.ts';
import type { Part } from '../part.ts';
import { elementNumbers, type Elements } from './elements.ts';
import { reportedChange } from '../../models/set.ts';

/** The kinds of operations. `has` and `lacks` are membership tests by their result; a `read` concerns all elements. */
export const kinds = { add: 0, remove: 1, has: 2, lacks: 3, read: 4, nothing: 5 } as const;

/** Two positions before the history. The initial elements count as added between them. */
export const INVOKED_BEFORE = -2;
const RETURNED_BEFORE = -1;
/** Stands for no operation. */
export const NO_PLACE = -1;

/** What follows from updates that say that they changed the set. */
interface Claims {
  /** By element that is added once: the remove that took it out. */
  readonly removers: ReadonlyMap<number, number>;
  /** The elements for which only a search can tell whether those results are right. */
  readonly contested: ReadonlySet<number>;
}

export interface SetOperations extends Claims {
  readonly part: Part;
  /** By operation: one of `kinds`. */
  readonly kind: Uint8Array;
  /** By operation: the number of its element, or -1. */
  readonly element: Int32Array;
  /**
   * By operation: the position by which it must have taken effect; `NEVER` for unknown outcomes. The same array as in
   * the part.
   */
  readonly returned: Int32Array;
  readonly elements: Elements;
  /** The elements 0 to `initial - 1` are in the set at first. */
  readonly initial: number;
  /** How many there are of each of `kinds`. */
  readonly counts: Int32Array;
}

/**
 * Null if the part has a failed comparison. `strange` is the index of an operation with a result that no set can
 * return: a read of a non-list, or a membership test with a non-boolean result.
 */
export function setOperations(part: Part, init: unknown): SetOperations | { readonly strange: number } | null {
  const { count, columns, f, input, output, outcome, returned } = part;
  const calls = columns.names.map((name) => setCalls.of(name));
  const kind = new Uint8Array(count);
  const element = new Int32Array(count).fill(-1);
  const elements = elementNumbers(2 * count);
  for (const value of bagElements(init as Bag)) elements.numberOf(value);
  const initial = elements.count();
  const counts = new Int32Array(Object.keys(kinds).length);
  const effective: number[] = [];
  for (let i = 0; i < count; i++) {
    if (outcome[i] === outcomes.mismatch) return null;
    const call = calls[f[i] as number];
    const happened = outcome[i] === outcomes.ok;
    let what: number = kinds.nothing;
    if (call === 'add' || call === 'remove') {
      const changed = reportedChange(
        columns.values[input[i] as number] as Json,
        columns.values[output[i] as number] as Json,
      );
      // An update that changed nothing is a membership test.
      what = changed !== false ? kinds[call] : call === 'add' ? kinds.has : kinds.lacks;
      if (changed === true) effective.push(i);
    } else if (happened) {
      const answer = columns.values[output[i] as number] as Json;
      if (call === 'read') {
        if (output[i] !== ABSENT && !isList(answer)) return { strange: i };
        what = kinds.read;
      } else {
        if (typeof answer !== 'boolean') return { strange: i };
        what = answer ? kinds.has : kinds.lacks;
      }
    }
    kind[i] = what;
    counts[what] = (counts[what] as number) + 1;
    if (what < kinds.read) element[i] = elements.numberOf(columns.values[input[i] as number] as Json);
  }
  const operations = { part, kind, element, returned, elements, initial, counts };
  return { ...operations, ...claimsOf(operations, effective) };
}

/** `effective` are the updates that say that they changed the set. The only add of an element does that anyway. */
function claimsOf(operations: Omit<SetOperations, keyof Claims>, effective: readonly number[]): Claims {
  const [contested, removers] = [new Set<number>(), new Map<number, number>()];
  if (effective.length === 0) return { contested, removers };
  const { kind, element } = operations;
  const { adds, due } = arrivalsOf(operations);
  for (const i of effective) {
    const e = element[i] as number;
    const isRemove = kind[i] === kinds.remove;
    if (adds[e] !== 1 || due[e] === NEVER || (isRemove && removers.has(e))) contested.add(e);
    else if (isRemove) removers.set(e, i);
  }
  return { contested, removers };
}

/** The list that a read returned. An empty set or list may be recorded as absent. */
export function shownBy({ columns, output }: Part, place: number): readonly Json[] {
  return (columns.values[output[place] as number] ?? []) as readonly Json[];
}

/**
 * For each element, the earliest and latest position at which it can have been added, judging by its own operations.
 * The earliest is the first invocation of an add. The latest is the first completion of an add, or of a test that found
 * the element. Each position comes with the index of its operation (`NO_PLACE` for an initial element).
 */
export interface Arrivals {
  readonly adds: Int32Array;
  readonly firstAdd: Int32Array;
  readonly begun: Int32Array;
  /** `NEVER` if the element need not have been added at all. */
  readonly due: Int32Array;
  readonly dueBy: Int32Array;
}

export function arrivalsOf({
  part,
  kind,
  element,
  returned,
  elements,
  initial,
}: Omit<SetOperations, keyof Claims>): Arrivals {
  const { count, invoked } = part;
  const size = elements.count();
  const adds = new Int32Array(size);
  const firstAdd = new Int32Array(size).fill(NO_PLACE);
  const begun = new Int32Array(size).fill(NEVER);
  const due = new Int32Array(size).fill(NEVER);
  const dueBy = new Int32Array(size).fill(NO_PLACE);
  for (let e = 0; e < initial; e++) {
    adds[e] = 1;
    begun[e] = INVOKED_BEFORE;
    due[e] = RETURNED_BEFORE;
  }
  for (let i = 0; i < count; i++) {
    const what = kind[i];
    if (what !== kinds.add && what !== kinds.has) continue;
    const e = element[i] as number;
    if (what === kinds.add) {
      if (adds[e] === 0) {
        begun[e] = invoked[i] as number;
        firstAdd[e] = i;
      }
      adds[e] = (adds[e] as number) + 1;
    }
    if ((returned[i] as number) < (due[e] as number)) {
      due[e] = returned[i] as number;
      dueBy[e] = i;
    }
  }
  return { adds, firstAdd, begun, due, dueBy };
}

/**
 * Builds a core: the given operations other than `NO_PLACE`, plus all operations of the kinds `alongside` on one of
 * `elements`, in increasing order.
 */
export function setCore(
  { part, kind, element }: SetOperations,
  places: readonly number[],
  elements: ReadonlySet<number>,
  alongside: readonly number[],
): readonly number[] {
  const chosen = new Set(places.filter((place) => place !== NO_PLACE));
  for (let i = 0; i < part.count; i++) {
    if (alongside.includes(kind[i] as number) && elements.has(element[i] as number)) chosen.add(i);
  }
  return [...chosen].sort((a, b) => a - b);
}

/**
 * Encodes a linearization point as one sortable number: right after position `gap`, and by `rank` (below `ranks`)
 * within that gap.
 */
export function instant(gap: number, rank: number, ranks: number): number {
  return (gap - INVOKED_BEFORE) * ranks + rank;
}

/** The operations whose instant is not NaN, sorted by instant. */
export function byInstant(instants: Float64Array): Int32Array {
  const places = Int32Array.from(instants.keys()).filter((place) => !Number.isNaN(instants[place]));
  return places.sort((a, b) => (instants[a] as number) - (instants[b] as number));
}
