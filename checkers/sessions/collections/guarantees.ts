/**
 * Checks the session guarantees (Terry et al., PDIS 1994) on sets and lists.
 *
 * A read must not lack its own process's updates (RYW), or elements that its process had read (MR). If it has an update,
 * or its process had read one on any key, it must not lack what the updating process had added (MW) or read (WFR)
 * before. A list must also have the update after those elements. All other elements may be merged in any order.
 */

import { outcomes } from '../../../src/history/columns.ts';
import { areWrites, type Guarantee } from '../lists.ts';
import type { Collections, CollectionViolation, Edge } from './history.ts';

/** What one process did with one key. */
interface Activity {
  readonly updates: number[];
  /** The elements that it has added, or those that it has read, each with the first operation that did so. */
  readonly elements: number[];
  readonly rows: number[];
}

/** The first violation, or null. Each read takes time for its length, times the processes that have updated its key. */
export function guaranteeViolation(history: Collections, guarantee: Guarantee): CollectionViolation | null {
  const { columns, reads, elementsOf } = history;
  const { key, process, count } = columns;
  const activities = activitiesOf(history, areWrites(guarantee));
  /** By reading and by updating process: the last update that was read, and that read. */
  const observed = new Map<number, Map<number, Edge>>();
  for (const read of reads) {
    const reader = process[read] as number;
    const ofKey = activities.get(key[read] as number) as ReadonlyMap<number, Activity>;
    if (guarantee === 'RYW' || guarantee === 'MR') {
      const violation = missedBefore(history, ofKey.get(reader) as Activity, read);
      if (violation !== null) return violation;
      continue;
    }
    const known = observed.getOrInsertComputed(reader, () => new Map());
    for (const update of elementsOf(read)) {
      if (update < count && update > (known.get(process[update] as number)?.from ?? -1))
        known.set(process[update] as number, { from: update, to: read, relation: 'rf' });
    }
    for (const [writer, activity] of ofKey) {
      const last = known.get(writer);
      if (last === undefined) continue;
      const violation = missedBefore(history, activity, read, last) ?? misplaced(history, activity, read, last.from);
      if (violation !== null) return violation;
    }
  }
  return null;
}

/** By key and process. */
function activitiesOf(history: Collections, ofUpdates: boolean): ReadonlyMap<number, ReadonlyMap<number, Activity>> {
  const { columns, rows, isUpdate, elementsOf } = history;
  const activityOf = (own: readonly number[]): Activity => {
    const updates = own.filter(isUpdate);
    if (ofUpdates) {
      const acknowledged = updates.filter((row) => columns.outcome[row] === outcomes.ok);
      return { updates, elements: acknowledged, rows: acknowledged };
    }
    const firstRead = new Map<number, number>();
    for (const row of own)
      for (const element of elementsOf(row)) if (!firstRead.has(element)) firstRead.set(element, row);
    return { updates, elements: [...firstRead.keys()], rows: [...firstRead.values()] };
  };
  const activities = new Map<number, ReadonlyMap<number, Activity>>();
  for (const [key, ofKey] of Map.groupBy(rows, (row) => columns.key[row] as number)) {
    const byProcess = Map.groupBy(ofKey, (row) => columns.process[row] as number);
    activities.set(key, new Map(Array.from(byProcess, ([process, own]) => [process, activityOf(own)])));
  }
  return activities;
}

/** Finds an element that the read lacks, among those before the `observed` update or, without one, before the read. */
function missedBefore(
  history: Collections,
  activity: Activity,
  read: number,
  observed?: Edge,
): CollectionViolation | null {
  const { elements, rows } = activity;
  const end = observed?.from ?? read;
  for (let i = 0; i < rows.length && (rows[i] as number) < end; i++) {
    if (history.indexIn(read, elements[i] as number) < 0) return chainOf(history, activity, i, read, observed);
  }
  return null;
}

/** Finds an update up to `last` that the list has before an earlier element of the activity. */
function misplaced(history: Collections, activity: Activity, read: number, last: number): CollectionViolation | null {
  if (history.type === 'set') return null;
  const { updates, elements, rows } = activity;
  const indexOf = (i: number): number => (i < 0 ? -1 : history.indexIn(read, elements[i] as number));
  let rightmost = -1;
  let next = 0;
  for (const dependent of updates) {
    if (dependent > last) break;
    for (; next < rows.length && (rows[next] as number) < dependent; next++)
      if (indexOf(next) > indexOf(rightmost)) rightmost = next;
    const index = history.indexIn(read, dependent);
    if (index >= 0 && index <= indexOf(rightmost))
      return {
        ...chainOf(history, activity, rightmost, read, { from: dependent, to: read, relation: 'rf' }),
        dependent,
      };
  }
  return null;
}

function chainOf({ columns }: Collections, { elements, rows }: Activity, i: number, read: number, observed?: Edge) {
  const [element, row] = [elements[i] as number, rows[i] as number];
  const edges: Edge[] = [];
  if (element !== row && element < columns.count) edges.push({ from: element, to: row, relation: 'rf' });
  if (observed !== undefined) edges.push({ from: row, to: observed.from, relation: 'po' }, observed);
  if (observed?.to !== read) edges.push({ from: observed?.to ?? row, to: read, relation: 'po' });
  return { kind: 'chain', edges, read, element } as const;
}
