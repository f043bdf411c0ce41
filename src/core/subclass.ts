/**
 * A class of failures may end with a subclass, which tells its symptoms apart: `progress: no-progress › no leader`. Wrong
 * data may have its cause as a last subclass: `linearizable › stale read, needs power`. A name without them stands for all
 * of its subclasses, in `accept` and in stored schedules.
 */

const separator = ' › ';

/** One run can't show it: it comes from runs with fewer faults (src/runner/causes). */
export interface Cause {
  /** Absent if the class itself names the anomaly. */
  readonly anomaly?: string | undefined;
  /** Kinds of fault, a site and settings. Empty if partitions, delays and pauses are enough. */
  readonly needs: readonly string[];
}

const noNeeds = 'only timing';
const needSeparator = ' + ';
/** The subclasses of crashes and invariants quote a program, which may print anything. */
const causeAtEnd = /^(?!crashes|invariants)(?<rest>.*) › (?:(?<anomaly>[a-z ]+), )?needs (?<needs>[^›]+)$/s;

export const withSubclass = (failure: string, subclass: string | undefined): string =>
  subclass === undefined ? failure : `${failure}${separator}${subclass.replaceAll(separator, ' > ')}`;

/** Also without its cause. */
export function withoutSubclass(failure: string): string {
  const name = withoutCause(failure);
  const at = name.lastIndexOf(separator);
  return at < 0 ? name : name.slice(0, at);
}

export function withCause(failure: string, cause: Cause | undefined): string {
  if (cause === undefined) return failure;
  const needs = `needs ${cause.needs.join(needSeparator) || noNeeds}`;
  return withSubclass(failure, cause.anomaly === undefined ? needs : `${cause.anomaly}, ${needs}`);
}

export const withoutCause = (failure: string): string => causeAtEnd.exec(failure)?.groups?.['rest'] ?? failure;

export function causeIn(failure: string): Cause | undefined {
  const { anomaly, needs } = causeAtEnd.exec(failure)?.groups ?? {};
  return needs === undefined ? undefined : { anomaly, needs: needs === noNeeds ? [] : needs.split(needSeparator) };
}

/** One run of a bug may need more than the bug does. But a bug that needs only timing explains no need for a crash. */
export const coversCause = (wide: Cause, narrow: Cause): boolean =>
  (wide.anomaly === undefined || wide.anomaly === narrow.anomaly) &&
  (wide.needs.length === 0 ? narrow.needs.length === 0 : wide.needs.every((need) => narrow.needs.includes(need)));

/** Whether two classes may be one bug. A class without a cause may have any. */
export function isSameFailure(one: string, other: string): boolean {
  if (withoutCause(one) !== withoutCause(other)) return false;
  const [a, b] = [causeIn(one), causeIn(other)];
  return a === undefined || b === undefined || coversCause(a, b) || coversCause(b, a);
}

export interface FailureNames {
  /** Its class. */
  readonly failure: string;
  /** Another class under which stored files may have it. Other failures may have shared it. */
  readonly earlierName?: string;
}
