/**
 * The `Checker` and `Verdict` types. A verdict is a plain record that is true, false or unknown, and verdicts merge as
 * in jepsen.checker/merge-valid.
 */

import type { History, Operation } from '../src/history/operation.ts';
import type { Reading } from '../src/history/written.ts';
import type { PartCheck, PassEvidence } from './checks.ts';
import { compactOf, arrayOf, type AnyHistory, type CompactHistory } from '../src/history/compact-history.ts';
import type { ViolationSubject } from '../src/history/violation-subject.ts';
import type { LineLabel } from '../src/history/line-label.ts';

/** Whether a history passes a check. `'unknown'` means that the check could not decide, and is no pass. */
export type Valid = true | false | 'unknown';

/** A checker's result. All fields besides `valid`, `reason` and `advice` are evidence, and must be JSON. */
export interface Verdict {
  readonly valid: Valid;
  /** Why, in one sentence. Always set unless `valid` is true. */
  readonly reason?: string;
  /** What was found, in one sentence, for a verdict without a reason. See `runChecker`. */
  readonly summary?: string;
  /** For an invalid verdict: what tells its cause from others, in words that don't vary between runs. Campaigns group by it. */
  readonly subclass?: string;
  /** For an invalid verdict without findings: when the violation showed, in ms after the test started. */
  readonly atMs?: number;
  /** For an invalid verdict without findings: what the violation is about. */
  readonly subject?: ViolationSubject;
  /** For an invalid verdict: the nodes that have stopped serving or catching up, while others go on. */
  readonly stuckNodes?: readonly string[];
  /**
   * For a verdict on an outage: when the last update that succeeded was invoked, and when its node got the next
   * call that did not succeed, in ms after the test started. The outage began between these times.
   */
  readonly outageStart?: { readonly fromMs: number; readonly toMs: number };
  /** For an unknown verdict: the index in the history of the invocation or completion that was not understood. */
  readonly objectedAt?: number;
  /** For an unknown verdict: what to do to get a definite one. For an invalid one: what to do if it is a false alarm. */
  readonly advice?: string;
  /** Something suspicious that is no violation, in a sentence or two. It is shown next to the run's verdict. */
  readonly warning?: string;
  /** The parts of `warning` that a campaign counts separately, by names that don't vary between runs. */
  readonly warnings?: Readonly<Record<string, string>>;
  /** The parts that this verdict covers, such as assertions or test commands, each with its own result. */
  readonly checks?: readonly PartCheck[];
  /** For a valid verdict: what could have failed it. A workload's checker without it has to object to altered results. */
  readonly passEvidence?: PassEvidence;
  /** Which operations a user's model got, if the history has two readings. See `Model.reading`. */
  readonly reading?: Reading;
  /** See `notChecked`. */
  readonly isChecked?: false;
  /** See `notApplicable`. */
  readonly isApplicable?: false;
  /** A run does not list it as not checked, since the user could change nothing. */
  readonly isNeeded?: false;
}

/**
 * The verdict of a check that had nothing to judge; `reason` is a clause. A run lists it as not checked, and has no
 * verdict only if the user asked for that check by name.
 */
export const notChecked = (reason: string): Verdict => ({ valid: 'unknown', isChecked: false, reason });

/** A pass that `count` observations could have failed. Without any, the list of a run's checks leaves it out. */
export const passOn = (count: number, unit: string) => ({ valid: true, passEvidence: { count, unit } }) as const;

/** The same for a check whose lack of observations the user should hear of. */
export const passIfAny = (count: number, unit: string, whyNone: string): Verdict =>
  count > 0 ? passOn(count, unit) : notChecked(whyNone);

/** The same as `notChecked` for a check that the user's own options rule out, as `--faults none` does a failover. It never prevents a verdict. */
export const notApplicable = (reason: string): Verdict => ({ ...notChecked(reason), isApplicable: false });

/** The same for a check that the system has no use for, or whose job another one has done. */
export const notNeeded = (reason: string): Verdict => ({ ...notApplicable(reason), isNeeded: false });

