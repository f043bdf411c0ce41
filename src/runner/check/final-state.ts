/** Keeps a run that has not completed its final phase from failing a check of the final state. */

import type { PartCheck } from '../../../checkers/checks.ts';
import type { Finding } from '../../../checkers/finding.ts';
import { notChecked, type Verdict, type Checker } from '../../../checkers/verdict.ts';
import { andMoreViolations } from '../../history/format.ts';
import type { FinishedRun } from './finished-run.ts';
import type { Excuse } from './results.ts';

export interface WithFindings extends Verdict {
  readonly findings?: readonly Finding[];
  /** How many there are of each kind. */
  readonly violations?: Readonly<Record<string, number>>;
}

const reason = 'the run did not complete its final reads';

export const hasFinalState = ({ rules, end }: FinishedRun): boolean =>
  rules.checks.includes('final-state') && end.isComplete;

/** A user's checker may have anything under that name. */
export const findingsIn = ({ findings }: WithFindings): readonly Finding[] =>
  Array.isArray(findings) ? (findings as Finding[]) : [];

/** Whether the first finding of a verdict rests on the final state. */
export const needsFinalState = (verdict: Verdict | undefined): boolean =>
  verdict !== undefined && findingsIn(verdict)[0]?.needsFinalState === true;

export const finalStateExcuse = (checker: Checker): Excuse => ({
  because: reason,
  apply: (verdict) => withoutFinalFindings(checker, verdict),
});

/** Removes the findings that need the final state from a verdict, and lists their checks as not checked. */
function withoutFinalFindings({ name, ...checker }: Checker, verdict: WithFindings): WithFindings {
  const all = verdict.valid === false ? findingsIn(verdict) : [];
  const { dropped, kept = [] } = Object.groupBy(all, (one) => (one.needsFinalState === true ? 'dropped' : 'kept'));
  const isOpen = dropped === undefined ? verdict.valid === 'unknown' : kept.length === 0;
  if (isOpen && checker.needsFinalState === true) return notChecked(reason);
  if (dropped === undefined) return verdict;
  const isGone = (kind: string): boolean =>
    dropped.some((one) => one.kind === kind) && kept.every((one) => one.kind !== kind);
  const skipped = { isRequired: false, status: 'not-checked', reason } as const;
  const checks = (verdict.checks ?? []).map((check): PartCheck =>
    isGone(check.name) ? { ...check, ...skipped } : check,
  );
  const { reason: _, ...evidence } = verdict;
  const violations = verdict.violations && Object.entries(verdict.violations).filter(([kind]) => !isGone(kind));
  return {
    ...evidence,
    ...(kept[0] === undefined
      ? { valid: true, summary: 'It found nothing wrong, but did not check the final state.' }
      : { reason: `${kept[0].reason}${andMoreViolations(kept.length)}` }),
    findings: kept,
    ...(violations && { violations: Object.fromEntries(violations) }),
    checks: [...checks, { kind: 'checker', name: `${name} (final state)`, ...skipped }],
  };
}
