/**
 * Checks read atomic, causal consistency and update atomic on list-append transactions. Each forbids a missed write:
 * transaction R reads a key without an element that transaction W appended to it, although W is visible to R. That is a
 * cycle of the visibility path from W to R and one rw edge back.
 *
 * The levels differ in what is visible to R. Its earlier session transactions always are. In addition:
 * - read atomic: every transaction of which R read an element (wr);
 * - causal: the transitive closure of session order and wr;
 * - update atomic: every transaction whose element R read, or whose element precedes one that R appended (ww).
 *
 * See Cerone, Bernardi and Gotsman, "A framework for transactional consistency models with atomic visibility", CONCUR
 * 2015. With lists, a read returns all the appends that were visible to it.
 */

import { addTo } from '../../src/core/arrays.ts';
import { NEVER } from '../../src/history/columns.ts';
import { APPEND, UNKNOWN } from '../../src/history/list-columns.ts';
import { edgesOf, SESSION, type Pair, type Searched } from './forbidden-cycles.ts';
import { components, firstPath, shortestPath, successors, type View } from './cycles.ts';
import type { CycleStep } from './levels.ts';
import { WR, WW, type ListGraph } from './list-graph.ts';

/**
 * Finds a cycle that violates the level, or null. Requires that dependencies and session order have no cycle. Only the
 * groups of `Searched.within` are searched, since they contain every cycle.
 */
export function missedWrite(all: Searched, level: 'atomic' | 'causal' | 'update-atomic'): readonly CycleStep[] | null {
  if (level === 'update-atomic') return directlyMissed(all, false) ?? unreadUpdates(all);
  return directlyMissed(all, true) ?? (level === 'causal' ? causallyMissed(all) : null);
}

const versionIndexOf = ({ place }: ListGraph, append: number): number =>
  (place[append] as number) < 0 ? NEVER : (place[append] as number);
const isRead = ({ lists: { length, others } }: ListGraph, m: number): boolean =>
  (length[m] as number) >= 0 && !others.has(m);

/** By key: the length of the shortest read of it in transaction `row`. */
function readsOf(graph: ListGraph, row: number): ReadonlyMap<number, number> {
  const { start, key, length } = graph.lists;
  const reads = new Map<number, number>();
  for (let m = start[row] as number; m < (start[row + 1] as number); m++) {
    if (isRead(graph, m))
      reads.set(key[m] as number, Math.min(length[m] as number, reads.get(key[m] as number) ?? NEVER));
  }
  return reads;
}

function misses(graph: ListGraph, reads: ReadonlyMap<number, number>, writer: number): boolean {
  const { start, key, length } = graph.lists;
  for (let m = start[writer] as number; m < (start[writer + 1] as number); m++) {
    if (length[m] === APPEND && versionIndexOf(graph, m) >= (reads.get(key[m] as number) ?? Infinity)) return true;
  }
  return false;
}

/**
 * Finds a missed write of a directly visible transaction: a session predecessor, the writer of an element that was read
 * or, unless `byReads`, the writer of an element before one that was appended.
 */
function directlyMissed(all: Searched, byReads: boolean): readonly CycleStep[] | null {
  const { graph } = all;
  const { columns, lists, happened, firstVersion, version, rowOf } = graph;
  const { start, key, length } = lists;
  const groups = all.within('session');
  /** By session and key: the last append. */
  const appended = new Map<number, Map<number, number>>();
  for (let row = 0; row < columns.count; row++) {
    if (happened[row] === 0 || groups[row] === 0) continue;
    const reads = readsOf(graph, row);
    const own = appended.get(columns.process[row] as number) ?? new Map<number, number>();
    appended.set(columns.process[row] as number, own);
    for (const [k, read] of reads) {
      const append = own.get(k);
      if (append !== undefined && versionIndexOf(graph, append) >= read)
        return [step(rowOf[append] as number, row, 'session'), missed(row, rowOf[append] as number)];
    }
    const checked = new Set<number>([row]);
    for (let m = start[row] as number; m < (start[row + 1] as number); m++) {
      const k = key[m] as number;
      const isAppend = length[m] === APPEND;
      if (isAppend ? byReads : !isRead(graph, m)) continue;
      const first = firstVersion[k] as number;
      const known = isAppend
        ? Math.min(versionIndexOf(graph, m), (firstVersion[k + 1] as number) - first)
        : (length[m] as number);
      for (let i = 0; i < known; i++) {
        const append = version[first + i] as number;
        const writer = append < 0 ? row : (rowOf[append] as number);
        if (checked.has(writer) || happened[writer] === 0 || groups[writer] !== groups[row]) continue;
        checked.add(writer);
        if (misses(graph, reads, writer)) return [step(writer, row, isAppend ? 'ww' : 'wr'), missed(row, writer)];
      }
    }
    if (columns.outcome[row] !== 0) continue;
    for (let m = start[row] as number; m < (start[row + 1] as number); m++)
      if (length[m] === APPEND) own.set(key[m] as number, m);
  }
  return null;
}