/** A pure function from a history to a verdict, with its name and descriptions. */
export interface Checker<Evidence extends Verdict = Verdict> {
  /** The name of its verdict in results and reports. */
  readonly name: string;
  /** What it looks for, in one line. */
  readonly description?: string;
  /** The checker runs only if the system guarantees this model. Absent: it always runs. */
  readonly holdsIf?: 'linearizable';
  /**
   * The checker to use for a system that guarantees less than linearizability. Absent: none if `holdsIf` is set, and
   * otherwise this checker.
   */
  ofLess?(promise: LesserPromise): Checker;
  /** It judges only the settled state, so a run without one lists it as not checked. See `Finding.needsFinalState`. */
  readonly needsFinalState?: boolean;
  /** Judges a history, and returns the verdict. */
  check(history: History): Evidence;
  /** One sentence for a verdict without a reason: `612 tickets were taken, none of them twice.` */
  summary?(verdict: Evidence): string;
  /** For a checker that can find violations in a history that is still growing. `now` is a monotonic clock in ms. */
  watch?(now: () => number): Watcher;
}

/** The guarantee of a system that is not linearizable. */
export interface LesserPromise {
  /** Whether acknowledged updates may be lost. */
  readonly mayLose: boolean;
}

/** A checker with a description and a summary. */
export type DescribedChecker<Evidence extends Verdict> = Checker<Evidence> &
  Required<Pick<Checker<Evidence>, 'description' | 'summary'>>;

/** Checks a history while it grows. */
export interface Watcher {
  /** The next operation of the history. */
  record(operation: Operation): void;
  /**
   * Why the history so far is invalid however it goes on, in one sentence; null while no violation is known. Once there
   * is one, the result never changes.
   */
  violation(): string | null;
}

/** Marks the results of `readsAny`. The function has the mark, so a copy of a checker with another `check` loses it. */
const compactMark = Symbol('takes a compact history');

/** Makes a `Checker.check` that gets a run's history as it is held. Any other gets an object for each operation. */
export function readsAny<Evidence extends Verdict>(
  check: (history: AnyHistory) => Evidence,
): (history: AnyHistory) => Evidence {
  return Object.assign(check, { [compactMark]: true });
}

/** The same for a check that needs the compact form. An array is converted. */
export const readsCompact = <Evidence extends Verdict>(
  check: (history: CompactHistory) => Evidence,
): ((history: AnyHistory) => Evidence) => readsAny((history) => check(compactOf(history)));

export const takesCompact = ({ check }: { readonly check: object }): boolean => compactMark in check;

/** Calls `checker.check` with the form of the history that it takes. */
export function checkWith<Evidence>(
  checker: { readonly check: (history: History) => Evidence },
  history: AnyHistory,
): Evidence {
  return checker.check(takesCompact(checker) ? (history as History) : arrayOf(history));
}

/** Runs the checker. The verdict always has a reason or a summary. */
export function runChecker<Evidence extends Verdict>(checker: Checker<Evidence>, history: AnyHistory): Evidence {
  const found = checkWith(checker, history);
  if (found.valid !== true && found.reason === undefined)
    return { ...found, reason: `the checker ${checker.name} returned "valid: ${found.valid}" without a reason` };
  return withSummary(found, (verdict) => checker.summary?.(verdict) ?? 'It found nothing wrong.');
}

/** `verdict` with a summary, unless it has a reason. */
export function withSummary<Evidence extends Verdict>(
  verdict: Evidence,
  summary: (verdict: Evidence) => string,
): Evidence {
  return verdict.reason === undefined ? { ...verdict, summary: summary(verdict) } : verdict;
}

const rank = (valid: Valid): number => (valid === false ? 2 : valid === 'unknown' ? 1 : 0);

/** Combines several verdicts: `false` beats `'unknown'`, which beats `true`. An empty list is true. */
export function mergeValid(all: Iterable<Valid>): Valid {
  let worst: Valid = true;
  for (const valid of all) if (rank(valid) > rank(worst)) worst = valid;
  return worst;
}

/** The verdicts of several checkers on one history. The overall verdict is the worst of them. */
export interface Composed extends Pick<Verdict, 'valid' | 'reason'> {
  readonly checkers: Readonly<Record<string, Verdict>>;
}

/** Merges named verdicts; the reason is that of the first among the worst. */
export function compose(checkers: Readonly<Record<string, Verdict>>): Composed {
  const valid = mergeValid(Object.values(checkers).map((verdict) => verdict.valid));
  const reason = Object.values(checkers).find((verdict) => verdict.valid === valid)?.reason;
  return { valid, ...(valid === true || reason === undefined ? {} : { reason }), checkers };
}

/** Adds to the reason which line of the user's file was not understood. */
export function withObjectedLine<Found extends Verdict>(verdict: Found, lineOf?: (index: number) => LineLabel): Found {
  const { valid, reason, objectedAt } = verdict;
  if (valid !== 'unknown' || reason === undefined || objectedAt === undefined || lineOf === undefined) return verdict;
  return { ...verdict, reason: `${reason} (line ${lineOf(objectedAt)})` };
}
