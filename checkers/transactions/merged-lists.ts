/**
 * Decides read atomic and causal consistency for lists whose reads are not prefixes of each other. These levels allow a
 * read to miss a concurrent append, so two clients may read [1] and [2], and later both [1, 2]. The other levels need one
 * sequence of versions for each key, as `list-graph.ts` builds it.
 *
 * A read returns the appends of the transactions that are visible to it, in one order of all transactions (Cerone,
 * Bernardi and Gotsman, CONCUR 2015). It shows who those are, so the least visibility is known: the earlier transactions of
 * the session and the writers of all elements that were read, and for causal consistency the transitive closure. A level
 * holds exactly if no read misses a visible append, and visibility and the orders within the reads have no cycle.
 */

import { addTo, countBelow } from '../../src/core/arrays.ts';
import { outcomes } from '../../src/history/columns.ts';
import { APPEND } from '../../src/history/list-columns.ts';
import { edgesOf, type Pair } from './forbidden-cycles.ts';
import { components, shortestCycle, successors, type View } from './cycles.ts';
import { WW, type ListGraph } from './list-graph.ts';

export const mergingLevels = ['read-atomic', 'TCC'] as const;
export type MergingLevel = (typeof mergingLevels)[number];

/** A read by the transaction `row`, and the other transactions whose appends it returned, in that order. */
export interface MergedRead {
  readonly row: number;
  readonly micro: number;
  readonly key: number;
  readonly writers: readonly number[];
}

export type MergedAnswer =
  | { readonly kind: 'valid' | 'over budget' }
  /** `rows` form a cycle, and `reads` force those of its edges that are not visibility. */
  | { readonly kind: 'cycle'; readonly rows: readonly number[]; readonly reads: readonly MergedRead[] }
  | { readonly kind: 'missed'; readonly read: MergedRead; readonly writer: number };

/** Null if a read is wrong by itself: if it is not the whole appends of other transactions, followed by its own. */
export function mergedLists(graph: ListGraph, bytesMax: number): ((level: MergingLevel) => MergedAnswer) | null {
  const appends = appendsOf(graph);
  const reads = readsOf(graph, appends);
  if (reads === null) return null;
  const sessions = sessionsOf(graph);
  const { count } = graph.columns;
  const visible: Pair[] = [];
  sessions.previous.forEach((previous, row) => {
    if (previous >= 0) visible.push([previous, row]);
  });
  const forcedBy = new Map<number, MergedRead>();
  for (const read of [...reads.values()].flat()) {
    const { row, writers } = read;
    const last = writers.at(-1);
    // The other writers precede the last one.
    if (last !== undefined) visible.push([last, row]);
    for (let i = 1; i < writers.length; i++) {
      const edge = (writers[i - 1] as number) * count + (writers[i] as number);
      if (!forcedBy.has(edge)) forcedBy.set(edge, read);
    }
  }
  const forced = Array.from(forcedBy.keys(), (edge): Pair => [Math.floor(edge / count), edge % count]);
  const order = successors(count, count, [edgesOf(visible, WW), edgesOf(forced, WW)]);
  const view: View = { dependencies: WW, antis: 'none' };
  const { order: sorted, cyclic } = components(order, view);
  if (cyclic.length > 0) {
    const rows = shortestCycle(order, view, cyclic);
    const forcing = rows.flatMap((row, i) => forcedBy.get(row * count + (rows[(i + 1) % rows.length] as number)) ?? []);
    return () => ({ kind: 'cycle', rows, reads: [...new Set(forcing)] });
  }
  const history = { appends, reads, sessions, writers: writersOf(appends, sessions) };
  return (level) => {
    if (level === 'read-atomic') return directlyMissed(history);
    const bytes = Int32Array.BYTES_PER_ELEMENT * count * sessions.count;
    return bytes > bytesMax ? { kind: 'over budget' } : causallyMissed(history, sorted);
  };
}

/** By the row of each transaction that happened, and by key: its elements. */
type Appends = ReadonlyMap<number, ReadonlyMap<number, readonly number[]>>;

function appendsOf({ lists: { key, element, length }, rowOf, happened }: ListGraph): Appends {
  const appends = new Map<number, Map<number, number[]>>();
  rowOf.forEach((row, m) => {
    if (length[m] !== APPEND || happened[row] === 0) return;
    const own = appends.get(row) ?? new Map<number, number[]>();
    appends.set(row, own);
    addTo(own, key[m] as number, element[m] as number);
  });
  return appends;
}

