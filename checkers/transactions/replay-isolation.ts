/**
 * Verifies that an order of transactions satisfies an isolation level. It shares no code with the search that finds
 * such orders, and is short enough to be checked by reading.
 */

import { outcomes } from '../../src/history/columns.ts';
import { initialOf, type Accesses } from '../dependencies/accesses.ts';
import type { OrderRules } from './levels.ts';
import { earliestStarts } from '../../src/history/ties.ts';

/**
 * One event of the order, with the row of its transaction. At serializable levels, a transaction does `both` at once.
 */
export interface PlacedEvent {
  readonly row: number;
  readonly does: 'read' | 'commit' | 'both';
}

/**
 * Returns the first problem, or null if all of these hold:
 * - Every transaction that happened occurs exactly once, and those of unknown outcome at most once.
 * - Each reads the last committed values.
 * - Each commits only if no other has committed a key that it writes since it read.
 * - Each reads after its predecessors have committed: those of its process, or those that completed before it was
 *   invoked, as far as `order` requires.
 */
export function replayIsolation(
  accesses: Accesses,
  { order }: OrderRules,
  events: Iterable<PlacedEvent>,
): string | null {
  const { columns, nodes, row, start, isWrite, key, value, initial } = accesses;
  const { invoked, completed, outcome, process, count } = columns;
  const nodeOf = new Int32Array(count).fill(-1);
  for (let node = 0; node < nodes; node++) nodeOf[row[node] as number] = node;
  const keys = columns.keys.length + 1;
  const state = Int32Array.from({ length: keys }, (_, k) => initialOf(initial, k));
  /** By key: when it was committed last. By row: when it read, and whether it has committed. */
  const changed = new Int32Array(keys).fill(-1);
  const readAt = new Int32Array(count).fill(-1);
  const isCommitted = new Uint8Array(count);

  const completions = new Int32Array(columns.positions).fill(-1);
  for (const transaction of row.subarray(0, nodes)) {
    if (outcome[transaction] === outcomes.ok) completions[completed[transaction] as number] = transaction;
  }
  let kept = 0;
  for (const transaction of completions) if (transaction >= 0) completions[kept++] = transaction;
  const happened = completions.subarray(0, kept);
  const groupOf = (transaction: number): number => (order === 'session' ? (process[transaction] as number) : 0);
  /** The transactions that must commit before later ones read, in completion order: by process, or all in one group. */
  const earlier: ReadonlyMap<number, ArrayLike<number>> = order === 'session'
    ? Map.groupBy(happened, groupOf)
    : new Map([[0, order === 'none' ? [] : happened]]);
  const passed = new Map<number, number>();
  const hasTies = order === 'real-time' && columns.concurrentTies === true;
  const starts = hasTies ? earliestStarts(columns) : invoked;
  const previous = hasTies ? previousInSession(accesses) : null;
  const missed = (transaction: number): number | undefined => {
    const own = previous?.get(transaction);
    if (own !== undefined && isCommitted[own] === 0) return own;
    const group = groupOf(transaction);
    const all = earlier.get(group) ?? [];
    let at = passed.get(group) ?? 0;
    while (at < all.length && isCommitted[all[at] as number] === 1) at++;
    passed.set(group, at);
    const next = all[at];
    return next !== undefined && (completed[next] as number) < (starts[transaction] as number) ? next : undefined;
  };

  const nameOf = (transaction: number): string => `transaction ${invoked[transaction] ?? '?'}`;

  let now = 0;
  for (const { row: transaction, does } of events) {
    now++;
    const node = nodeOf[transaction] ?? -1;
    if (node < 0 || isCommitted[transaction] === 1) return `${nameOf(transaction)} can't happen, or is there twice`;
    if (does !== 'commit') {
      if (readAt[transaction] !== -1) return `${nameOf(transaction)} reads twice`;
      const before = missed(transaction);
      if (before !== undefined) return `${nameOf(transaction)} comes before ${nameOf(before)}`;
      readAt[transaction] = now;
      for (let access = start[node] as number; access < (start[node + 1] as number); access++) {
        if (isWrite[access] === 0 && state[key[access] as number] !== value[access]) {
          return `${nameOf(transaction)} does not read what was committed last`;
        }
      }
    }
    if (does === 'read') continue;
    if (readAt[transaction] === -1) return `${nameOf(transaction)} commits before it reads`;
    isCommitted[transaction] = 1;
    for (let access = start[node] as number; access < (start[node + 1] as number); access++) {
      const k = key[access] as number;
      if (isWrite[access] === 0) continue;
      if ((changed[k] as number) > (readAt[transaction] as number) && changed[k] !== now)
        return `${nameOf(transaction)} overwrites what it did not see`;
      changed[k] = now;
      state[k] = value[access] as number;
    }
  }
  const left = happened.find((transaction) => isCommitted[transaction] === 0);
  return left === undefined ? null : `${nameOf(left)} is not there`;
}

