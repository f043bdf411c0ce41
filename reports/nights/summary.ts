/** What the last night has found, in the words that the terminal, the job summary and the pages share. */

import { checkId } from '../../checkers/checks.ts';
import {
  failureStatuses,
  isNews,
  isPresent,
  isSameCode,
  lastSeenIn,
  resultIn,
  type Commit,
  type FailureStatus,
  type Night,
  type Nights,
  type Revision,
  type TrackedFailure,
} from '../../src/store/nights.ts';
import { describeSkipped } from '../format/checks.ts';
import { count, number } from '../format/values.ts';
import { describePairs } from '../campaign/pairs.ts';

/** Paths and command lines for a failure, by their labels. They come from the running command, never from the nights file. */
export type NextSteps = Readonly<Partial<Record<'report' | 'again' | 'bisect', string>>>;

export interface FailureSummary {
  readonly failure: string;
  readonly status: FailureStatus;
  readonly isAccepted: boolean;
  /** `3 of 40 runs`. */
  readonly rate: string;
  readonly details: readonly (readonly [label: string, text: string])[];
  /** Those that may have brought a failure that is new or back. */
  readonly commits: readonly string[];
  readonly steps: NextSteps;
}

export interface Headline {
  readonly text: string;
  readonly colour: 'invalid' | 'unknown' | 'valid';
}

export interface NightSummary {
  readonly headline: Headline;
  /** Which night it is, and what it has tested. */
  readonly subject: string;
  readonly isComplete: boolean;
  readonly warnings: readonly string[];
  /** How many pairs all nights together have had. */
  readonly pairs?: string;
  /** New ones first. */
  readonly failures: readonly FailureSummary[];
}

export const shortHash = (hash: string): string => hash.slice(0, 8);
const describeCommit = ({ hash, subject }: Commit): string => `${shortHash(hash)} ${subject}`;

export function describeRevision({ commit, isDirty, programs }: Revision): string {
  if (commit === null) return `programs ${shortHash(programs)}, without a git commit`;
  return `${shortHash(commit.hash)} "${commit.subject}"${isDirty ? ' (with uncommitted changes)' : ''}`;
}

export const byStatus = (a: { readonly status: FailureStatus }, b: { readonly status: FailureStatus }): number =>
  failureStatuses.indexOf(a.status) - failureStatuses.indexOf(b.status);

/** `✗ Failures: 1 new, 1 fixed`. It is green only if nothing is open, and nothing was left untested. */
export function headlineOf(
  failures: readonly Pick<FailureSummary, 'status' | 'isAccepted'>[],
  isComplete: boolean,
): Headline {
  const counts = [...Map.groupBy(failures.toSorted(byStatus), ({ status }) => status)].map(([status, all]) => {
    const accepted = all.filter(({ isAccepted }) => isAccepted && isPresent(status)).length;
    return `${number(all.length)} ${status}${accepted === 0 ? '' : ` (${number(accepted)} accepted)`}`;
  });
  const summary = `${counts.length === 0 ? 'No failures' : `Failures: ${counts.join(', ')}`}${isComplete ? '' : '; the night is incomplete'}`;
  if (failures.some(({ status, isAccepted }) => isNews(status) && !isAccepted))
    return { text: `✗ ${summary}`, colour: 'invalid' };
  const isClean = isComplete && failures.every(({ status }) => status === 'fixed');
  return isClean ? { text: `✓ ${summary}`, colour: 'valid' } : { text: `! ${summary}`, colour: 'unknown' };
}

