/** The result of measuring a case, and its verdict. */

import { count } from '../../src/history/format.ts';
import type { Budget, Outcome, Shrunk } from './campaign.ts';

/** A line of `results.jsonl`. A later line for a case replaces an earlier one. */
export interface Result {
  readonly name: string;
  /** The day of the measurement, and Clew's version and commit. */
  readonly date: string;
  readonly release: string;
  readonly commit: string;
  readonly processor: string;
  /** Why the case could not be installed. */
  readonly error?: string;
  readonly bad?: Outcome;
  /** Present if the bad version showed the bug. */
  readonly fixed?: Outcome;
  /** No release has a fix, so the signature alone decides. */
  readonly hasNoFix?: true;
  /** Null if shrinking failed. */
  readonly shrunk?: Shrunk | null;
}

/** What the tables need of a campaign. */
export interface CampaignSummary extends Pick<
  Outcome,
  'budgetSeconds' | 'budgetRuns' | 'cpuSeconds' | 'runs' | 'undecided' | 'error'
> {
  readonly bug: { readonly seed?: number } | null;
  readonly others: readonly { readonly failure: string; readonly runs: number }[];
}

/** A result without the details of its runs. */
export interface StoredResult extends Omit<Result, 'bad' | 'fixed' | 'shrunk'> {
  readonly bad?: CampaignSummary;
  readonly fixed?: CampaignSummary;
  readonly shrunk?: (Omit<Shrunk, 'faults'> & { readonly faults: number }) | null;
}

type Campaigns = Omit<StoredResult, 'shrunk'>;

export function stored({ bad, fixed, shrunk, ...rest }: Result): StoredResult {
  const summary = ({ bug, others, profile: _, ...outcome }: Outcome): CampaignSummary => ({
    ...outcome,
    bug: bug && { seed: bug.seed },
    others: others.map(({ failure, runs }) => ({ failure, runs })),
  });
  return {
    ...rest,
    ...(bad && { bad: summary(bad) }),
    ...(fixed && { fixed: summary(fixed) }),
    ...(shrunk !== undefined && { shrunk: shrunk && { ...shrunk, faults: shrunk.faults.length } }),
  };
}

/** Whether a stored campaign can stand for one with this budget. One with a smaller budget does if it has shown the bug. */
export function answers(outcome: CampaignSummary, { budgetSeconds, budgetRuns }: Budget): boolean {
  if (budgetRuns !== undefined) return outcome.bug === null ? outcome.runs >= budgetRuns : outcome.runs <= budgetRuns;
  return (
    outcome.bug !== null ||
    (outcome.budgetRuns === undefined ? outcome.budgetSeconds : outcome.cpuSeconds) >= budgetSeconds
  );
}

export type Verdict = 'found' | 'missed' | 'does not run' | 'also in the fixed version' | 'fixed version not checked';

const hasVerdicts = ({ runs, undecided }: CampaignSummary): boolean => runs > (undecided?.runs ?? 0);

export function verdictOf({ bad, fixed, hasNoFix }: Campaigns): Verdict {
  if (bad === undefined || bad.error !== undefined || (bad.runs > 0 && !hasVerdicts(bad))) return 'does not run';
  if (bad.bug === null) return 'missed';
  if (hasNoFix) return 'found';
  if (fixed === undefined || !hasVerdicts(fixed)) return 'fixed version not checked';
  return fixed.bug === null ? 'found' : 'also in the fixed version';
}

export const cost = ({ cpuSeconds, runs }: Pick<Outcome, 'cpuSeconds' | 'runs'>): string =>
  `${Math.round(cpuSeconds)} s, ${count(runs, 'run')}`;

export function shrinking({ shrunk }: StoredResult): string {
  if (!shrunk) return shrunk === null ? 'shrinking failed' : '';
  const size = `${count(shrunk.faults, 'fault')}, ${count(shrunk.operations, 'operation')}`;
  return `${size}${shrunk.isMinimal ? ', minimal' : ''} (${cost(shrunk)})`;
}

export function otherFailures({ bad, fixed }: Campaigns): string {
  const list = (side: string, outcome: CampaignSummary | undefined): string[] => {
    const classes = outcome?.others.map(({ failure, runs }) => `${failure} (${runs})`) ?? [];
    return classes.length === 0 ? [] : [`${side}: ${classes.join('; ')}.`];
  };
  return [...list('Bad version', bad), ...list('Fixed version', fixed)].join(' ');
}

export function resultLine(result: Result): string {
  const { name, bad, error = bad?.error ?? bad?.undecided?.reason } = result;
  const verdict = verdictOf(result);
  const details = [
    bad && `(${cost(bad)})`,
    verdict === 'found' ? undefined : error,
    shrinking(stored(result)),
    otherFailures(result),
  ];
  return [`${name}: ${verdict}`, ...details.filter(Boolean)].join(' ');
}
