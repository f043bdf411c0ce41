/**
 * The events of a problem and the edges between them that hold in every valid order. Under snapshot isolation a
 * transaction has a start event and a commit event; otherwise one event is both. Real time has auxiliary events, as in
 * `../events.ts`.
 */

import { groupsOf, type Groups } from '../../dependencies/groups.ts';
import { heap } from '../../linearizability/general/heap.ts';
import { ALWAYS, type Problem } from './problem.ts';
import type { Transaction } from './row-history.ts';
import type { Rules } from './rules.ts';

export interface Events {
  readonly count: number;
  starts(transaction: number): number;
  commits(transaction: number): number;
  /** -1 for auxiliary events. */
  transactionOf(event: number): number;
  /** By transaction: the last one before it in its session that succeeded, or -1. */
  readonly previous: Int32Array;
  /** By event: an estimate of when it happened. */
  readonly time: Float64Array;
}

/** Edge i leads from `from[i]` to `to[i]`. */
export interface Edges {
  readonly from: number[];
  readonly to: number[];
}

export function precedence(problem: Problem, { sees, order }: Rules): { events: Events; edges: Edges } {
  const { transactions, read, version } = problem;
  const shift = sees === 'snapshot' ? 1 : 0;
  const own = transactions.length << shift;
  const starts = (t: number): number => t << shift;
  const commits = (t: number): number => (t << shift) + shift;
  const edges: Edges = { from: [], to: [] };
  const add = (from: number, to: number): void => {
    edges.from.push(from);
    edges.to.push(to);
  };
  const previous = new Int32Array(transactions.length);
  const last = new Map<number, number>();
  transactions.forEach(({ process, outcome }, t) => {
    const before = (previous[t] = last.get(process) ?? -1);
    if (outcome === 'ok') last.set(process, t);
    if (shift === 1) add(starts(t), commits(t));
    if (order !== 'none' && before >= 0) add(commits(before), starts(t));
  });
  let count = own;
  if (order === 'real-time') {
    const ended = transactions.flatMap(({ outcome }, t) => (outcome === 'ok' ? [t] : []));
    const endOf = (t: number | undefined): number => transactions[t ?? -1]?.completed ?? Infinity;
    ended.sort((a, b) => endOf(a) - endOf(b));
    let next = 0;
    transactions.forEach(({ earliestStart }, t) => {
      if (endOf(ended[next]) < earliestStart) {
        if (count > own) add(count - 1, count);
        while (endOf(ended[next]) < earliestStart) add(commits(ended[next++] as number), count);
        count++;
      }
      if (count > own) add(count - 1, starts(t));
    });
  }
  for (let r = 0; r < read.key.length; r++) {
    const writer = read.guard[r] === ALWAYS ? (version.writer[problem.onlyCandidate(r)] ?? -1) : -1;
    if (writer >= 0) add(commits(writer), starts(read.reader[r] as number));
  }
  const time = new Float64Array(count).fill(-1);
  timesOf(problem).forEach(([start, end], t) => {
    time[starts(t)] = start;
    time[commits(t)] = end;
  });
  const transactionOf = (event: number): number => (event < own ? event >> shift : -1);
  return { events: { count, starts, commits, transactionOf, previous, time }, edges };
}

/** Without timestamps, the sessions are assumed to have run side by side, each at its own steady pace. */
function timesOf({ transactions, history }: Problem): readonly (readonly [start: number, end: number])[] {
  if (!history.isUntimed)
    return transactions.map(({ invoked, completed, outcome }) => [invoked, outcome === 'ok' ? completed : invoked]);
  const shares = new Map<Transaction, number>();
  for (const session of Map.groupBy(transactions, ({ process }) => process).values())
    session.forEach((transaction, i) => shares.set(transaction, (i + 0.5) / session.length));
  return transactions.map((transaction) => [shares.get(transaction) ?? 0, shares.get(transaction) ?? 0]);
}

/** By event: the tails of its incoming edges. */
export const predecessors = (count: number, { from, to }: Edges): Groups =>
  groupsOf(count, (put) => to.forEach((event, i) => put(event, from[i] as number)));

/** A topological order, by time where the edges allow it. It lacks the events on or after a cycle. */
export function sorted({ count, time }: Events, { from, to }: Edges): Int32Array {
  const { start, items } = groupsOf(count, (put) => from.forEach((event, i) => put(event, to[i] as number)));
  const needs = new Int32Array(count);
  for (const event of to) needs[event] = (needs[event] as number) + 1;
  const free = heap((a, b) => (time[a] as number) - (time[b] as number) || a - b);
  for (let event = 0; event < count; event++) if (needs[event] === 0) free.add(event);
  const order = new Int32Array(count);
  let placed = 0;
  while (free.size() > 0) {
    const event = (order[placed++] = free.take());
    for (let i = start[event] as number; i < (start[event + 1] as number); i++) {
      const next = items[i] as number;
      if ((needs[next] = (needs[next] as number) - 1) === 0) free.add(next);
    }
  }
  return order.subarray(0, placed);
}

/** The events of a cycle. `order` is the incomplete result of `sorted`. */
export function cycleAfter({ count }: Events, edges: Edges, order: Int32Array): readonly number[] {
  const { start, items } = predecessors(count, edges);
  const isPlaced = new Uint8Array(count);
  for (const event of order) isPlaced[event] = 1;
  // Every event that is left has a predecessor that is left, so walking backwards ends in a cycle.
  const path = new Map<number, number>();
  let event = isPlaced.indexOf(0);
  while (!path.has(event)) {
    path.set(event, path.size);
    event = items.subarray(start[event], start[event + 1]).find((before) => isPlaced[before] === 0) as number;
  }
  return [...path.keys()].slice(path.get(event));
}
