/**
 * Searches a version order for the appends that were never read. It matters for the levels between cursor stability and
 * snapshot isolation, which hold if any such order has no forbidden cycle. An order that agrees with the rest of the
 * graph usually works; otherwise others are tried.
 */

import { NEVER } from '../../src/history/columns.ts';
import { chained, findForbiddenCycle, type CycleSearch, type Pair, type Searched } from './forbidden-cycles.ts';
import type { Successors, Times } from './cycles.ts';
import type { CycleStep, Forbidden, Order } from './levels.ts';
import { RW } from './list-graph.ts';

/** The input of the search for an order of unread appends. */
interface Guess {
  readonly forbidden: Forbidden;
  readonly order: Order;
  /** For each key: the transactions with unread appends to it. */
  readonly tails: readonly (readonly number[])[];
  /** By row: the default order, used where nothing else constrains it. */
  readonly rank: Float64Array;
}

/** A forbidden cycle that exists for every order of the unread appends; null if some order has none. */
export function forbiddenCycle(all: Searched, forbidden: Forbidden, order: Order): readonly CycleStep[] | null {
  const isGuessed = forbidden === 'separate rw' || forbidden === 'one rw';
  const outgoing = all.outgoing(order);
  if (isGuessed && findForbiddenCycle(all, outgoing, forbidden, order, true).cycle === null) return null;
  const { cycle, rank } = findForbiddenCycle(all, outgoing, forbidden, order);
  if (cycle !== null || !isGuessed) return cycle;
  const within = all.within(order);
  const tails = all.graph.tails.flatMap((rows) => {
    const inCycles = rows.filter((row) => within[row] !== 0);
    return [...Map.groupBy(inCycles, (row) => within[row]).values()].filter((some) => some.length > 1);
  });
  if (tails.length === 0) return null;
  const guess: Guess = { forbidden, order, tails, rank: rank() };
  return isRepaired(all, guess) ? null : tried(all, guess, []);
}

/** Judges the graph under an order that contains the given pairs; null if there is no such order. */
function guessed(all: Searched, { forbidden, order, tails, rank }: Guess, pairs: readonly Pair[]): CycleSearch | null {
  const before = Map.groupBy(pairs, ([, to]) => to);
  const orders = tails.map((rows) => ordered(rows, before, rank, order === 'real-time' ? all.times : null));
  if (orders.includes(null)) return null;
  const guesses = chained(orders as readonly (readonly number[])[]);
  return findForbiddenCycle(all, all.withOrder(order, guesses), forbidden, order, true);
}

/** After this many rounds, all orders are tried one by one. */
const repairsMax = 30;

/**
 * A heuristic that reverses one guessed edge of each cycle per round, which usually leads to a valid order. False
 * proves nothing.
 */
function isRepaired(all: Searched, guess: Guess): boolean {
  const pairs: Pair[] = guess.tails.flatMap((rows) => {
    const inTail = new Set(rows);
    return rows.flatMap((row) =>
      overwriters(all.outgoing('none'), row).flatMap((next): Pair[] => (inTail.has(next) ? [[row, next]] : [])),
    );
  });
  for (let round = 0; round < repairsMax; round++) {
    const found = guessed(all, guess, pairs);
    if (found === null) return false;
    if (found.cycle === null) return true;
    for (const cycle of found.each()) {
      const wrong = cycle.find(({ kind }) => kind === 'unread');
      if (wrong === undefined) return false;
      pairs.push([wrong.to, wrong.from]);
    }
  }
  return false;
}

/** The exhaustive search. At least one guessed edge of each cycle must be reversed. */
function tried(all: Searched, guess: Guess, pairs: readonly Pair[]): readonly CycleStep[] | null {
  const found = guessed(all, guess, pairs);
  if (found === null) return [];
  const kept: Pair[] = [...pairs];
  for (const { from, to, kind } of found.cycle ?? []) {
    if (kind !== 'unread') continue;
    if (tried(all, guess, [...kept, [to, from]]) === null) return null;
    kept.push([from, to]);
  }
  return found.cycle;
}

/** The targets of a transaction's rw edges. */
function overwriters({ out, to, kind }: Successors, row: number): readonly number[] {
  const all: number[] = [];
  for (let e = out[row] as number; e < (out[row + 1] as number); e++) {
    if (((kind[e] as number) & RW) !== 0) all.push(to[e] as number);
  }
  return all;
}

/**
 * Sorts the rows topologically by the pairs in `before` (keyed by their later row), and by real time if `times` is
 * given. Ties go by rank. Null if there is no such order.
 */
function ordered(
  rows: readonly number[],
  before: ReadonlyMap<number, readonly Pair[]>,
  rank: Float64Array,
  times: Times | null,
): readonly number[] | null {
  const left = new Set(rows.toSorted((a, b) => (rank[a] as number) - (rank[b] as number)));
  const all: number[] = [];
  while (left.size > 0) {
    const rest = [...left];
    // A transaction that was invoked after another completed comes later.
    const end =
      times === null ? NEVER : rest.reduce((least, row) => Math.min(least, times.completed[row] as number), NEVER);
    const next = rest.find(
      (row) => (times?.invoked[row] ?? 0) <= end && before.get(row)?.some(([from]) => left.has(from)) !== true,
    );
    if (next === undefined) return null;
    left.delete(next);
    all.push(next);
  }
  return all;
}