/** By row: the last transaction before it that its process has committed. */
function previousInSession({ columns, row, nodes }: Accesses): ReadonlyMap<number, number | undefined> {
  const previous = new Map<number, number | undefined>();
  const last = new Map<number, number>();
  for (const transaction of row.slice(0, nodes).sort()) {
    const process = columns.process[transaction] as number;
    previous.set(transaction, last.get(process));
    if (columns.outcome[transaction] === outcomes.ok) last.set(process, transaction);
  }
  return previous;
}

/**
 * The same for levels that allow stale reads. Here the order of the transactions defines the version order. Returns
 * null if every transaction that happened occurs once, reads only versions committed before it, and misses no later
 * version that `sees` requires.
 */
export function replayVersions(
  accesses: Accesses,
  { sees, order }: OrderRules,
  events: Iterable<PlacedEvent>,
): string | null {
  const { columns, nodes, row, start, isWrite, key, value, initial } = accesses;
  const { invoked, outcome, process } = columns;
  const nodeOf = new Map(Array.from(row.subarray(0, nodes), (transaction, node) => [transaction, node]));
  /** By row: the last one of its process before it that is known to have happened. */
  const previous = new Map<number, number>();
  const last = new Map<number, number>();
  for (const each of order === 'session' ? row.subarray(0, nodes) : []) {
    const session = process[each] as number;
    if (last.has(session)) previous.set(each, last.get(session) as number);
    if (outcome[each] === outcomes.ok) last.set(session, each);
  }
  /** By key: the versions so far, each with the index of its writer in the order. */
  const versions = new Map<number, { readonly value: number; readonly by: number }[]>();
  /** By index in the order: the transactions that it directly depends on. */
  const known: (readonly number[])[] = [];
  const placeOf = new Map<number, number>();
  for (const { row: transaction } of events) {
    const node = nodeOf.get(transaction);
    const name = `transaction ${invoked[transaction] ?? '?'}`;
    if (node === undefined || placeOf.has(transaction)) return `${name} can't happen, or is there twice`;
    const before: number[] = [];
    const session = previous.get(transaction);
    if (session !== undefined) {
      const index = placeOf.get(session);
      if (index === undefined) return `${name} comes before transaction ${invoked[session] ?? '?'}`;
      before.push(index);
    }
    const own = new Map<number, number>();
    const missed = new Set<number>();
    for (let access = (start[node + 1] as number) - 1; access >= (start[node] as number); access--) {
      const [k, held] = [key[access] as number, value[access] as number];
      const all = versions.get(k) ?? [{ value: initialOf(initial, k), by: -1 }];
      if (isWrite[access] === 1) {
        // The last write of a key comes first here.
        if (!own.has(k)) own.set(k, held);
        before.push(all.at(-1)?.by ?? -1);
        continue;
      }
      const read = all.findLastIndex((version) => version.value === held);
      if (read < 0) return `${name} reads what nobody had committed`;
      before.push(all[read]?.by ?? -1);
      if (sees === 'known' || own.has(k)) for (const { by } of all.slice(read + 1)) missed.add(by);
    }
    if (sees === 'overwritten' && missed.size > 0) return `${name} overwrites what it did not see`;
    const oldest = Math.min(...missed);
    const past = new Set(before);
    for (const index of past) {
      if (missed.has(index)) return `${name} misses what it knew of`;
      for (const further of known[index] ?? []) if (further >= oldest) past.add(further);
    }
    const index = known.push(before) - 1;
    placeOf.set(transaction, index);
    for (const [k, held] of own) {
      const all = versions.get(k) ?? [{ value: initialOf(initial, k), by: -1 }];
      all.push({ value: held, by: index });
      versions.set(k, all);
    }
  }
  const left = Array.from(row.subarray(0, nodes)).find(
    (transaction) => outcome[transaction] === outcomes.ok && !placeOf.has(transaction),
  );
  return left === undefined ? null : `transaction ${invoked[left] ?? '?'} is not there`;
}
