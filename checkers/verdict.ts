/** Verdicts: plain records with three values and an order (jepsen.checker/merge-valid). */

import type { History, Operation } from '../src/history/operation.ts';

export type Valid = true | false | 'unknown';

/** A checker's answer. Everything besides `valid`, `reason` and `advice` is evidence, JSON-shaped. */
export interface Verdict {
  readonly valid: Valid;
  /** Why, in one sentence for a person. Always there unless `valid` is true. */
  readonly reason?: string;
  /** What was found, in one sentence for a person, where there is no reason. See `judge`. */
  readonly summary?: string;
  /** For an unknown: what to do to get a verdict. */
  readonly advice?: string;
}

/** A pure function from a history to a verdict, and the words for it. */
export interface Checker<Evidence extends Verdict = Verdict> {
  readonly name: string;
  /** What it looks for, in one line. */
  readonly description?: string;
  /** The checker runs only if the system promises this model. Absent: it always runs. */
  readonly holdsIf?: 'linearizable';
  /**
   * The checker to use for a system that promises less than linearizability. Absent: none if `holdsIf` is set, and otherwise this checker.
   */
  ofLess?(promise: LesserPromise): Checker;
  check(history: History): Evidence;
  /** One sentence for a verdict without a reason: `612 tickets were taken, none of them twice.` */
  summary?(verdict: Evidence): string;
  /** For a checker that can find violations in a history that is still growing. `now` is ms from any start. */
  watch?(now: () => number): Watcher;
}

/** The promise of a system that is not linearizable. */
export interface LesserPromise {
  /** Updates that were acknowledged may be gone in the end. */
  readonly mayLose: boolean;
}

/** A checker that has words for everything. */
export type DescribedChecker<Evidence extends Verdict> = Checker<Evidence> &
  Required<Pick<Checker<Evidence>, 'description' | 'summary'>>;

/** Looks at a history while it grows. */
export interface Watcher {
  /** The next operation of the history. */
  record(operation: Operation): void;
  /**
   * Why the history so far is invalid however it goes on, in one sentence; null while no violation is known. Once there is one, the result
   * never changes.
   */
  violation(): string | null;
}

/** The checker's verdict, with a sentence for a person whatever it is. */
export function judge<Evidence extends Verdict>(checker: Checker<Evidence>, history: History): Evidence {
  return withSummary(checker.check(history), (verdict) => checker.summary?.(verdict) ?? 'It found nothing wrong.');
}

/** `verdict` with a summary, unless it has a reason. */
export function withSummary<Evidence extends Verdict>(
  verdict: Evidence,
  summary: (verdict: Evidence) => string,
): Evidence {
  return verdict.reason === undefined ? { ...verdict, summary: summary(verdict) } : verdict;
}

const rank = (valid: Valid): number => (valid === false ? 2 : valid === 'unknown' ? 1 : 0);

/** `false` beats `'unknown'` beats `true`; nothing at all is true. */
export function mergeValid(all: Iterable<Valid>): Valid {
  let worst: Valid = true;
  for (const valid of all) if (rank(valid) > rank(worst)) worst = valid;
  return worst;
}

/** The verdicts of several checkers over one history, with the worst as the whole. */
export interface Composed extends Pick<Verdict, 'valid' | 'reason'> {
  readonly checkers: Readonly<Record<string, Verdict>>;
}

/** Merges named verdicts; the reason is that of the first among the worst. */
export function compose(checkers: Readonly<Record<string, Verdict>>): Composed {
  const valid = mergeValid(Object.values(checkers).map((verdict) => verdict.valid));
  const reason = Object.values(checkers).find((verdict) => verdict.valid === valid)?.reason;
  return { valid, ...(valid === true || reason === undefined ? {} : { reason }), checkers };
}
