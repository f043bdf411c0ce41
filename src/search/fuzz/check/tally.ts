/** Aggregates the results of a campaign. For passing runs, it keeps only counts. */

import { stateProbes, type Figure } from '../../../../systems/protocol.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { packageVersion } from '../../../core/package.ts';
import { generalized } from '../../../core/cause.ts';
import { rankOf } from '../../../runner/check/races/findings.ts';
import { doubtAbout, sumOfCompared, withoutAccepted, type Compared } from '../../../store/compared.ts';
import { acceptanceOf, unmatched, type Acceptance } from '../../../store/acceptance.ts';
import type { CampaignAsked, CampaignRecord, FailureClass, Reached, Undecided } from '../../../store/campaign.ts';
import { sumOfCalls, type DeclaredOperation } from '../../../store/exercised.ts';
import { sumOfFigures } from '../../../store/figures.ts';
import type { SeedResult } from '../../../store/seed-results.ts';
import type { Shrunk } from '../campaign-api.ts';
import { sumOfObservations } from '../../../store/observations.ts';
import type { SkippedCheck } from '../../../../checkers/checks.ts';
import { unreachedIn } from './unreached.ts';
import { sumOfFunctions } from '../../../store/function-coverage.ts';

/** The fields of a failed run that its class keeps, for shrinking and for the summary. */
export type FailedRun = Pick<SeedResult, 'seed' | 'operations' | 'plan' | 'syncScope'>;

const classSeedsMax = 100;
const undecidedMax = 20;

/** Probes that tell the state of a node or of its parts: every run has them, so they say nothing about coverage. */
const isStateProbe = (name: string): boolean => stateProbes.has(name.slice(name.lastIndexOf('/') + 1));

function unmatchedIn(accept: readonly Acceptance[], failures: readonly string[]): Pick<CampaignRecord, 'unmatched'> {
  const unused = unmatched(accept, failures);
  return unused.length === 0 ? {} : { unmatched: unused };
}

/** Groups failed runs by class. A run belongs to the class of each of its failures. */
function failureClasses(accept: readonly Acceptance[]) {
  const classes = new Map<
    string,
    { readonly runs: FailedRun[]; first: number; reason: string; earlier?: string | undefined }
  >();
  /** For each class, in how many runs it is the first failure that is not accepted. */
  const leads = new Map<string, number>();
  const leadsOf = (failure: string): number => leads.get(failure) ?? 0;
  const isAccepted = (failure: string): boolean => acceptanceOf(accept, failure) !== undefined;
  /** Undefined unless the class has only occurred after another one, and so may be its consequence. */
  const follows = (failure: string): string | undefined =>
    leads.has(failure) || isAccepted(failure) ? undefined : classes.get(failure)?.earlier;
  /** For each class of failure how many runs it has; the worst and then the most frequent first, and accepted ones last. */
  const counts = () =>
    [...classes]
      .map(([failure, { runs }]) => ({ failure, count: runs.length }))
      .sort(
        (a, b) =>
          Number(isAccepted(a.failure)) - Number(isAccepted(b.failure)) ||
          Number(follows(a.failure) !== undefined) - Number(follows(b.failure) !== undefined) ||
          rankOf(a.failure) - rankOf(b.failure) ||
          b.count - a.count ||
          leadsOf(b.failure) - leadsOf(a.failure) ||
          (a.failure < b.failure ? -1 : 1),
      );
  const classOf = ({
    failure,
    count,
  }: ReturnType<typeof counts>[number]): Omit<FailureClass, 'smallest' | 'problem'> => {
    const { runs = [], reason = '' } = classes.get(failure) ?? {};
    const seeds = runs.map(({ seed }) => seed).sort((a, b) => a - b);
    return {
      failure,
      seeds: seeds.slice(0, classSeedsMax),
      count,
      reason,
      ...omitUndefined({
        syncScope: runs.find(({ seed }) => seed === seeds[0])?.syncScope,
        follows: follows(failure),
        accepted: acceptanceOf(accept, failure)?.reason,
      }),
    };
  };

  return {
    counts,
    classOf,
    isAccepted,
    /** The classes to shrink, in order. With `onlyFirst`, those that are the first failure of some run. */
    toShrink: (onlyFirst: boolean): readonly string[] =>
      counts()
        .map(({ failure }) => failure)
        .filter((failure) => (onlyFirst ? leads.has(failure) : !isAccepted(failure) && follows(failure) === undefined)),
    /** The runs that have a failure of this class. */
    failed: (failure: string): readonly FailedRun[] => classes.get(failure)?.runs ?? [],
    add(failures: SeedResult['failures'], run: FailedRun): void {
      const first = failures.find(({ failure }) => !isAccepted(failure));
      if (first !== undefined) leads.set(first.failure, leadsOf(first.failure) + 1);
      const earlier = first?.atMs === undefined ? undefined : first.failure;
      for (const { failure, reason } of failures) {
        const known = classes.get(failure) ?? { runs: [], first: Infinity, reason: '' };
        classes.set(failure, known);
        known.runs.push(run);
        if (run.seed < known.first) classes.set(failure, { runs: known.runs, first: run.seed, reason, earlier });
      }
    },
  };
}