/** By row. Keys with ambiguous elements are left out. */
function readsOf(graph: ListGraph, appends: Appends): ReadonlyMap<number, readonly MergedRead[]> | null {
  const { lists, rowOf, ambiguous, happened } = graph;
  const writerOf = lists.keys.map(() => new Map<number, number>());
  for (const [row, own] of appends)
    for (const [key, elements] of own) for (const element of elements) writerOf[key]?.set(element, row);
  const isAmbiguous = new Set(ambiguous);
  const reads = new Map<number, MergedRead[]>();
  for (const [micro, row] of rowOf.entries()) {
    const key = lists.key[micro] as number;
    const length = lists.length[micro] as number;
    if (length < 0 || happened[row] === 0 || isAmbiguous.has(key)) continue;
    const elements = (lists.others.get(micro) ?? lists.versions[key])?.elements.slice(0, length) ?? [];
    const ownCount = appendsBefore(graph, micro);
    const own = appends.get(row)?.get(key)?.slice(0, ownCount) ?? [];
    const others = new Set(elements.map((element) => writerOf[key]?.get(element) ?? -1));
    others.delete(row);
    const writers = [...others];
    const expected = [...writers.flatMap((writer) => appends.get(writer)?.get(key) ?? []), ...own];
    if (expected.length !== length || expected.some((element, i) => element !== elements[i])) return null;
    addTo(reads, row, { row, micro, key, writers });
  }
  return reads;
}

/** How many elements the transaction of a read had appended to its key before it. */
function appendsBefore({ lists: { start, key, length }, rowOf }: ListGraph, read: number): number {
  let appends = 0;
  for (let m = start[rowOf[read] as number] as number; m < read; m++)
    if (key[m] === key[read] && length[m] === APPEND) appends++;
  return appends;
}

interface Sessions {
  readonly count: number;
  /** By row: its session, and the last transaction of its client that was `ok` before it, or -1. */
  readonly sessionOf: Int32Array;
  readonly previous: Int32Array;
}

/** A transaction of unknown outcome need not be visible to its client's later ones, so it is a session of its own. */
function sessionsOf({ columns: { count: rows, process, outcome }, happened }: ListGraph): Sessions {
  const sessionOf = new Int32Array(rows);
  const previous = new Int32Array(rows).fill(-1);
  const last = new Map<number, number>();
  let count = 0;
  for (let row = 0; row < rows; row++) {
    if (happened[row] === 0) continue;
    const before = (previous[row] = last.get(process[row] as number) ?? -1);
    const isOk = outcome[row] === outcomes.ok;
    sessionOf[row] = isOk && before >= 0 ? (sessionOf[before] as number) : count++;
    if (isOk) last.set(process[row] as number, row);
  }
  return { count, sessionOf, previous };
}

/** By key and by session: the rows that appended to the key, in increasing order. */
type Writers = ReadonlyMap<number, ReadonlyMap<number, readonly number[]>>;

function writersOf(appends: Appends, { sessionOf }: Sessions): Writers {
  const writers = new Map<number, Map<number, number[]>>();
  for (const [row, own] of appends) {
    for (const key of own.keys()) {
      const ofKey = writers.get(key) ?? new Map<number, number[]>();
      writers.set(key, ofKey);
      addTo(ofKey, sessionOf[row] as number, row);
    }
  }
  return writers;
}

interface MergedHistory {
  readonly appends: Appends;
  readonly reads: ReadonlyMap<number, readonly MergedRead[]>;
  readonly sessions: Sessions;
  readonly writers: Writers;
}

function directlyMissed({ appends, reads, sessions, writers }: MergedHistory): MergedAnswer {
  for (const [row, own] of reads) {
    const seen = [...new Set(own.flatMap((read) => read.writers))];
    for (const read of own) {
      const ofSession = writers.get(read.key)?.get(sessions.sessionOf[row] as number) ?? [];
      const earlier = ofSession.slice(0, countBelow(ofSession, row));
      const writer = firstMissing(read, [...earlier, ...seen.filter((one) => appends.get(one)?.has(read.key))]);
      if (writer !== undefined) return { kind: 'missed', read, writer };
    }
  }
  return { kind: 'valid' };
}

/** `order` has every transaction after those that are visible to it. */
function causallyMissed({ reads, sessions, writers }: MergedHistory, order: Int32Array): MergedAnswer {
  const { count, sessionOf, previous } = sessions;
  /** By row and by session: the last visible row, or -1. A transaction's own entry is set once it has been checked. */
  const clocks = new Int32Array(sessionOf.length * count).fill(-1);
  for (const row of order) {
    const own = reads.get(row) ?? [];
    const clock = clocks.subarray(row * count, (row + 1) * count);
    for (const other of [previous[row] as number, ...own.flatMap((read) => read.writers)]) {
      if (other < 0 || (clock[sessionOf[other] as number] as number) >= other) continue;
      for (let s = 0; s < count; s++) clock[s] = Math.max(clock[s] as number, clocks[other * count + s] as number);
    }
    for (const read of own) {
      const visible = [...(writers.get(read.key) ?? [])].flatMap(([session, rows]) =>
        rows.slice(0, countBelow(rows, (clock[session] as number) + 1)),
      );
      const writer = firstMissing(read, visible);
      if (writer !== undefined) return { kind: 'missed', read, writer };
    }
    clock[sessionOf[row] as number] = row;
  }
  return { kind: 'valid' };
}

function firstMissing({ writers }: MergedRead, visible: readonly number[]): number | undefined {
  const returned = new Set(writers);
  return visible.find((writer) => !returned.has(writer));
}
