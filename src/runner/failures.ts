/** What can be wrong with a run, and which failures are the same bug as far as one can tell from outside. */

import type { Verdict } from '../../checkers/verdict.ts';
import { whyEnded } from '../cluster/printed.ts';
import { causeOfCrash, generalized } from './cause.ts';

export interface RunFailure {
  /** The checker that found it. */
  readonly check: string;
  /** What kind of failure it is, in words that do not change from run to run. */
  readonly kind: string;
  readonly reason: string;
}

/** Failures of one class count as the same bug: shrinking keeps to it, campaigns report it once. */
export function classOf({ check, kind }: RunFailure): string {
  return kind === '' ? check : `${check}: ${kind}`;
}

/** The name that a class of failure has by now, where an earlier version of Clew has named it by all that a program had said. */
export function nameNow(failure: string): string {
  const crash = 'crashes: ';
  const isEarlier = failure.startsWith(crash) && whyEnded(failure) !== null;
  return isEarlier ? crash + causeOfCrash(failure.slice(crash.length)) : failure;
}

/** The checker that found failures of this class. */
export function checkOf(failure: string): string {
  return failure.split(': ', 1)[0] ?? failure;
}

/** What tells this class from the others of its checker; empty where the checker has one class. */
export const kindOfClass = (failure: string): string => failure.slice(checkOf(failure).length + ': '.length);

/** The class with the most failures, the first of them where several have as many; null without failures. */
export function mostFrequent(failures: readonly string[]): string | null {
  const classes = [...Map.groupBy(failures, (failure) => failure)];
  return classes.toSorted(([, a], [, b]) => b.length - a.length)[0]?.[0] ?? null;
}

/** These look for one thing: all that they find counts as the same bug. */
const isOneClass: ReadonlySet<string> = new Set([
  ...['linearizable', 'synced-reads', 'isolation', 'consistency', 'convergence', 'decision'],
]);

/** What a checker's verdict of `false` says, told apart as far as its evidence goes. */
export function failureOf(check: string, verdict: Verdict): RunFailure {
  return { check, kind: isOneClass.has(check) ? '' : kindOf(verdict), reason: verdict.reason ?? `${check} is invalid` };
}

type Fields = Readonly<Record<string, unknown>>;

function kindOf(verdict: Verdict): string {
  const first = (name: string): Fields | undefined => {
    const list = (verdict as unknown as Fields)[name];
    return Array.isArray(list) ? (list[0] as Fields | undefined) : undefined;
  };
  const crash = first('crashes')?.['message'];
  const words = [first('broken')?.['name'], first('findings')?.['kind']];
  const word = words.find((found) => typeof found === 'string');
  if (word === undefined && typeof crash === 'string') return causeOfCrash(crash);
  return word === undefined ? '' : generalized(word);
}
