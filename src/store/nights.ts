/** The nights file: what earlier campaigns or series of one system have found. schemas/nights.json describes it for other tools. */

import type { SkippedCheck } from '../../checkers/checks.ts';
import type { Fields } from '../core/checks.ts';
import type { PairTable } from './pairs.ts';

export interface Commit {
  readonly hash: string;
  readonly subject: string;
}

/** What was tested. */
export interface Revision {
  /** Null outside a git repository. */
  readonly commit: Commit | null;
  /** Tracked files differed from the commit. */
  readonly isDirty: boolean;
  /** A hash of the definition, its programs and the chosen settings. */
  readonly programs: string;
  /** The settings of `--set`. Absent if not recorded. */
  readonly settings?: readonly SettingHash[];
}

export interface SettingHash {
  readonly name: string;
  /** Of its value, and too short to confirm the guess of a secret. */
  readonly hash: string;
}

/** In the order in which reports list them. */
export const failureStatuses = ['new', 'back', 'fixed', 'known', 'not seen'] as const;
export type FailureStatus = (typeof failureStatuses)[number];

export interface NightResult {
  readonly id: number;
  readonly status: FailureStatus;
  /** The runs of the search that had the failure. */
  readonly runs: number;
  /** The programs have changed, and the failure could not be tried at an earlier commit. */
  readonly isMatchedByName?: boolean;
  /** The failure had another class until this night. */
  readonly isRenamed?: boolean;
}

/** A run of a workflow on GitHub Actions. A re-run has the same id and a later attempt. */
export interface WorkflowRun {
  readonly id: string;
  readonly attempt: number;
}

export type NightCheck = Pick<SkippedCheck, 'kind' | 'name' | 'reason'>;

export interface Night extends Revision {
  /** From 1. */
  readonly number: number;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly workflowRun?: WorkflowRun | undefined;
  readonly firstSeed: number;
  readonly lastSeed: number;
  readonly runs: number;
  readonly undecided: number;
  /** Failing runs whose cause was not probed, and which no result counts. */
  readonly unattributed: number;
  /** Why the night has tested less than it should, such as a missing shard. */
  readonly gaps: readonly string[];
  /** The checks that no run of the night has made. Only the latest nights keep them. */
  readonly notChecked?: readonly NightCheck[];
  /** One for each failure, except those that an earlier night has found fixed and that are not back. */
  readonly results: readonly NightResult[];
}

/**
 * The commits up to the night in which a failure appeared. They begin at the night whose commit has passed its schedule, or
 * else at the latest night whose commit is an ancestor.
 */
export interface CommitRange {
  readonly good: string;
  readonly bad: string;
  /** Null if the clone lacks some of them. */
  readonly count: number | null;
  /** The newest of them. */
  readonly commits: readonly Commit[];
}

export interface TrackedFailure {
  readonly id: number;
  /** Its class. Another bug of the same class has another id. */
  readonly failure: string;
  readonly reason: string;
  readonly firstNight: number;
  /** The project's reason for accepting it. */
  readonly accepted?: string | undefined;
  /** The evidence for its status in the last night. */
  readonly evidence?: string | undefined;
  readonly range?: CommitRange | undefined;
  /** A plan without the fields that name code. It is validated when it is used. */
  readonly schedule?: Fields | undefined;
}

/** Whose nights they are. */
export interface NightsOwner {
  /** The `name` in the definition. It is only compared, and never loaded. */
  readonly system: string;
  readonly mutant: string | null;
  readonly command: 'fuzz' | 'test';
}

export interface Nights extends NightsOwner {
  readonly format: 'clew-nights';
  readonly version: 1;
  readonly nextSeed: number;
  readonly triedSites: readonly number[];
  /** The sum over the campaigns that have counted pairs. */
  readonly pairs?: PairTable;
  /** Oldest first. */
  readonly nights: readonly Night[];
  readonly failures: readonly TrackedFailure[];
}

export const emptyNights = (owner: NightsOwner): Nights => ({
  format: 'clew-nights',
  version: 1,
  ...owner,
  nextSeed: 1,
  triedSites: [],
  nights: [],
  failures: [],
});

/** Whether the failure has shown in that night, in the search or in the check of its schedule. */
export const isPresent = (status: FailureStatus | undefined): boolean => isNews(status) || status === 'known';

export const isNews = (status: FailureStatus | undefined): boolean => status === 'new' || status === 'back';

export const resultIn = (night: Night | undefined, id: number): NightResult | undefined =>
  night?.results.find((result) => result.id === id);

export const lastSeenIn = (nights: readonly Night[], id: number): Night | undefined =>
  nights.findLast((night) => isPresent(resultIn(night, id)?.status));

/** The hash alone is not enough, since it misses files that programs load by themselves. */
export const isSameCode = (a: Revision, b: Revision): boolean =>
  a.commit !== null && a.commit.hash === b.commit?.hash && !a.isDirty && !b.isDirty && a.programs === b.programs;

/** The names of the settings that only one has, or with another value. None if one has not recorded its settings. */
export function differentSettings({ settings: a }: Revision, { settings: b }: Revision): readonly string[] {
  if (a === undefined || b === undefined) return [];
  const isInBoth = ({ name, hash }: SettingHash): boolean =>
    [a, b].every((all) => all.some((one) => one.name === name && one.hash === hash));
  return [...new Set([...a, ...b].filter((one) => !isInBoth(one)).map(({ name }) => name))];
}

/** Without git, only the hash can show a change. */
export const mayDiffer = (a: Revision, b: Revision): boolean =>
  a.commit === null && b.commit === null ? a.programs !== b.programs : !isSameCode(a, b);

export const describeOwner = ({ command, system, mutant }: NightsOwner): string =>
  `${command} ${system}${mutant === null ? '' : ` --mutant ${mutant}`}`;
