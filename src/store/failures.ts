/** Groups the failures of runs into classes, each of which probably is one bug. */

import type { Verdict } from '../../checkers/verdict.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { fieldsOf, listOf, type Fields } from '../core/json.ts';
import { generalized, withoutPlace } from '../core/cause.ts';
import {
  withCause,
  withoutCause,
  withoutSubclass,
  withSubclass,
  type Cause,
  type FailureNames,
} from '../core/subclass.ts';
import type { History } from '../history/operation.ts';
import { crashKind, programFailureIn } from './crashes.ts';
import { earlierCrashClass, earlierNames } from './migrations/classes.ts';

export interface RunFailure {
  /** The checker that found it. */
  readonly check: string;
  /** The kind of failure, in wording that does not vary between runs. */
  readonly kind: string;
  readonly subclass?: string;
  /** Present once the run has been probed (`withCauses`). */
  readonly cause?: Cause;
  /** Present if stored files may have it under another class. */
  readonly earlier?: Pick<RunFailure, 'kind' | 'subclass'>;
  readonly reason: string;
}

/** Failures of one class count as the same bug: shrinking preserves the class, and campaigns report it once. */
export function classOf({ check, kind, subclass, cause }: Omit<RunFailure, 'reason'>): string {
  return withCause(withSubclass(kind === '' ? check : `${check}: ${kind}`, subclass), cause);
}

/** `name` may lack the subclass. Its cause is ignored, since one run can't show that. */
export function isOfClass(failure: Omit<RunFailure, 'reason'>, name: string): boolean {
  const { check, kind, earlier } = failure;
  if (earlier !== undefined && isOfClass({ check, ...earlier }, name)) return true;
  const own = withoutCause(classOf(failure));
  return [own, classOf({ check, kind }), ...earlierNames({ failure: own })].includes(withoutCause(name));
}

/** Like `isOfClass`, for another commit: a crash may be raised in another function there. */
export const isOfClassAnywhere = (failure: Omit<RunFailure, 'reason'>, name: string): boolean =>
  isOfClass(failure, name) || withoutPlace(classOf(failure)) === withoutPlace(name);

/** The failure as files store it. */
export function namedFailure(failure: RunFailure): FailureNames & Pick<RunFailure, 'reason'> {
  const { check, earlier, reason } = failure;
  return { failure: classOf(failure), ...(earlier && { earlierName: classOf({ check, ...earlier }) }), reason };
}

/** The checker that found failures of this class. */
export function checkOf(failure: string): string {
  return withoutSubclass(failure).split(': ', 1)[0] ?? failure;
}

/** The part of a class name after the checker; empty if the checker has only one class. */
export const kindOfClass = (failure: string): string =>
  withoutSubclass(failure).slice(checkOf(failure).length + ': '.length);

/** The class with the most failures, the first of them where several have as many; null without failures. */
export function mostFrequent(failures: readonly string[]): string | null {
  const classes = [...Map.groupBy(failures, (failure) => failure)];
  return classes.toSorted(([, a], [, b]) => b.length - a.length)[0]?.[0] ?? null;
}

/** All failures of each of these checkers count as the same bug. */
const isOneClass: ReadonlySet<string> = new Set([
  ...['linearizable', 'synced-reads', 'isolation', 'consistency', 'convergence', 'decision'],
]);

/** Classifies an invalid verdict by its first violation, as finely as the evidence allows. */
export function failureOf(check: string, verdict: Verdict): RunFailure {
  const {
    kind = '',
    subclass = textOf(verdict.subclass),
    earlier,
  } = (isOneClass.has(check) ? [] : violationsOf(verdict))[0] ?? {};
  return { check, kind, ...omitUndefined({ subclass, earlier }), reason: verdict.reason ?? `${check} is invalid` };
}

/** One failure for each class among the violations of an invalid verdict. */
export function failuresOf(check: string, verdict: Verdict): readonly RunFailure[] {
  const first = failureOf(check, verdict);
  const classes = new Map([[classOf(first), first]]);
  for (const { kind, subclass, earlier, reason = first.reason } of isOneClass.has(check) ? [] : violationsOf(verdict)) {
    const failure = { check, kind, ...omitUndefined({ subclass, earlier }), reason };
    if (!classes.has(classOf(failure))) classes.set(classOf(failure), failure);
  }
  return [...classes.values()];
}

