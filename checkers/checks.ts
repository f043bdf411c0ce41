/** The account of a run: each claim, assertion, test command and requested fault has passed, failed, or was not checked. */

/** A `claim` is one of the definition's claims, or another of its fields. `checker` is any other verdict. */
export type CheckKind =
  | 'checker'
  | 'claim'
  | 'assertion'
  | 'command'
  | 'fault'
  | 'workload'
  | 'operation'
  | 'method'
  | 'callback'
  | 'setting'
  | 'disk'
  | 'node';

/** A check of these kinds says only whether a run has used something that the user has supplied. */
export const useKinds: readonly CheckKind[] = [
  'workload',
  'operation',
  'method',
  'callback',
  'setting',
  'disk',
  'node',
];

export const checkKinds: readonly CheckKind[] = ['checker', 'claim', 'assertion', 'command', 'fault', ...useKinds];

export interface CheckSubject {
  readonly kind: CheckKind;
  /** The same in every run, since a campaign adds checks up by kind and name. */
  readonly name: string;
  /** The user asked for it by name. A test or campaign in which no run has checked it has no verdict. */
  readonly isRequired: boolean;
}

/** How many observations could have failed a check. */
export interface PassEvidence {
  readonly count: number;
  /** What was counted, in the singular. Its plural ends in an added `s`: `final read`. */
  readonly unit: string;
}

/** A fault has passed if it took effect, and a method or a workload if it was used. A reason is a clause. */
export type CheckResult =
  | {
      readonly status: 'passed';
      readonly evidence: PassEvidence;
      /** Something suspicious that it saw, which is no violation. */
      readonly warning?: string;
    }
  | { readonly status: 'failed' | 'not-checked'; readonly reason: string };

export type Check = CheckSubject & CheckResult;

/** A part of a verdict. A pass without evidence, which only a user's checker gives, has that of the whole verdict. */
export type PartCheck = Check | (CheckSubject & { readonly status: 'passed'; readonly evidence?: undefined });

export const partsAsChecks = (
  parts: readonly PartCheck[] = [],
  evidence: PassEvidence = passedInRun.evidence,
): readonly Check[] =>
  parts.map((part) => (part.status === 'passed' ? { ...part, evidence: part.evidence ?? evidence } : part));

export type SkippedCheck = CheckSubject & { readonly reason: string };

export const checkId = ({ kind, name }: Pick<CheckSubject, 'kind' | 'name'>): string => `${kind} ${name}`;

/** A pass, or not checked if nothing was observed. */
export const resultOn = (count: number, unit: string, whyNone: string): CheckResult =>
  count > 0 ? { status: 'passed', evidence: { count, unit } } : { status: 'not-checked', reason: whyNone };

/** The pass of a check for which a run records only that it was made, and not how often. */
export const passedInRun = { status: 'passed', evidence: { count: 1, unit: 'run' } } as const satisfies CheckResult;

/** `whyUnused` is null if the run has used it. */
export function useCheck(kind: CheckKind, name: string, whyUnused: string | null): Check {
  const subject = { kind, name, isRequired: false };
  return whyUnused === null ? { ...subject, ...passedInRun } : { ...subject, status: 'not-checked', reason: whyUnused };
}

/** Those that are not checked in any of their entries, which may be from several runs. */
export function neverChecked(checks: readonly Check[]): readonly SkippedCheck[] {
  return [...Map.groupBy(checks, checkId).values()].flatMap((entries) => {
    const skipped = entries.flatMap((check) => (check.status === 'not-checked' ? [check] : []));
    return skipped.length < entries.length ? [] : (skipped.find(({ isRequired }) => isRequired) ?? skipped.slice(0, 1));
  });
}
