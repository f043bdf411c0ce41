/**
 * Decides the isolation levels of transactions on registers: serializability and snapshot isolation, each also with
 * session order or real time, and parallel snapshot isolation, consistent view and cursor stability.
 *
 * A more constrained order is easier to find, since it leaves fewer choices, and it usually exists. So stronger levels
 * are tried first for a limited number of steps, even if they were not requested: if one holds, it implies the weaker
 * ones.
 */

import type { Budget, Deadline } from '../budget.ts';
import type { Accesses } from '../dependencies/accesses.ts';
import { cyclicComponents } from '../../src/core/components.ts';
import type { Groups } from '../dependencies/groups.ts';
import type { Relations } from '../dependencies/relations.ts';
import { implied, transactionLattice } from '../spectrum/lattice.ts';
import { assumedCycle, assumedOrders, writersOfBoth, type AssumedOrder, type Assumptions } from './assumptions.ts';
import { timeline, type Timeline } from './events.ts';
import { firstOrder } from './first-order.ts';
import { levelRules, registerLevels, type OrderRules, type RegisterLevel } from './levels.ts';
import { replayIsolation, replayVersions, type PlacedEvent } from './replay-isolation.ts';
import { versionOrder } from './version-order.ts';
import { versionsOf, type Versions } from './versions.ts';

export function rulesOf(level: RegisterLevel): OrderRules {
  const { forbidden, order } = levelRules[level];
  const sees = forbidden === 'one rw' ? 'known' : forbidden === 'lost-update' ? 'overwritten' : 'all';
  return { isSnapshot: forbidden === 'separate rw', order, sees };
}

/**
 * Whether an order that is valid at level `a` is valid at level `b`. Without predicates, repeatable read equals
 * serializable.
 */
function implies(a: RegisterLevel, b: RegisterLevel): boolean {
  const [one, other] = [a, b].map((level) => (level === 'repeatable-read' ? 'serializable' : level));
  return one === other || implied(transactionLattice, one as RegisterLevel).has(other as RegisterLevel);
}

export type LevelAnswer =
  /** `events`: an order as `replayIsolation` confirmed it, of the strongest level for which there is one. */
  | { readonly valid: true; readonly events: readonly PlacedEvent[] }
  /** `among`: rows of transactions that have no valid order, regardless of all others. */
  | { readonly valid: false; readonly among: readonly number[] }
  /** Time or memory ran out (`raise` is the option that gives more), or writes are ambiguous. */
  | { readonly valid: 'unknown'; readonly raise?: '--time-budget' | '--memory-budget' };

/** A history in which no read is wrong by itself: see `misreads`. */
export interface RegisterHistory {
  readonly accesses: Accesses;
  readonly relations: Relations;
  /** Constraints on the version order, in addition to those of the level. */
  readonly assumptions?: Assumptions;
  /** Whether the transactions of these rows have no order even without all others. May be false if that is costly. */
  failAlone?(among: readonly number[], level: RegisterLevel): boolean;
}

/** The search steps that a level gets in its first attempt: a base amount, plus some for each transaction. */
const stepsAtFirst = 10_000;
const stepsEach = 3;

const fewSteps = ({ nodes }: Relations): number => stepsAtFirst + stepsEach * nodes;

/** The limits of a search. Memory and steps are unlimited by default. */
type SearchLimits = Deadline & { readonly bytesMax?: number; readonly steps?: number };

/** Decides one level alone, without trying stronger ones. `isBrief` limits it to the steps of a first attempt. */
export function decideLevel(
  history: RegisterHistory,
  level: RegisterLevel,
  budget: Budget,
  isBrief: boolean,
): LevelAnswer {
  const limits = isBrief ? { ...budget, steps: fewSteps(history.relations) } : budget;
  return searchOrder(history, versionsOf(history.relations), [], rulesOf(level), limits);
}

export function decideLevels(
  history: RegisterHistory,
  requested: readonly RegisterLevel[],
  { now, deadline, ...memory }: Omit<SearchLimits, 'steps'>,
): ReadonlyMap<RegisterLevel, LevelAnswer> {
  if (requested.length === 0) return new Map();
  const { relations, assumptions = {} } = history;
  const versions = versionsOf(relations);
  const assumed = assumedOrders(relations, versions, assumptions);
  const versionCycle = assumedCycle(versions, assumed);
  if (versionCycle !== null) {
    const nodes = versionCycle.flatMap((step) => [...(step.shownBy ?? []), ...writersOfBoth(versions, step)]);
    const among = Array.from(new Set(nodes), (node) => relations.row[node] as number).sort((a, b) => a - b);
    return new Map(requested.map((level) => [level, { valid: false, among }]));
  }
  const answers = new Map<RegisterLevel, LevelAnswer>();
  const starts: Starts = new Map();
  const isOpen = (level: RegisterLevel): boolean => (answers.get(level)?.valid ?? 'unknown') === 'unknown';
  const decide = (level: RegisterLevel, steps: number, until: number): void => {
    const limits = { ...memory, now, deadline: until, steps };
    const answer = searchOrder(history, versions, assumed, rulesOf(level), limits, starts);
    answers.set(level, answer);
    for (const other of registerLevels) {
      const follows = answer.valid === true ? implies(level, other) : answer.valid === false && implies(other, level);
      if (follows && isOpen(other)) answers.set(other, answer);
    }
    // Most violations of a strong level also violate the weaker ones, which then need no search of the whole history.
    for (const other of requested) {
      if (answer.valid === false && isOpen(other) && history.failAlone?.(answer.among, other))
        answers.set(other, answer);
    }
  };
  const steps = fewSteps(relations);
  // The search for a snapshot level begins with the same order as that for a serializable one, and has more freedom.
  const isWeak = (level: RegisterLevel): boolean => rulesOf(level).isSnapshot || rulesOf(level).sees !== 'all';
  for (const level of requested.every(isWeak) ? registerLevels.filter(isWeak) : registerLevels) {
    if (isOpen(level) && requested.some((other) => isOpen(other) && implies(level, other)))
      decide(level, steps, deadline);
  }
  const open = requested.filter(isOpen);
  open.forEach((level, i) => {
    if (isOpen(level)) decide(level, Infinity, now() + (deadline - now()) / (open.length - i));
  });
  return new Map(requested.map((level) => [level, answers.get(level) ?? { valid: 'unknown' }]));
}

/** The search reads the clock once in this many steps. */
const stepsBetween = 64;

/** The initial order of the transactions depends only on which order a level keeps, so levels share it. */
type Starts = Map<OrderRules['order'], { readonly single: Timeline; readonly first: Int32Array }>;

