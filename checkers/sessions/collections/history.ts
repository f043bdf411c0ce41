/**
 * Indexes a history of sets or lists that only grow. Each element is added once, so a read names all updates that it has
 * seen, and nothing has to be searched. Operations are identified by their rows.
 */

import { addTo } from '../../../src/core/arrays.ts';
import { canonical, isList, listOf, type Json } from '../../../src/core/json.ts';
import { outcomes, type HistoryColumns } from '../../../src/history/columns.ts';
import { accessCalls } from '../../dependencies/accesses.ts';

export type CollectionType = 'set' | 'list';

export interface Collections {
  readonly columns: HistoryColumns;
  readonly type: CollectionType;
  /** The reads that returned, and the updates that were acknowledged or read. Increasing. */
  readonly rows: readonly number[];
  readonly reads: readonly number[];
  /** By row. An update of unknown outcome has a session of its own, since nothing has to come after it. */
  readonly session: Int32Array;
  readonly sessions: number;
  /** By row: the last successful operation of its process before it, or -1. */
  readonly previous: Int32Array;
  /**
   * What each read returned: the indices [`start[row]`, `start[row + 1]`) of `elements`. An element is the row of its
   * update, or a number from `columns.count` on if no update that may have happened has added it.
   */
  readonly start: Int32Array;
  readonly elements: Int32Array;
  /** By key and session: its updates. */
  readonly updates: ReadonlyMap<number, ReadonlyMap<number, readonly number[]>>;
  isUpdate(row: number): boolean;
  elementsOf(read: number): Int32Array;
  valueOf(element: number): Json;
  /** The first index of an element in the read's result, or -1. Quick while `read` stays the same. */
  indexIn(read: number, element: number): number;
}

/** Null unless the history has only reads of lists, and either `add` or `append`. Lists without any update count as sets. */
export function collectionTypeOf({ names, f, output, outcome, values }: HistoryColumns): CollectionType | null {
  const [update, ...others] = names.filter((name, i) => accessCalls.of(name) !== 'read' && f.includes(i));
  const isCollection =
    update === undefined ? output.some((result) => isList(values[result] ?? null)) : ['add', 'append'].includes(update);
  if (!isCollection || others.length > 0) return null;
  const isFitting = (result: number, row: number): boolean => {
    const value = values[result] ?? null;
    return names[f[row] as number] === update || outcome[row] !== outcomes.ok || value === null || isList(value);
  };
  if (!output.every(isFitting)) return null;
  return update === 'append' ? 'list' : 'set';
}

const idOf = (value: Json): number | string => (typeof value === 'number' ? value : canonical(value));

/** `repeated` is an update whose element had been added to its key before. */
export function collectionsOf(
  columns: HistoryColumns,
  type: CollectionType,
): Collections | { readonly repeated: number } {
  const { count, names, f, key, input, output, outcome, values } = columns;
  const update = names.indexOf(type === 'set' ? 'add' : 'append');
  const isUpdate = (row: number): boolean => f[row] === update;
  const resultOf = (read: number): readonly Json[] => listOf(values[output[read] as number]);
  const start = new Int32Array(count + 1);
  const byKey = new Map<number, number[]>();
  for (let row = 0; row < count; row++) {
    const mayCount = outcome[row] === outcomes.ok || (isUpdate(row) && outcome[row] === outcomes.info);
    if (mayCount) addTo(byKey, key[row] as number, row);
    start[row + 1] = (start[row] as number) + (mayCount && !isUpdate(row) ? resultOf(row).length : 0);
  }

  const elements = new Int32Array(start[count] as number);
  const unwritten: Json[] = [];
  const valueOf = (element: number): Json =>
    (element < count ? values[input[element] as number] : unwritten[element - count]) ?? null;
  for (const ofKey of byKey.values()) {
    const known = new Map<number | string, number>();
    for (const row of ofKey.filter(isUpdate)) {
      if (known.has(idOf(valueOf(row)))) return { repeated: row };
      known.set(idOf(valueOf(row)), row);
    }
    for (const read of ofKey.filter((row) => !isUpdate(row))) {
      let at = start[read] as number;
      for (const value of resultOf(read)) {
        const element = known.getOrInsertComputed(idOf(value), () => count + unwritten.push(value) - 1);
        elements[at++] = element;
      }
    }
  }

  const elementsOf = (read: number): Int32Array => elements.subarray(start[read], start[read + 1]);
  const indexIn = indexer(count + unwritten.length, elementsOf);
  const sessions = sessionsOf(columns, elements, isUpdate);
  return { columns, type, start, elements, isUpdate, elementsOf, valueOf, indexIn, ...sessions };
}

function sessionsOf(
  { count, process, key, outcome }: HistoryColumns,
  elements: Int32Array,
  isUpdate: (row: number) => boolean,
): Pick<Collections, 'rows' | 'reads' | 'session' | 'sessions' | 'previous' | 'updates'> {
  const wasRead = new Uint8Array(count);
  for (const element of elements) if (element < count) wasRead[element] = 1;
  const rows: number[] = [];
  const session = new Int32Array(count);
  const previous = new Int32Array(count).fill(-1);
  const updates = new Map<number, Map<number, number[]>>();
  const lastOf = new Map<number, number>();
  let sessions = 0;
  for (let row = 0; row < count; row++) {
    const isOk = outcome[row] === outcomes.ok;
    if (!isOk && wasRead[row] === 0) continue;
    rows.push(row);
    const last = lastOf.get(process[row] as number) ?? -1;
    previous[row] = last;
    session[row] = isOk && last >= 0 ? (session[last] as number) : sessions++;
    if (isOk) lastOf.set(process[row] as number, row);
    if (!isUpdate(row)) continue;
    const ofKey = updates.getOrInsertComputed(key[row] as number, () => new Map());
    addTo(ofKey, session[row] as number, row);
  }
  return { rows, reads: rows.filter((row) => !isUpdate(row)), session, sessions, previous, updates };
}

function indexer(size: number, elementsOf: Collections['elementsOf']): Collections['indexIn'] {
  const reader = new Int32Array(size).fill(-1);
  const index = new Int32Array(size);
  let current = -1;
  return (read, element) => {
    if (read !== current) {
      current = read;
      const all = elementsOf(read);
      for (let i = all.length - 1; i >= 0; i--) {
        reader[all[i] as number] = read;
        index[all[i] as number] = i;
      }
    }
    return reader[element] === read ? (index[element] as number) : -1;
  };
}

/** The first update of each session that the read lacks. */
export function firstMissed({ columns, updates, indexIn }: Collections, read: number): readonly number[] {
  const missed: number[] = [];
  for (const ofSession of updates.get(columns.key[read] as number)?.values() ?? []) {
    const update = ofSession.find((row) => indexIn(read, row) < 0);
    if (update !== undefined) missed.push(update);
  }
  return missed;
}

/** `po`: the order of a session. `rf`: `to` has read `from`. `fr`: `from` lacks `to`. `cf`: a read lists `from` before `to`. */
export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly relation: 'po' | 'rf' | 'fr' | 'cf';
}

export type CollectionViolation =
  /** The edges lead to a read that lacks the element, or lists it after `dependent`. */
  | {
      readonly kind: 'chain';
      readonly edges: readonly Edge[];
      readonly read: number;
      readonly element: number;
      readonly dependent?: number;
    }
  | { readonly kind: 'cycle'; readonly edges: readonly Edge[] }
  /** No update has added the element, or the read has it twice. */
  | { readonly kind: 'unwritten' | 'duplicate'; readonly read: number; readonly element: number };
