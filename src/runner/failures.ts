/** Groups the failures of runs into classes, each of which probably is one bug. */

import type { Verdict } from '../../checkers/verdict.ts';
import { whyEnded } from '../core/printed.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { fieldsOf, listOf, type Fields } from '../core/json.ts';
import { causeOfCrash, generalized } from './cause.ts';

export interface RunFailure {
  /** The checker that found it. */
  readonly check: string;
  /** The kind of failure, in wording that does not vary between runs. */
  readonly kind: string;
  readonly reason: string;
}

/** Failures of one class count as the same bug: shrinking preserves the class, and campaigns report it once. */
export function classOf({ check, kind }: RunFailure): string {
  return kind === '' ? check : `${check}: ${kind}`;
}

/**
 * Converts a failure class from an earlier version of Clew, which included a program's full output, to its current
 * name.
 */
export function nameNow(failure: string): string {
  const crash = 'crashes: ';
  const isEarlier = failure.startsWith(crash) && whyEnded(failure) !== null;
  return isEarlier ? crash + causeOfCrash(failure.slice(crash.length)) : failure;
}

/** The checker that found failures of this class. */
export function checkOf(failure: string): string {
  return failure.split(': ', 1)[0] ?? failure;
}

/** The part of a class name after the checker; empty if the checker has only one class. */
export const kindOfClass = (failure: string): string => failure.slice(checkOf(failure).length + ': '.length);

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
  const kind = isOneClass.has(check) ? '' : (violationsOf(verdict)[0]?.kind ?? '');
  return { check, kind, reason: verdict.reason ?? `${check} is invalid` };
}

/** One failure for each class among the violations of an invalid verdict. */
export function failuresOf(check: string, verdict: Verdict): readonly RunFailure[] {
  const first = failureOf(check, verdict);
  const classes = new Map([[first.kind, first]]);
  for (const { kind, reason = first.reason } of isOneClass.has(check) ? [] : violationsOf(verdict)) {
    if (!classes.has(kind)) classes.set(kind, { check, kind, reason });
  }
  return [...classes.values()];
}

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
  if (classOf(failureOf(check, verdict)) === failure) {
    const isFirst = Object.values(verdicts).find(({ valid }) => valid === false) === verdict;
    return isFirst ? verdicts : { [check]: verdict, ...others };
  }
  const all = violationsOf(verdict);
  const wanted = all.find(({ kind }) => kind === kindOfClass(failure));
  if (wanted === undefined) return verdicts;
  const entries = [wanted, ...all.filter((other) => other !== wanted)].map(({ entry }) => entry);
  return { [check]: { ...verdict, ...omitUndefined({ reason: wanted.reason }), [wanted.list]: entries }, ...others };
}

interface Violation {
  readonly kind: string;
  readonly reason: string | undefined;
  /** The verdict's field that lists it, and its entry there. */
  readonly list: string;
  readonly entry: Fields;
}

const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** For each list of violations that a verdict may have: the kind and the reason of an entry. */
const lists: Readonly<Record<string, (entry: Fields) => readonly [string | undefined, string | undefined]>> = {
  broken({ name, message }) {
    return typeof name === 'string' ? [generalized(name), `${name}: ${textOf(message) ?? ''}`] : [undefined, undefined];
  },
  findings({ kind, about, reason }) {
    const operation = typeof about === 'string' ? ` (${about})` : '';
    return [typeof kind === 'string' ? generalized(kind) + operation : undefined, textOf(reason)];
  },
  crashes({ node, message }) {
    if (typeof message !== 'string') return [undefined, undefined];
    return [causeOfCrash(message), `${textOf(node) ?? 'a node'} crashed: ${message}`];
  },
};

function violationsOf(verdict: Verdict): readonly Violation[] {
  for (const [list, read] of Object.entries(lists)) {
    const entries = listOf((verdict as unknown as Fields)[list]).map(fieldsOf);
    const violations = entries.flatMap((entry) => {
      const [kind, reason] = read(entry);
      return kind === undefined ? [] : [{ kind, reason, list, entry }];
    });
    if (violations.length > 0) return violations;
  }
  return [];
}
