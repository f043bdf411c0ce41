/**
 * Decides isolation levels by the search for sources. Session order and real time leave a read few candidates, so the
 * levels that include them are tried first, even if they were not requested: if one holds, it implies the weaker ones.
 */

import type { Budget } from '../../budget.ts';
import { implied, transactionLattice } from '../../spectrum/lattice.ts';
import type { IsolationLevel } from '../levels.ts';
import { committedProblem, uncommittedProblem, type Built, type WrongRead } from './build-problem.ts';
import { Problem } from './problem.ts';
import type { RowHistory } from './row-history.ts';
import { rulesFor, type Rules } from './rules.ts';
import { search, type Searched } from './search.ts';

export type Decided = Searched | { readonly valid: false; readonly wrong: WrongRead };

/** An answer, and the level from whose search it follows. */
export type Answer = Decided & { readonly level: IsolationLevel };

const kindOf = ({ sees }: Rules): string => (sees === 'nothing' || sees === 'serial' ? sees : 'other');

export function problemFor(history: RowHistory, rules: Rules, bytesMax = Infinity): Built {
  return rules.sees === 'nothing'
    ? uncommittedProblem(history)
    : committedProblem(history, rules.sees === 'serial', bytesMax);
}

/** Like `problemFor`, but builds each problem once for all the levels that share it. */
export function problemsOf(history: RowHistory, bytesMax = Infinity): (rules: Rules) => Built {
  const problems = new Map<string, Built>();
  return (rules) => {
    const built = problems.get(kindOf(rules)) ?? problemFor(history, rules, bytesMax);
    problems.set(kindOf(rules), built);
    return built;
  };
}

/** The work of a first attempt: a base amount, plus some for each read and version. */
const workAtFirst = 200_000;
const workEach = 300;

/** `isBrief` limits the search to the work of a first attempt. */
export function decideBuilt(built: Built, rules: Rules, budget: Budget, isBrief: boolean): Decided {
  if (built === 'too large') return { valid: 'unknown', raise: '--memory-budget' };
  if (!(built instanceof Problem)) return { valid: false, wrong: built };
  const workMax = isBrief ? workAtFirst + workEach * (built.read.key.length + built.version.key.length) : Infinity;
  return search(built, rules, { ...budget, workMax });
}

const shortcuts: readonly IsolationLevel[] = [
  'strict-serializable',
  'strong-session-serializable',
  'strong-snapshot-isolation',
  'strong-session-snapshot-isolation',
  'strong-read-committed',
];

const implies = (a: IsolationLevel, b: IsolationLevel): boolean => a === b || implied(transactionLattice, a).has(b);

/** `requested` has the strongest level first. */
export function decideBySources(
  history: RowHistory,
  requested: readonly IsolationLevel[],
  budget: Budget,
): ReadonlyMap<IsolationLevel, Answer> {
  const { now, deadline, bytesMax } = budget;
  const problemOf = problemsOf(history, bytesMax);
  const answers = new Map<IsolationLevel, Answer>();
  const isOpen = (level: IsolationLevel): boolean => (answers.get(level)?.valid ?? 'unknown') === 'unknown';
  /** The level gets one of `shares` equal parts of the remaining time. */
  const decide = (level: IsolationLevel, isBrief: boolean, shares: number): void => {
    const rules = rulesFor(level);
    const built = problemOf(rules);
    const until = now() + (deadline - now()) / shares;
    const answer = { ...decideBuilt(built, rules, { ...budget, deadline: until }, isBrief), level };
    answers.set(level, answer);
    for (const other of [...shortcuts, ...requested]) {
      // A weaker level that fails gives the simpler explanation.
      if (answer.valid === true ? implies(level, other) : answer.valid === false && implies(other, level))
        answers.set(other, answer);
    }
  };
  for (const level of new Set([...shortcuts, ...requested])) {
    const open = requested.filter(isOpen);
    // Read uncommitted is cheaper to decide by itself.
    const isUseful = (other: IsolationLevel): boolean =>
      other === level ? open.length > 1 : implies(level, other) && rulesFor(other).sees !== 'nothing';
    if (isOpen(level) && open.some(isUseful)) decide(level, true, 3);
  }
  const open = requested.filter(isOpen);
  open.forEach((level, i) => {
    if (isOpen(level)) decide(level, false, open.slice(i).filter(isOpen).length);
  });
  return answers;
}
