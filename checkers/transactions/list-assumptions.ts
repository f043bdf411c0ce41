/**
 * Checks assumptions about the version order (`assumptions.ts`) against the reads of lists. Lists already reveal their
 * version order, so the only question is whether something moves backward in it: a client, real time, or the given
 * commit order.
 */

import { outcomes } from '../../src/history/columns.ts';
import { APPEND, NONE, UNKNOWN } from '../../src/history/list-columns.ts';
import { nameOf, type AssumedOrder, type Assumptions } from './assumptions.ts';
import type { ListGraph, ReadFinding } from './list-graph.ts';
import { earliestStarts } from '../../src/history/ties.ts';

export interface WrongAssumption {
  readonly because: AssumedOrder['because'];
  /** The two transactions that show it: the second accessed an older version than the first. */
  readonly finding: ReadFinding;
}

/** The first assumption that does not hold, or null. */
export function wrongAssumption(graph: ListGraph, { keys = [], order = [] }: Assumptions): WrongAssumption | null {
  const found = (because: WrongAssumption['because'], pair: Back | null): WrongAssumption | null => {
    if (pair === null) return null;
    const { rows, key } = pair;
    return { because, finding: { name: 'cyclic-versions', count: 1, rows, key, element: NONE } };
  };
  return (
    (keys.includes('sequential-keys') ? found('sequential-keys', backInSession(graph)) : null) ??
    (keys.includes('linearizable-keys') ? found('linearizable-keys', backInTime(graph)) : null) ??
    (order.length > 0 ? found('order', backInOrder(graph, order)) : null)
  );
}

interface Back {
  readonly rows: readonly [row: number, later: number];
  readonly key: number;
}

/** The version of its key that a micro-operation read or wrote. Unread versions all share the last number. */
function versionAt({ lists, place, firstVersion, ambiguous }: ListGraph): (micro: number) => number {
  const { key, length, others } = lists;
  const skipped = new Set(ambiguous);
  return (micro) => {
    const k = key[micro] as number;
    const read = length[micro] as number;
    if (skipped.has(k) || read === UNKNOWN || others.has(micro)) return -1;
    if (read !== APPEND) return read;
    const at = place[micro] as number;
    return at >= 0 ? at + 1 : (firstVersion[k + 1] as number) - (firstVersion[k] as number) + 1;
  };
}

interface Last {
  readonly version: number;
  readonly row: number;
}

function backInSession(graph: ListGraph): Back | null {
  const { columns, lists, happened } = graph;
  const versionOf = versionAt(graph);
  const sessions = new Map<number, Map<number, Last>>();
  for (let row = 0; row < columns.count; row++) {
    if (happened[row] === 0) continue;
    const process = columns.process[row] as number;
    const last = sessions.get(process) ?? new Map<number, Last>();
    sessions.set(process, last);
    for (let m = lists.start[row] as number; m < (lists.start[row + 1] as number); m++) {
      const [key, version] = [lists.key[m] as number, versionOf(m)];
      const before = last.get(key);
      if (version < 0) continue;
      if (before !== undefined && version < before.version) return { rows: [before.row, row], key };
      if (columns.outcome[row] === outcomes.ok) last.set(key, { version, row });
    }
  }
  return null;
}

function backInTime(graph: ListGraph): Back | null {
  const { columns, lists, happened } = graph;
  const versionOf = versionAt(graph);
  const { completed, outcome } = columns;
  const invoked = earliestStarts(columns);
  const done = Array.from({ length: columns.count }, (_, row) => row)
    .filter((row) => outcome[row] === outcomes.ok)
    .sort((a, b) => (completed[a] as number) - (completed[b] as number));
  /** By key: the latest version that a completed transaction accessed. */
  const latest = new Map<number, Last>();
  let next = 0;
  for (let row = 0; row < columns.count; row++) {
    if (happened[row] === 0) continue;
    for (; next < done.length && (completed[done[next] as number] as number) < (invoked[row] as number); next++) {
      const by = done[next] as number;
      for (let m = lists.start[by] as number; m < (lists.start[by + 1] as number); m++) {
        const [key, version] = [lists.key[m] as number, versionOf(m)];
        if (version > (latest.get(key)?.version ?? -1)) latest.set(key, { version, row: by });
      }
    }
    for (let m = lists.start[row] as number; m < (lists.start[row + 1] as number); m++) {
      const [key, version] = [lists.key[m] as number, versionOf(m)];
      const before = latest.get(key);
      if (version >= 0 && before !== undefined && version < before.version) return { rows: [before.row, row], key };
    }
  }
  // Equal times hide the order of a session, which is part of real time.
  return columns.concurrentTies === true ? backInSession(graph) : null;
}

/** The micro-operations that appended, by `nameOf`. */
export function namedAppends({ lists, happened, rowOf }: ListGraph): ReadonlyMap<string, number> {
  const appends = new Map<string, number>();
  for (let micro = 0; micro < lists.key.length; micro++) {
    if (lists.length[micro] !== APPEND || happened[rowOf[micro] as number] === 0) continue;
    const element = lists.element[micro] as number;
    const value = element < NONE ? (lists.texts[-2 - element] ?? null) : element;
    appends.set(nameOf({ key: lists.keys[lists.key[micro] as number] ?? null, value }), micro);
  }
  return appends;
}

function backInOrder(graph: ListGraph, order: NonNullable<Assumptions['order']>): Back | null {
  const { lists, rowOf } = graph;
  const versionOf = versionAt(graph);
  const appends = namedAppends(graph);
  const last = new Map<number, Last>();
  for (const committed of order) {
    const micro = appends.get(nameOf(committed));
    if (micro === undefined) continue;
    const [key, version, row] = [lists.key[micro] as number, versionOf(micro), rowOf[micro] as number];
    const before = last.get(key);
    if (version < 0) continue;
    if (before !== undefined && version < before.version) return { rows: [before.row, row], key };
    last.set(key, { version, row });
  }
  return null;
}