/**
 * For monotonic atomic view (Bailis et al., "Highly available transactions", VLDB 2014): finds a read that misses an
 * append of a transaction which an earlier read has seen. Requires that dependencies have no cycle.
 */
export function missedAfterSeen(all: Searched): readonly CycleStep[] | null {
  const { graph } = all;
  const { columns, lists, happened, firstVersion, version, rowOf } = graph;
  const groups = all.within('none');
  for (let row = 0; row < columns.count; row++) {
    if (happened[row] === 0 || groups[row] === 0) continue;
    /** By key: the length of the shortest read after the current one. */
    const later = new Map<number, number>();
    for (let m = (lists.start[row + 1] as number) - 1; m >= (lists.start[row] as number); m--) {
      if (!isRead(graph, m)) continue;
      const [key, length] = [lists.key[m] as number, lists.length[m] as number];
      for (let i = 0; later.size > 0 && i < length; i++) {
        const writer = rowOf[version[(firstVersion[key] as number) + i] as number] ?? row;
        if (writer !== row && happened[writer] === 1 && groups[writer] === groups[row] && misses(graph, later, writer))
          return [step(writer, row, 'wr'), missed(row, writer)];
      }
      later.set(key, Math.min(length, later.get(key) ?? length));
    }
  }
  return null;
}

/**
 * For update atomic. Of two writers of unread appends to one key, the one that missed a write of the other must come
 * first. Finds a cycle among these forced ww edges.
 */
function unreadUpdates(all: Searched): readonly CycleStep[] | null {
  const { graph } = all;
  const groups = all.within('session');
  const pairs: Pair[] = [];
  for (const tail of graph.tails) {
    for (const group of Map.groupBy(tail, (row) => groups[row]).values()) {
      if (group.length < 2 || groups[group[0] as number] === 0) continue;
      for (const row of group) {
        const reads = readsOf(graph, row);
        for (const writer of group) if (writer !== row && misses(graph, reads, writer)) pairs.push([row, writer]);
      }
    }
  }
  if (pairs.length === 0) return null;
  const forced = all.withOrder('session', edgesOf(pairs, WW));
  const view: View = { dependencies: WW | WR | SESSION, antis: 'none' };
  const [cycle] = components(forced, view).cyclic;
  if (cycle === undefined) return null;
  const inside = new Set(cycle);
  const [first, second] = pairs.find(([a, b]) => inside.has(a) && inside.has(b)) ?? [0, 0];
  const isFirst = (node: number): boolean => node === first;
  const back = shortestPath(forced, view, second, isFirst, (node) => inside.has(node)).path ?? [];
  return [missed(first, second), ...back.map((node, i) => step(node, back[i + 1] ?? first, 'ww'))];
}

/** The transactions that read a key with one particular length. */
interface ReadsUpTo {
  readonly key: number;
  readonly length: number;
  readonly rows: number[];
}

