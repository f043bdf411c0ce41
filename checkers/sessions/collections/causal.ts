/**
 * Checks causal and stronger models on sets and lists. The causal order is the transitive closure of the sessions and of
 * the edges from each update to the reads that have its element.
 *
 * - CC: that order has no cycle, each read has all updates of its key that precede it, and a list has them in that order.
 *   Concurrent appends may be merged in any order.
 * - CCv: one order of all updates also agrees with every list that was read.
 * - Sequential: that order also has each read before the updates that it lacks.
 */

import { clockTree } from '../../dependencies/clocks.ts';
import { groupsOf, type Each } from '../../dependencies/groups.ts';
import { DependencyGraph } from './graph.ts';
import { firstMissed, type Collections, type CollectionViolation } from './history.ts';

type IsBefore = (a: number, b: number) => boolean;

/** The first violation of CC, or null. `full` if the vector clocks need more than `bytesMax`. */
export function causalViolation(history: Collections, bytesMax: number): CollectionViolation | 'full' | null {
  const impossible = impossibleRead(history);
  if (impossible !== null) return impossible;
  const graph = new DependencyGraph(history);
  const order: number[] = [];
  const cycle = graph.traverse((row) => void order.push(row));
  if (cycle !== null) return { kind: 'cycle', edges: cycle };
  const isBefore = causalOrder(history, order, bytesMax);
  if (isBefore === null) return 'full';

  const knownPrefix = knownPrefixes(history);
  for (const read of history.reads) {
    const missed = firstMissed(history, read).find((update) => isBefore(update, read));
    if (missed !== undefined) return { kind: 'chain', edges: graph.path(missed, read), read, element: missed };
    if (history.type === 'set') continue;
    // A prefix of a correct list has all that its elements depend on.
    const swapped = swappedIn(history, history.elementsOf(read).subarray(knownPrefix(read)), isBefore);
    if (swapped === null) continue;
    const returned = { from: swapped.dependent, to: read, relation: 'rf' } as const;
    return { kind: 'chain', edges: [...graph.path(swapped.element, swapped.dependent), returned], read, ...swapped };
  }
  return null;
}

function impossibleRead({ columns, reads, elementsOf, indexIn }: Collections): CollectionViolation | null {
  for (const read of reads) {
    const element = elementsOf(read).find((one, i) => one >= columns.count || indexIn(read, one) < i);
    if (element !== undefined) return { kind: element < columns.count ? 'duplicate' : 'unwritten', read, element };
  }
  return null;
}

/** A clock's entry for another session is one more than the last row of that session in its past. */
function causalOrder(history: Collections, order: readonly number[], bytesMax: number): IsBefore | null {
  const { columns, session, sessions, previous, reads, start, elements } = history;
  const tree = clockTree(sessions, reads.length);
  const clock = new Int32Array(columns.count);
  const isBefore: IsBefore = (a, b) =>
    session[a] === session[b] ? a < b : tree.entry(clock[b] as number, session[a] as number) > a;
  const learn = (row: number, earlier: number, since: number): void => {
    if (isBefore(earlier, row)) return;
    const joined = tree.join(clock[row] as number, clock[earlier] as number);
    clock[row] = tree.with(joined, session[earlier] as number, earlier + 1, since);
  };
  for (const row of order) {
    if (tree.bytes() > bytesMax) return null;
    const since = tree.mark();
    const last = previous[row] as number;
    if (last >= 0) {
      clock[row] = clock[last] as number;
      learn(row, last, since);
    }
    // The last elements usually have the others in their past.
    for (let at = (start[row + 1] as number) - 1; at >= (start[row] as number); at--)
      learn(row, elements[at] as number, since);
  }
  return isBefore;
}

/** Returns a function that takes the reads in turn, and gives the length of a prefix that an earlier read had too. */
function knownPrefixes({ columns: { key }, elementsOf }: Collections): (read: number) => number {
  const lists = new Map<number, Int32Array>();
  return (read) => {
    const list = elementsOf(read);
    const known = lists.get(key[read] as number);
    const differsAt = list.findIndex((element, i) => element !== known?.[i]);
    if (differsAt < 0) return list.length;
    lists.set(key[read] as number, list);
    return differsAt;
  };
}

/** An element that the list has after one that depends on it. */
function swappedIn({ session }: Collections, list: Int32Array, isBefore: IsBefore) {
  /** By session: its first element in the rest of the list. */
  const following = new Map<number, number>();
  for (const dependent of list.toReversed()) {
    for (const element of following.values()) if (isBefore(element, dependent)) return { element, dependent };
    following.set(session[dependent] as number, dependent);
  }
  return null;
}

/** For a history that satisfies CC: a cycle that rules out the total order of the model, or null. */
export function orderViolation(history: Collections, model: 'CCv' | 'sequential'): CollectionViolation | null {
  const { columns, type, reads, elementsOf } = history;
  if (type === 'set' && model === 'CCv') return null;
  const eachEdge: Each = (put) => {
    const knownPrefix = knownPrefixes(history);
    for (const read of reads) {
      if (model === 'sequential') for (const update of firstMissed(history, read)) put(update, read);
      if (type === 'set') continue;
      const list = elementsOf(read);
      for (let i = Math.max(1, knownPrefix(read)); i < list.length; i++) put(list[i] as number, list[i - 1] as number);
    }
  };
  const edges = new DependencyGraph(history, groupsOf(columns.count, eachEdge)).traverse();
  return edges === null ? null : { kind: 'cycle', edges };
}