function searchOrder(
  { accesses, relations }: RegisterHistory,
  versions: Versions,
  assumed: readonly AssumedOrder[],
  rules: OrderRules,
  { now, deadline, bytesMax = Infinity, steps = Infinity }: SearchLimits,
  starts: Starts = new Map(),
): LevelAnswer {
  const { row } = relations;
  const rowsOf = (among: Iterable<number>): readonly number[] =>
    Array.from(among, (node) => row[node] as number).sort((a, b) => a - b);
  const known = starts.get(rules.order);
  const single = known?.single ?? timeline(relations, versions, { ...rules, isSnapshot: false });
  const first = known?.first ?? firstOrder(relations, versions, single);
  starts.set(rules.order, { single, first });
  if (first.length < single.count) return { valid: false, among: rowsOf(knownCycle(single)) };
  if (rules.sees === 'all' && assumed.length === 0) {
    // Usually the initial order is already valid, and no search is needed.
    const placed = placedEvents(relations, first, single, 'both');
    if (replayIsolation(accesses, rules, placed) === null) return { valid: true, events: placed };
  }
  const events = rules.isSnapshot ? timeline(relations, versions, rules) : single;
  const order = rules.isSnapshot ? inTwo(first, single, events) : first;
  let step = 0;
  let raise: '--time-budget' | '--memory-budget' = '--time-budget';
  const stop = (bytes: number): boolean => {
    if (bytes > bytesMax) raise = '--memory-budget';
    const isTimeOver = step % stepsBetween === 0 && now() >= deadline;
    return bytes > bytesMax || isTimeOver || step++ >= steps;
  };
  const found = versionOrder(relations, versions, events, rules.sees, order, stop, assumed);
  if (found.kind === 'stopped') return { valid: 'unknown', raise };
  if (found.kind === 'none') return { valid: false, among: rowsOf(found.among) };
  const placed = placedEvents(relations, found.events, events, rules.isSnapshot ? 'one at a time' : 'both');
  const wrong =
    rules.sees === 'all' ? replayIsolation(accesses, rules, placed) : replayVersions(accesses, rules, placed);
  // The search put no constraints on reads that may have returned either of two writes.
  if (wrong !== null && relations.ambiguity !== null) return { valid: 'unknown' };
  if (wrong !== null) throw new Error(`the order that was found failed its replay: ${wrong}`);
  return { valid: true, events: placed };
}

/** The events of transactions: each does both, or first reads and then commits. */
function placedEvents(
  { row }: Relations,
  order: Int32Array,
  { nodeOf, reads }: Timeline,
  does: 'both' | 'one at a time',
): readonly PlacedEvent[] {
  const placed: PlacedEvent[] = [];
  for (const event of order) {
    const n = nodeOf(event);
    if (n < 0) continue;
    const what = does === 'both' ? does : event === reads(n) ? 'read' : 'commit';
    placed.push({ row: row[n] as number, does: what });
  }
  return placed;
}

/**
 * Converts an order with one event per transaction into one in which each transaction reads and then commits at once.
 */
function inTwo(order: Int32Array, one: Timeline, two: Timeline): Int32Array {
  const all = new Int32Array(two.count);
  let next = 0;
  for (const event of order) {
    const n = one.nodeOf(event);
    if (n < 0) all[next++] = event + two.count - one.count;
    else {
      all[next++] = two.reads(n);
      all[next++] = two.commits(n);
    }
  }
  return all;
}

/** The search for a shortest cycle starts from at most this many events of a component. */
const startsMax = 32;

/** The transactions of a short cycle among the edges that hold in every order. */
function knownCycle({ count, must, nodeOf }: Timeline): readonly number[] {
  const after = (event: number, i: number): number => {
    const at = (must.start[event] as number) + i;
    return at < (must.start[event + 1] as number) ? (must.items[at] as number) : -1;
  };
  const cyclic = cyclicComponents(count, Array(count).keys(), after);
  const smallest = cyclic.reduce((least, one) => (one.length < least.length ? one : least));
  const inside = new Set(smallest);
  const cycles = Array.from(smallest.subarray(0, startsMax), (start) => cycleFrom(start, must, inside));
  return cycles
    .map((cycle) => cycle.map(nodeOf).filter((node) => node >= 0))
    .reduce((least, one) => (one.length < least.length ? one : least));
}

/** The events of a shortest cycle through `start`. */
function cycleFrom(start: number, { start: from, items: to }: Groups, inside: ReadonlySet<number>): readonly number[] {
  const before = new Map<number, number>();
  const reached = [start];
  for (const event of reached) {
    for (let i = from[event] as number; i < (from[event + 1] as number); i++) {
      const next = to[i] as number;
      if (!inside.has(next) || before.has(next)) continue;
      before.set(next, event);
      if (next !== start) {
        reached.push(next);
        continue;
      }
      const cycle = [start];
      for (let at = event; at !== start; at = before.get(at) as number) cycle.push(at);
      return cycle;
    }
  }
  throw new Error('a component without a cycle');
}
