/** The checks of a campaign's runs, as `results.jsonl` stores them and as the campaign adds them up. */

import {
  checkId,
  neverChecked,
  type Check,
  type CheckKind,
  type CheckSubject,
  type SkippedCheck,
} from '../../checkers/checks.ts';

type NamesByKind = Readonly<Partial<Record<CheckKind, readonly string[]>>>;

/** A short form, since a campaign may have millions of runs. */
export interface RunChecks {
  readonly passed: NamesByKind;
  readonly failed: NamesByKind;
  readonly notChecked: readonly SkippedCheck[];
}

/** The numbers count runs. `isRequired` matters only if no run has checked it. */
export interface CheckTotal extends CheckSubject {
  readonly passed: number;
  readonly failed: number;
  readonly notChecked: number;
  /** Why it was not checked, in the run with the lowest seed. Absent if no run gave a reason. */
  readonly reason?: string;
}

export function runChecksOf(checks: readonly Check[]): RunChecks {
  const names = (wanted: Check['status']): NamesByKind => {
    const byKind: Partial<Record<CheckKind, string[]>> = {};
    for (const { kind, name, status } of checks) if (status === wanted) (byKind[kind] ??= []).push(name);
    return byKind;
  };
  const notChecked = neverChecked(checks).map(({ kind, name, isRequired, reason }) => ({
    kind,
    name,
    isRequired,
    reason,
  }));
  return { passed: names('passed'), failed: names('failed'), notChecked };
}

export const checkedInNoRun = (totals: readonly CheckTotal[] = []): readonly SkippedCheck[] =>
  totals.flatMap(({ passed, failed, reason = '', ...subject }) =>
    passed + failed > 0 ? [] : [{ ...subject, reason }],
  );

interface Sum extends Pick<CheckSubject, 'kind' | 'name'> {
  isRequired: boolean;
  passed: number;
  failed: number;
  first?: { readonly seed: number; readonly reason: string };
}

/** The result has the `expected` checks even if no run mentions them, and does not depend on the order of the runs. */
export function sumOfChecks(expected: readonly SkippedCheck[]) {
  const sums = new Map<string, Sum>();
  let runs = 0;
  const sumOf = (kind: CheckKind, name: string): Sum => {
    const id = checkId({ kind, name });
    return sums.getOrInsertComputed(id, () => ({ kind, name, isRequired: false, passed: 0, failed: 0 }));
  };
  const skip = ({ kind, name, isRequired, reason }: SkippedCheck, seed: number): void => {
    const sum = sumOf(kind, name);
    sum.isRequired ||= isRequired;
    if (sum.first === undefined || seed < sum.first.seed) sum.first = { seed, reason };
  };
  for (const check of expected) skip(check, Infinity);
  return {
    /** A run may have recorded no checks, as when it broke. */
    add(seed: number, checks: RunChecks | undefined): void {
      if (checks === undefined) return;
      runs++;
      for (const status of ['passed', 'failed'] as const)
        for (const [kind, names] of Object.entries(checks[status]))
          for (const name of names) sumOf(kind as CheckKind, name)[status]++;
      for (const check of checks.notChecked) skip(check, seed);
    },
    all(): { readonly checks?: readonly CheckTotal[] } {
      const sorted = [...sums].sort(([a], [b]) => (a < b ? -1 : 1));
      const checks = sorted.map(([, { first, ...sum }]): CheckTotal => {
        const notChecked = runs - sum.passed - sum.failed;
        // The reason of an expected check says why no run had it.
        const applies = first !== undefined && (first.seed < Infinity ? notChecked > 0 : notChecked === runs);
        return { ...sum, notChecked, ...(applies && { reason: first.reason }) };
      });
      return runs === 0 ? {} : { checks };
    },
  };
}
