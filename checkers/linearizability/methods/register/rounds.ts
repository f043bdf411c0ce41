/**
 * A heuristic for the unassigned operations that could not be placed. Each round assigns many of them, each to the
 * latest block that it may have observed, given the earlier assignments. Conflicting ones wait for the next round. An
 * operation with no block left takes one by evicting others, which must find another block in the next round. The
 * result is a linearization, or else an operation from which the exhaustive search should start.
 */

import { candidates, type Candidates } from './candidates.ts';
import { NO_VALUE } from './operations.ts';
import { candidatesAtFirst, conflictOf, tryToPlace, validBy, type Settled, type RegisterTask } from './task.ts';
import { unplaceable } from './unplaceable.ts';

export interface RoundLimits {
  readonly roundsMax: number;
  /** The limit on the total number of operations arranged. */
  readonly workMax: number;
}

/** About a second. */
export const limitsOfRounds: RoundLimits = { roundsMax: 1000, workMax: 2e7 };
/**
 * How many times a round retries after dropping only the last conflicting assignment. After that it drops all that
 * conflict.
 */
const attemptsMax = 20;
/** How many blocks of an unassigned operation are compared to find the one that evicts the fewest others. */
const compared = 12;
const blocksMax = 48;

/** `stuck` is an operation that had no block left when the heuristic gave up, or -1. */
export interface Rounds {
  readonly settled: Settled;
  readonly stuck: number;
}

/**
 * Requires a task that is arranged without a conflict and has no assignments yet. `first` is the result of `tryToPlace`
 * in that state.
 */
export function inRounds(task: RegisterTask, limits = limitsOfRounds, first = tryToPlace(task)): Rounds {
  const { operations, unassigned, source, chains } = task;
  const evict = evictor(task);
  let stuck = -1;
  for (let round = 0; round < limits.roundsMax && task.work < limits.workMax; round++) {
    const tried = round === 0 ? first : tryToPlace(task);
    const { failing } = tried.placement;
    if (failing.length === 0) return { settled: validBy(task, tried), stuck: -1 };
    const fits = candidates(operations, source, chains);
    const settled: number[] = [];
    stuck = -1;
    for (const number of failing) {
      const i = unassigned[number] as number;
      const [block] = fits.all(i, 1);
      if (block === undefined) {
        stuck = i;
        break;
      }
      source[i] = block;
      settled.push(i);
    }
    const left = withoutConflict(task, settled);
    if (stuck < 0) stuck = left;
    if (stuck < 0) continue;
    const answer = evict(stuck);
    if (answer === 'never') return { settled: unplaceable(task, stuck), stuck };
    if (answer === 'failed') break;
  }
  return { settled: { kind: 'open' }, stuck };
}

/**
 * Undoes the later assignments of a round until the rest don't conflict; they wait for the next round. Returns -1, or
 * the last remaining operation if it conflicts even alone. That one is then unassigned too.
 */
function withoutConflict(task: RegisterTask, settled: readonly number[]): number {
  const { source } = task;
  let left = settled;
  for (let attempt = 1; ; attempt++) {
    const core = conflictOf(task);
    if (core === null) return -1;
    const involved = new Set(core);
    const conflicting = left.filter((i) => involved.has(i));
    const dropped = new Set(attempt < attemptsMax ? conflicting.slice(-1) : conflicting);
    for (const i of dropped) source[i] = NO_VALUE;
    if (left.length === 1) return left[0] as number;
    left = left.filter((i) => !dropped.has(i));
  }
}

/**
 * Assigns an operation to a block that conflicts with other assignments, and undoes those. Each operation takes each
 * block at most once in this way. Returns `never` if no block fits even without other assignments, and `failed` if all
 * were tried.
 */
function evictor(task: RegisterTask): (i: number) => 'done' | 'never' | 'failed' {
  const { operations, source, knownSource } = task;
  /** Pairs of an operation and a block. */
  const taken = new Set<number>();
  const dead = new Set<number>();
  const pair = (i: number, block: number): number => i * (operations.count + 1) + block;
  let atFirst: Candidates | null = null;
  const evicted = (core: readonly number[], i: number): readonly number[] =>
    core.filter((other) => other !== i && source[other] !== knownSource[other]);
  return (i) => {
    atFirst ??= candidatesAtFirst(task);
    const all = atFirst.all(i, blocksMax + 1);
    let best = NO_VALUE;
    let fewest = Infinity;
    let tried = 0;
    for (const block of all) {
      if (dead.has(pair(i, block)) || taken.has(pair(i, block))) continue;
      if (tried++ === compared && best !== NO_VALUE) break;
      source[i] = block;
      const core = conflictOf(task);
      if (core === null) return 'done';
      const others = evicted(core, i).length;
      if (others === 0) dead.add(pair(i, block));
      else if (others < fewest) {
        fewest = others;
        best = block;
      }
    }
    source[i] = best;
    if (best !== NO_VALUE) taken.add(pair(i, best));
    for (let core = conflictOf(task); core !== null; core = conflictOf(task)) {
      const others = evicted(core, i);
      if (others.length === 0) source[i] = NO_VALUE;
      for (const other of others) source[other] = NO_VALUE;
    }
    if (all.length <= blocksMax && all.every((block) => dead.has(pair(i, block)))) return 'never';
    return source[i] === NO_VALUE ? 'failed' : 'done';
  };
}