/** `all` must have a night. `steps` are by the id of the failure. */
export function summariseNight(all: Nights, steps: ReadonlyMap<number, NextSteps> = new Map()): NightSummary {
  const { system, mutant, nights } = all;
  const night = nights.at(-1) as Night;
  const { runs, undecided, unattributed, gaps } = night;
  const failures = all.failures.flatMap((tracked): readonly FailureSummary[] => {
    const result = resultIn(night, tracked.id);
    if (result === undefined) return [];
    const { status } = result;
    return [
      {
        failure: tracked.failure,
        status,
        isAccepted: tracked.accepted !== undefined,
        rate: `${number(result.runs)} of ${count(runs, 'run')}`,
        details: [...detailsOf(tracked, status, nights)],
        commits: isNews(status) ? (tracked.range?.commits.map(describeCommit) ?? []) : [],
        steps: steps.get(tracked.id) ?? {},
      },
    ];
  });
  const byName = night.results.filter(({ isMatchedByName }) => isMatchedByName === true).length;
  const isComplete = gaps.length === 0 && undecided === 0;
  return {
    headline: headlineOf(failures, isComplete),
    subject: `night ${night.number} of ${system}${mutant === null ? '' : ` (mutant ${mutant})`}, ${night.startedAt.slice(0, 10)}: ${count(runs, 'run')} of ${describeRevision(night)}`,
    isComplete,
    warnings: [
      ...gaps,
      ...newlySkipped(night, nights.at(-2)),
      ...(byName === 0 ? [] : [`${count(byName, 'failure')} matched only by name, which may hide a new bug`]),
      ...(undecided === 0 ? [] : [`${count(undecided, 'run')} had no verdict`]),
      ...(unattributed === 0
        ? []
        : [
            `${count(unattributed, 'more run')} failed, whose cause is unknown, so the rates of causes are lower bounds`,
          ]),
    ],
    ...(all.pairs && { pairs: `in all nights, ${describePairs(all.pairs)}` }),
    failures: failures.sort(byStatus),
  };
}

/** The checks that did not run, unless the night before has reported them too. */
function newlySkipped({ notChecked = [] }: Night, before: Night | undefined): readonly string[] {
  const known = new Set(before?.notChecked?.map(checkId));
  const fresh = notChecked.filter((check) => !known.has(checkId(check)));
  return describeSkipped(fresh.map((check) => ({ ...check, isRequired: false }))).map(
    (line) => `newly not checked: ${line}`,
  );
}

function* detailsOf(
  tracked: TrackedFailure,
  status: FailureStatus,
  nights: readonly Night[],
): Generator<readonly [string, string]> {
  const { id, reason, evidence, accepted, firstNight } = tracked;
  if (isPresent(status)) yield ['reason', reason];
  if (evidence !== undefined) yield ['evidence', evidence];
  if (accepted !== undefined)
    yield [
      'accepted',
      status === 'fixed' ? `${accepted}; remove it from "accept", which may hide other bugs` : accepted,
    ];
  const lastSeen = lastSeenIn(nights.slice(0, -1), id)?.number ?? firstNight;
  if (status !== 'new')
    yield [
      'before',
      lastSeen === firstNight
        ? `seen in night ${firstNight}`
        : `first seen in night ${firstNight}, and last in night ${lastSeen}`,
    ];
  const good = nights.findLast(({ commit }) => commit !== null && commit.hash === tracked.range?.good);
  if (isNews(status)) yield ['commits', describeChange(tracked, good ?? nights.at(-2), nights.at(-1) as Night)];
}

function describeChange({ range }: TrackedFailure, before: Night | undefined, night: Night): string {
  if (before === undefined) return 'there is no earlier night to compare with';
  const since = `since night ${before.number}`;
  if (isSameCode(before, night)) return `none ${since}, so that night has missed it`;
  const dirty = before.isDirty || night.isDirty ? ', apart from uncommitted changes' : '';
  if (range === undefined) {
    const programs = `the hash of the programs ${before.programs === night.programs ? 'is the same' : 'has changed'}`;
    return `${before.commit === null || night.commit === null ? 'unknown without git' : `none ${since}${dirty}`}; ${programs}`;
  }
  const hashes = `${shortHash(range.good)}..${shortHash(range.bad)}`;
  if (range.count === null)
    return `${hashes}, which this clone can't list: it is shallow, or its history was rewritten`;
  return `${number(range.count)} ${since}${dirty} (${hashes})${range.count > range.commits.length ? '; the newest are' : ''}`;
}