export const failuresIn = (verdicts: Readonly<Record<string, Verdict>>): readonly RunFailure[] =>
  Object.entries(verdicts).flatMap(([name, verdict]) => (verdict.valid === false ? failuresOf(name, verdict) : []));

/** Drops a failure of `--consistency` that the workload's own checker has found too, so that it is shrunk and reported once. */
export function withoutRepeats(failures: readonly RunFailure[]): readonly RunFailure[] {
  const others = new Set(failures.filter(({ check }) => check !== 'consistency').map(({ reason }) => reason));
  return failures.filter(({ check, reason }) => check !== 'consistency' || !others.has(reason));
}

/**
 * Puts the violations of this class first, because reports explain a run's first violation. A schedule that was shrunk
 * for one class may still have an earlier failure of another.
 */
export function leadingWith(
  failure: string,
  verdicts: Readonly<Record<string, Verdict>>,
): Readonly<Record<string, Verdict>> {
  const check = checkOf(failure);
  const verdict = verdicts[check];
  if (verdict?.valid !== false) return verdicts;
  const { [check]: _own, ...others } = verdicts;
  if (isOfClass(failureOf(check, verdict), failure)) {
    const isFirst = Object.values(verdicts).find(({ valid }) => valid === false) === verdict;
    return isFirst ? verdicts : { [check]: verdict, ...others };
  }
  const all = violationsOf(verdict);
  const wanted = all.find((violation) => isOfClass({ ...violation, check }, failure));
  if (wanted === undefined) return verdicts;
  const entries = [wanted, ...all.filter((other) => other !== wanted)].map(({ entry }) => entry);
  return { [check]: { ...verdict, ...omitUndefined({ reason: wanted.reason }), [wanted.list]: entries }, ...others };
}

/** When a failure first showed, in ms after the test started. Infinity if only the end of the run shows it. */
export function timeOfFailure(failure: RunFailure, verdict: Verdict, history: History): number {
  const { check } = failure;
  const timeOf = ({ entry: { atMs, operation } }: Violation): number => {
    if (typeof atMs === 'number') return atMs;
    const invocation = typeof operation === 'number' ? history[operation] : undefined;
    const completion =
      invocation && history.find(({ index, process }) => index > invocation.index && process === invocation.process);
    return (completion?.time ?? Infinity) / 1e6;
  };
  return violationsOf(verdict)
    .filter((violation) => isOneClass.has(check) || classOf({ ...violation, check }) === classOf(failure))
    .reduce((earliest, violation) => Math.min(earliest, timeOf(violation)), verdict.atMs ?? Infinity);
}

interface Violation extends Pick<RunFailure, 'kind' | 'subclass' | 'earlier'> {
  readonly reason: string | undefined;
  /** The verdict's field that lists it, and its entry there. */
  readonly list: string;
  readonly entry: Fields;
}

const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** For each list of violations that a verdict may have, how to classify an entry. Null for a malformed one. */
const lists: Readonly<Record<string, (entry: Fields) => Pick<Violation, 'kind' | 'reason' | 'earlier'> | null>> = {
  broken({ name, message }) {
    return typeof name === 'string' ? { kind: generalized(name), reason: `${name}: ${textOf(message) ?? ''}` } : null;
  },
  findings({ kind, about, reason }) {
    const operation = typeof about === 'string' ? ` (${about})` : '';
    return typeof kind === 'string' ? { kind: generalized(kind) + operation, reason: textOf(reason) } : null;
  },
  crashes(entry) {
    const { node, message, subclass } = entry;
    if (typeof message !== 'string') return null;
    const crash = { message, ...omitUndefined({ program: programFailureIn(entry), subclass: textOf(subclass) }) };
    const reason = `${textOf(node) ?? 'a node'} crashed: ${message}`;
    return { kind: crashKind(crash), reason, ...omitUndefined({ earlier: earlierCrashClass(crash) }) };
  },
};

function violationsOf(verdict: Verdict): readonly Violation[] {
  for (const [list, read] of Object.entries(lists)) {
    const entries = listOf((verdict as unknown as Fields)[list]).map(fieldsOf);
    const violations = entries.flatMap((entry) => {
      const violation = read(entry);
      const subclass = textOf(entry['subclass'] ?? verdict.subclass);
      return violation === null ? [] : [{ ...violation, ...omitUndefined({ subclass }), list, entry }];
    });
    if (violations.length > 0) return violations;
  }
  return [];
}