/** The record has the `expected` probes and the `declared` operations even if no run reached them. */
export function tally(
  expected: readonly string[],
  figures: readonly Figure[] = [],
  accept: readonly Acceptance[] = [],
  declared: readonly DeclaredOperation[] = [],
  expectedChecks: readonly SkippedCheck[] = [],
  optionalFaults: CampaignRecord['unreached'] = [],
) {
  const sums = { runs: 0, failed: 0, unknown: 0, broke: 0, events: 0, operations: 0, virtualMs: 0 };
  const { counts, classOf, isAccepted, toShrink, failed, add: addFailures } = failureClasses(accept);
  let accepted = 0;
  let compared: Compared | undefined;
  /** Runs without a verdict, grouped by normalised reason. */
  const undecided = new Map<string, Undecided>();
  const exercised = sumOfCalls(declared);
  const distributions = sumOfFigures(figures);
  const reached = new Map(expected.map((probe) => [probe, { runs: 0, times: 0 }]));

  const observations = sumOfObservations(expectedChecks);
  const functions = sumOfFunctions();
  const notJudged = (seed: number, reason: string): void => {
    sums.unknown++;
    const name = generalized(reason);
    const known = undecided.get(name) ?? { reason, count: 0, seed };
    const first = seed < known.seed ? { reason, seed } : known;
    undecided.set(name, { ...known, ...first, count: known.count + 1 });
  };

  return {
    /** So far. */
    runs: () => sums.runs,
    /** How many of them broke. */
    broke: () => sums.broke,
    counts,
    isAccepted,
    toShrink,
    failed,
    functions: functions.all,
    add(result: SeedResult): void {
      const { seed, failures, unknown, broke, events, operations, virtualMs, coverage, plan } = result;
      observations.add(result);
      functions.add(result.functions);
      distributions.add(result.figures);
      exercised.add(result.calls);
      const comparison = result.compared && withoutAccepted(result.compared, isAccepted);
      compared = sumOfCompared(compared, comparison);
      sums.runs++;
      sums.events += events;
      sums.operations += operations;
      sums.virtualMs += virtualMs;
      const hasFailed = failures.some(({ failure }) => !isAccepted(failure));
      const doubt = unknown ?? (hasFailed ? undefined : doubtAbout(comparison));
      if (doubt !== undefined) notJudged(seed, doubt);
      if (broke === true) sums.broke++;
      for (const [probe, times] of Object.entries(coverage)) {
        if (isStateProbe(probe)) continue;
        const sum = reached.get(probe) ?? { runs: 0, times: 0 };
        reached.set(probe, { runs: sum.runs + Number(times > 0), times: sum.times + times });
      }
      addFailures(failures, { seed, operations, ...omitUndefined({ plan, syncScope: result.syncScope }) });
      if (hasFailed) sums.failed++;
      else if (failures.length > 0) accepted++;
    },
    /** The record does not depend on the order in which results arrived. `code` identifies the running Clew. */
    record: (asked: CampaignAsked, { smallest, problems, firstRuns }: Shrunk, code: string): CampaignRecord => ({
      version: 1,
      clew: packageVersion(),
      code,
      asked,
      ...sums,
      ...(accepted === 0 ? {} : { accepted }),
      ...unmatchedIn(
        accept,
        counts().map(({ failure }) => failure),
      ),
      judged: sums.runs - sums.unknown,
      undecided: [...undecided.values()].sort((a, b) => b.count - a.count || a.seed - b.seed).slice(0, undecidedMax),
      failures: counts().map((one) => ({
        ...classOf(one),
        smallest: smallest.get(one.failure) ?? null,
        ...omitUndefined({ firstRun: firstRuns?.get(one.failure), problem: problems.get(one.failure) }),
      })),
      coverage: [...reached]
        .map(([probe, sum]): Reached => ({ probe, ...sum }))
        .sort((a, b) => (a.probe < b.probe ? -1 : 1)),
      ...(exercised.all().length === 0 ? {} : { exercised: exercised.all() }),
      ...omitUndefined({ compared }),
      ...observations.all(),
      ...unreachedIn(asked, observations.all(), optionalFaults),
      ...(figures.length === 0 ? {} : { figures: distributions.all() }),
    }),
  };
}
