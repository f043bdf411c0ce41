/** Runs an exploration within its time budget: the search, random walks, the liveness check, and shrinking. */

import type { Bounds, Reached, Seen } from './bounds.ts';
import { deviations } from './deviations.ts';
import { everyOrder } from './every-order.ts';
import { firstBroken } from './run.ts';
import { settled } from './start.ts';
import { shrink } from './shrink.ts';
import type { Finding, Space } from './space.ts';
import { randomWalks } from './walks.ts';
import { stuckStates, type Suspicion } from './stuck.ts';
import { Work, type StopReason } from './work.ts';

/** The bound of the search, and its unit. */
export interface Horizon {
  readonly unit: 'deviation' | 'step';
  readonly boundMax: number;
}

export interface SearchOptions extends Horizon {
  /** How long the system runs without faults first. */
  readonly afterMs: number;
  /** CPU time of this thread. */
  readonly budgetMs: number;
  readonly signal: AbortSignal;
  /** Called when a bound is exhausted, or a violation is found. */
  readonly onBound: (seen: Seen) => void;
  /** Called often. */
  readonly onProgress: (progress: Progress) => void;
}

/** The current bound and number of states; or, in the liveness check, the number of states that passed. */
export type Progress =
  | { readonly unit: Horizon['unit']; readonly bound: number; readonly states: number }
  | { readonly unit: 'answer'; readonly bound: number };

export interface SearchResult {
  readonly finding: Finding | null;
  /** The last bound that was exhausted; null if not even the first was. */
  readonly exhausted: Seen | null;
  /** Why it ended before the last bound. */
  readonly stoppedBy: StopReason | null;
  /** How many states passed the liveness check, and whether those were all states. */
  readonly answered: { readonly states: number; readonly isAll: boolean };
  /** A state that failed the liveness check. */
  readonly suspicion: Suspicion | null;
  /** Random walks, which go deeper. */
  readonly walks: number;
}

/** Extra time for shrinking a finding, beyond the budget. */
const shrinkMs = 10_000;
/** An unbounded search never ends, so it gets this share of the budget. The rest is for the liveness check. */
const searchShare = 3 / 4;
/** Random walks per slice of the search; they take at most a quarter of its time. */
const walksEach = 8;

export async function runSearch(space: Space, bounds: Bounds, options: SearchOptions): Promise<SearchResult> {
  const { afterMs, unit, boundMax, budgetMs, signal, onBound, onProgress } = options;
  const work = new Work(signal);
  const start = settled(space, afterMs);
  const result: Writable<SearchResult> = {
    finding: firstBroken(space, start.events),
    exhausted: null,
    stoppedBy: null,
    answered: { states: 0, isAll: false },
    suspicion: null,
    walks: 0,
  };
  const isUnbounded = boundMax === Infinity;
  const mayGoOn = (): boolean => result.finding === null && !signal.aborted;
  const last: { reached: Reached | null } = { reached: null };
  const walks = randomWalks(space, bounds, start);
  const walk = (): void => {
    for (let i = 0; i < walksEach && result.finding === null; i++) {
      const { value } = walks.next();
      if (value !== undefined) ({ walks: result.walks, finding: result.finding } = value);
    }
  };
  if (mayGoOn()) {
    const search = unit === 'step' ? everyOrder : deviations;
    result.stoppedBy = await work.run(
      search(space, bounds, start),
      budgetMs * (isUnbounded ? searchShare : 1),
      (seen) => {
        last.reached = seen.reached;
        result.finding = seen.finding;
        if (seen.isWhole) result.exhausted = seen;
        if (seen.isWhole || seen.finding !== null) onBound(seen);
        else onProgress({ ...seen, unit });
        if (isUnbounded) walk();
        return result.finding !== null || (seen.isWhole && seen.bound >= boundMax);
      },
    );
  }
  if (mayGoOn() && last.reached !== null && space.underTest.requests.length > 0) {
    const stoppedBy = await work.run(stuckStates(space, last.reached), budgetMs, (tried) => {
      result.answered = { states: tried.states, isAll: false };
      result.suspicion = tried.suspicion;
      onProgress({ unit: 'answer', bound: tried.states });
      return false;
    });
    result.answered = { ...result.answered, isAll: stoppedBy === null && result.suspicion === null };
  }
  if (result.finding !== null)
    await work.run(shrink(space, result.finding), work.spentMs() + shrinkMs, (shorter) => {
      result.finding = shorter;
      return false;
    });
  return result;
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };
