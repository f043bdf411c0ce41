/** Compares the failures of a night with those of earlier nights, and adds the night to them. */

import { shorten } from '../../../../reports/format/values.ts';
import { type FailureNames, isStoredAs } from '../../../core/subclass.ts';
import { acceptanceOf, type Acceptance } from '../../../store/acceptance.ts';
import {
  isNews,
  isPresent,
  resultIn,
  type CommitRange,
  type FailureStatus,
  type Night,
  type Nights,
  type Revision,
  type TrackedFailure,
} from '../../../store/nights.ts';
import type { RunPlan } from '../../../store/plan.ts';

/** A class of failures that has shown tonight. */
export interface Occurrence extends FailureNames {
  readonly reason: string;
  /** 0 if only a stored schedule has shown it. */
  readonly runs: number;
  /** The directory of a stored run with it. */
  readonly directory?: string | undefined;
  /** Gives a simulated plan with it, which it may shrink for this much CPU time. */
  readonly plan?: (budgetMs: number) => Promise<RunPlan>;
}

/** A failure while its night is evaluated. */
export interface FailureState {
  tracked: TrackedFailure;
  /** Before tonight. */
  readonly was: 'unknown' | 'open' | 'fixed';
  occurrences: Occurrence[];
  hasPassedCheck: boolean;
}

/** With these limits, a file has less than 10 MB. */
export const nightsLimits = {
  nights: 400,
  failures: 200,
  scheduleBytes: 250_000,
  allScheduleBytes: 3_000_000,
  sites: 20_000,
  text: 400,
} as const;

export function statesBefore({ nights, failures }: Nights): FailureState[] {
  return failures.map(({ evidence: _, ...tracked }) => {
    const { status = 'fixed' } = resultIn(nights.at(-1), tracked.id) ?? {};
    return { tracked, was: status === 'fixed' ? 'fixed' : 'open', occurrences: [], hasPassedCheck: false };
  });
}

export const nextNumber = ({ nights }: Nights): number => (nights.at(-1)?.number ?? 0) + 1;

/** Adds the occurrence to the failure that it fits best, or else as a new failure of night `number`. Returns that failure. */
export function addOccurrence(states: FailureState[], occurrence: Occurrence, number: number): FailureState {
  const { failure, reason } = occurrence;
  const candidates = states.filter(
    // The campaign has told tonight's classes apart already.
    ({ tracked, was, hasPassedCheck }) =>
      !hasPassedCheck &&
      (was === 'unknown' && occurrence.runs > 0
        ? tracked.failure === failure
        : isStoredAs(occurrence, tracked.failure)),
  );
  const rank = ({ tracked, was }: FailureState): number =>
    2 * Number(tracked.failure !== failure) + Number(was === 'fixed');
  let [state] = candidates.sort((a, b) => rank(a) - rank(b) || b.tracked.id - a.tracked.id);
  if (state === undefined) {
    const id = states.reduce((max, { tracked }) => Math.max(max, tracked.id), 0) + 1;
    state = {
      tracked: { id, failure, reason, firstNight: number },
      was: 'unknown',
      occurrences: [],
      hasPassedCheck: false,
    };
    states.push(state);
  }
  // Other crashes that had the same name are then told apart.
  if (state.tracked.failure === occurrence.earlierName) state.tracked = { ...state.tracked, failure };
  state.occurrences.push(occurrence);
  return state;
}

/** Undefined for a failure that stays fixed. */
export function statusOf({ was, occurrences, hasPassedCheck }: FailureState): FailureStatus | undefined {
  if (occurrences.length > 0) return ({ unknown: 'new', open: 'known', fixed: 'back' } as const)[was];
  if (was === 'fixed') return undefined;
  return hasPassedCheck ? 'fixed' : 'not seen';
}

/**
 * The nights that this one follows. If it is the last of them, as when a merge is repeated or a campaign resumed, it replaces
 * that one. Null if it is an earlier one, on which others have built.
 */
export function nightsBefore(all: Nights, firstSeed: number, { commit }: Revision): Nights | null {
  const same = all.nights.findLast((night) => night.firstSeed === firstSeed && night.commit?.hash === commit?.hash);
  if (same === undefined) return all;
  if (same !== all.nights.at(-1)) return null;
  return {
    ...all,
    nights: all.nights.slice(0, -1),
    failures: all.failures.filter(({ firstNight }) => firstNight < same.number),
  };
}

export interface Tonight {
  readonly night: Omit<Night, 'number' | 'results'>;
  readonly states: readonly FailureState[];
  /** Since the night before. */
  readonly range: CommitRange | undefined;
  readonly accept: readonly Acceptance[];
  readonly triedSites?: readonly number[];
}

export function withNight(before: Nights, { night, states, range, accept, triedSites = [] }: Tonight): Nights {
  const results = states.flatMap((state) => {
    const status = statusOf(state);
    const runs = state.occurrences.reduce((sum, one) => sum + one.runs, 0);
    return status === undefined ? [] : [{ id: state.tracked.id, status, runs: Math.min(runs, night.runs) }];
  });
  const short = (text: string | undefined): string | undefined => text && shorten(text, nightsLimits.text);
  const failures = states.map((state): TrackedFailure => {
    const { tracked, occurrences } = state;
    const reasons = (occurrences.length > 0 ? occurrences : [tracked]).map((one) => acceptanceOf(accept, one)?.reason);
    return {
      ...tracked,
      reason: shorten(occurrences[0]?.reason ?? tracked.reason, nightsLimits.text),
      evidence: short(tracked.evidence),
      accepted: reasons.includes(undefined) ? undefined : short(reasons[0]),
      range: isNews(statusOf(state)) ? range : tracked.range,
    };
  });
  const allSites = [...new Set([...before.triedSites, ...triedSites])];
  // Once a night finds no untried site, the list tells none apart, so another round begins.
  const isExhausted =
    triedSites.length > 0 && allSites.length === before.triedSites.length && night.firstSeed >= before.nextSeed;
  return withinLimits({
    ...before,
    nextSeed: Math.max(before.nextSeed, night.lastSeed + 1),
    triedSites: (isExhausted ? triedSites : allSites).slice(-nightsLimits.sites),
    nights: [...before.nights, { number: nextNumber(before), ...night, results }],
    failures,
  });
}

/** Forgets the oldest nights, and the failures and schedules that have not been seen for longest. */
function withinLimits(all: Nights): Nights {
  const nights = all.nights.slice(-nightsLimits.nights);
  const lastSeen = new Map<number, number>();
  for (const { number, results } of nights)
    for (const { id, status } of results) if (isPresent(status)) lastSeen.set(id, number);
  let bytes = 0;
  const failures = all.failures
    .filter(({ id }) => lastSeen.has(id))
    .sort((a, b) => (lastSeen.get(b.id) ?? 0) - (lastSeen.get(a.id) ?? 0) || b.id - a.id)
    .slice(0, nightsLimits.failures)
    .map((tracked) => {
      bytes += scheduleBytes(tracked.schedule);
      return bytes > nightsLimits.allScheduleBytes ? { ...tracked, schedule: undefined } : tracked;
    })
    .sort((a, b) => a.id - b.id);
  const ids = new Set(failures.map(({ id }) => id));
  return {
    ...all,
    failures,
    nights: nights.map((night) => ({ ...night, results: night.results.filter(({ id }) => ids.has(id)) })),
  };
}

export const scheduleBytes = (schedule: TrackedFailure['schedule']): number =>
  schedule === undefined ? 0 : Buffer.byteLength(JSON.stringify(schedule));