/** Finds a missed write of a transitively visible transaction. */
function causallyMissed(all: Searched): readonly CycleStep[] | null {
  const { graph } = all;
  const { columns, lists, happened, firstVersion, version, place, rowOf, nodes } = graph;
  const groups = all.within('session');
  const { pairs, reads } = visibilityGraph(all);
  const known = successors(columns.count, nodes + version.length, [edgesOf(pairs, WR)]);
  const view: View = { dependencies: WR, antis: 'none' };
  const unread = new Map<number, number[]>();
  for (let m = 0; m < lists.key.length; m++) {
    if (lists.length[m] !== APPEND || (place[m] as number) >= 0 || happened[rowOf[m] as number] === 0) continue;
    addTo(unread, lists.key[m] as number, rowOf[m] as number);
  }
  /** The transactions whose appends to the key these reads missed. */
  const missing = ({ key, length }: ReadsUpTo): readonly number[] => {
    const later = version.subarray((firstVersion[key] as number) + length, firstVersion[key + 1]);
    const writers = Array.from(later, (append) => (append < 0 ? -1 : (rowOf[append] as number)));
    return [...writers, ...(unread.get(key) ?? [])].filter(
      (row) => row >= 0 && happened[row] === 1 && groups[row] !== 0,
    );
  };
  const queries = reads.map((one) => ({ starts: missing(one), ends: one.rows }));
  const nonEmpty = queries.filter(({ starts }) => starts.length > 0);
  const path = firstPath(known, view, components(known, view).order, nonEmpty);
  if (path === null) return null;
  const transactions = path.filter((node) => node < columns.count);
  const steps = transactions.slice(1).map((to, i) => {
    const from = transactions[i] as number;
    return step(from, to, (path[path.indexOf(from) + 1] as number) >= nodes ? 'wr' : 'session');
  });
  return [...steps, missed(path.at(-1) as number, path[0] as number)];
}

/**
 * Builds the visibility graph. Its nodes are transactions and versions. A transaction has edges to its versions and its
 * session successors. A version has edges to the next version, and to the transactions whose read ends with it.
 */
function visibilityGraph(all: Searched): { readonly pairs: readonly Pair[]; readonly reads: readonly ReadsUpTo[] } {
  const { graph } = all;
  const { columns, lists, happened, firstVersion, version, rowOf, nodes } = graph;
  const { start, key, length } = lists;
  const { out, to, kind } = all.outgoing('session');
  const groups = all.within('session');
  const pairs: Pair[] = [];
  for (let k = 0; k + 1 < firstVersion.length; k++) {
    const first = firstVersion[k] as number;
    for (let at = first; at < (firstVersion[k + 1] as number); at++) {
      const row = rowOf[version[at] as number] ?? -1;
      if (row >= 0 && happened[row] === 1 && groups[row] !== 0) pairs.push([row, nodes + at]);
      if (at > first) pairs.push([nodes + at - 1, nodes + at]);
    }
  }
  const reads = new Map<number, ReadsUpTo>();
  for (let row = 0; row < columns.count; row++) {
    if (happened[row] === 0 || groups[row] === 0) continue;
    for (let e = out[row] as number; e < (out[row + 1] as number); e++) {
      if (((kind[e] as number) & SESSION) !== 0 && groups[to[e] as number] !== 0) pairs.push([row, to[e] as number]);
    }
    for (let m = start[row] as number; m < (start[row + 1] as number); m++) {
      if (!isRead(graph, m) || length[m] === UNKNOWN) continue;
      const [k, read] = [key[m] as number, length[m] as number];
      const first = firstVersion[k] as number;
      // Skip the transaction's own appends, which are visible to it anyway.
      let last = first + read - 1;
      while (last >= first && rowOf[version[last] as number] === row) last--;
      if (last >= first) pairs.push([nodes + last, row]);
      // `first + k + read` is unique for each key and length, since adding `k` leaves one spare number per key.
      const up = reads.get(first + k + read) ?? { key: k, length: read, rows: [] };
      reads.set(first + k + read, up);
      up.rows.push(row);
    }
  }
  return { pairs, reads: [...reads.values()] };
}

const step = (from: number, to: number, kind: CycleStep['kind']): CycleStep => ({ from, to, kind });
const missed = (reader: number, writer: number): CycleStep => step(reader, writer, 'rw');
