/**
 * Decides a register with unassigned operations, whose result does not identify the write that they observed: a failed
 * cas, and any observer of a value that was written more than once.
 *
 * First the chains are checked without them; a conflict there is final. Then they are inserted into the order that was
 * found, which usually succeeds. If not, each one that fails is assigned to ("settled on") a block that it may have
 * observed, as if it had read that block's value. This reorders the chains. A heuristic assigns many at once
 * (`rounds.ts`). If that fails, all assignments are tried (`exhaust`).
 */

import { candidates } from './candidates.ts';
import { NO_VALUE, type RegisterOperations, type Sources } from './operations.ts';
import {
  orderOf,
  conflictOf,
  taskOf,
  type Settled,
  tryToPlace,
  validBy,
  type RegisterTask,
  type Tried,
} from './task.ts';
import { inRounds, limitsOfRounds } from './rounds.ts';
import { unplaceable } from './unplaceable.ts';

/**
 * `isPossible` is an optional shortcut that decides whether any linearization exists. It is used if the first placement
 * fails.
 */
export function settle(
  operations: RegisterOperations,
  known: Sources,
  isPossible: () => boolean | null = () => null,
): Settled {
  if (hopeless(operations, known)) return { kind: 'open' };
  const task = taskOf(operations, known);
  const core = conflictOf(task);
  if (core !== null) return { kind: 'invalid', core };
  const { source, chains } = task;
  if (known.unassigned.length === 0) return { kind: 'valid', witness: () => orderOf(operations, source, chains) };
  const tried = tryToPlace(task);
  if (tried.placement.failing.length === 0) return validBy(task, tried);
  if (isPossible() !== false) return byTrial(task, tried);
  let found: Settled | null = null;
  return {
    kind: 'invalid',
    get core() {
      found ??= byTrial(task, tried);
      return found.kind === 'invalid' ? found.core : undefined;
    },
  };
}

function byTrial(task: RegisterTask, first: Tried): Settled {
  const { settled, stuck } = inRounds(task, limitsOfRounds, first);
  return settled.kind === 'open' ? exhaust(task, stuck) : settled;
}

/** Up to this many unassigned operations are always worth a try. */
const fewUnassigned = 100;
const perKnown = 3;

/**
 * If hardly any operation identifies its write, chains constrain almost nothing. The general search, which does well
 * with few values, is then the better choice.
 */
function hopeless({ found }: RegisterOperations, { source, unassigned }: Sources): boolean {
  let repeated = 0;
  for (const i of unassigned) if ((found[i] as number) !== NO_VALUE) repeated++;
  if (repeated <= fewUnassigned) return false;
  let knownSources = 0;
  for (const block of source) if (block >= 0) knownSources++;
  return repeated > perKnown * knownSources;
}

// Limits of the backtracking search that tries all assignments of such operations to blocks, the operation with the
// fewest blocks first. It is exact, because every linearization has each of them in some block, but it may take
// long.

interface ExhaustLimits {
  readonly attemptsMax: number;
  /** The number of blocks examined. */
  readonly workMax: number;
}

/** About half a second. */
const limitsOfExhaust: ExhaustLimits = { attemptsMax: 4000, workMax: 3e7 };
/** Arranging one operation costs as much as examining this many blocks. */
const arranged = 5;
/** How many unassigned operations are compared to find the one with the fewest blocks. */
const compared = 12;

/**
 * Discards all assignments and searches exhaustively. The operation `first` is considered before others, unless it is
 * -1.
 */
export function exhaust(task: RegisterTask, first: number, limits = limitsOfExhaust): Settled {
  const { operations, unassigned, knownSource, source, chains } = task;
  source.set(knownSource);
  let attempts = 0;
  let work = 0;
  const answer: { found: Settled | null } = { found: null };
  let root = -1;

  /** True if this branch was decided: a linearization was found, or there is none. */
  const attempt = (depth: number): boolean => {
    if (++attempts > limits.attemptsMax || work > limits.workMax) return false;
    work += arranged * operations.count;
    if (conflictOf(task) !== null) return true;
    const tried = tryToPlace(task);
    if (tried.placement.failing.length === 0) {
      answer.found = validBy(task, tried);
      return true;
    }
    const fits = candidates(operations, source, chains);
    let chosen = -1;
    let blocks: readonly number[] = [];
    const consider = (i: number): void => {
      work += operations.count;
      const all = fits.all(i, chosen < 0 ? operations.count + 1 : blocks.length);
      if (chosen >= 0 && all.length >= blocks.length) return;
      chosen = i;
      blocks = all;
    };
    if (depth === 0 && first >= 0) consider(first);
    for (const number of tried.placement.failing.slice(0, compared)) consider(unassigned[number] as number);
    if (depth === 0) root = chosen;
    let complete = true;
    for (const block of blocks) {
      source[chosen] = block;
      if (!attempt(depth + 1)) complete = false;
      if (answer.found !== null) return true;
      if (!complete) break;
    }
    source[chosen] = NO_VALUE;
    return complete;
  };

  const isComplete = attempt(0);
  if (answer.found !== null) return answer.found;
  return isComplete ? unplaceable(task, root) : { kind: 'open' };
}
