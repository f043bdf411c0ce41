/** Aggregates the results of a campaign. For passing runs, it keeps only counts. */

import { stateProbes, type Figure } from '../../../definitions/protocol.ts';
import type { FunctionEntries } from '../../../cluster/sites.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { packageVersion } from '../../../core/package.ts';
import { generalized } from '../../../core/cause.ts';
import { doubtAbout, sumOfCompared, withoutAccepted, type Compared } from '../../../store/compared.ts';
import { unmatched, type Acceptance } from '../../../store/acceptance.ts';
import type { RequestedCampaign, CampaignRecord, Reached, Undecided } from '../../../store/campaign.ts';
import { sumOfCalls, type DeclaredOperation } from '../../../store/exercised.ts';
import { sumOfFigures } from '../../../store/figures.ts';
import type { SeedResult } from '../../../store/seed-results.ts';
import type { Shrunk } from '../campaign-api.ts';
import { sumOfObservations } from '../../../store/observations.ts';
import type { SkippedCheck } from '../../../../checkers/checks.ts';
import { sumOfDiscoveries } from './discoveries.ts';
import { unreachedIn } from './unreached.ts';
import { sumOfFunctions } from '../../../store/function-coverage.ts';
import { failureClasses, type FailureClasses } from './failure-classes.ts';
import type { FailureNames } from '../../../core/subclass.ts';
import { sumOfPairs, type ExpectedPair } from '../../../store/pairs.ts';

/** The sums of a campaign's results so far, and the classes of their failures. */
export interface CampaignStatistics extends Pick<FailureClasses, 'counts' | 'isAccepted' | 'failed' | 'toShrink'> {
  /** Counts a run, and adds it to the class of each of its failures. */
  add(result: SeedResult): void;
  /** Replaces the classes of a run that was added, once probes have found its causes. */
  reclassify(before: SeedResult, after: SeedResult): void;
  /** How many runs were added. */
  runs(): number;
  /** How many of them broke: they ended with an error, and have no verdict. */
  broke(): number;
  /** For each Linux program, the functions that some run has entered. */
  functions(): readonly FunctionEntries[];
  /** The record does not depend on the order in which results arrived. `code` identifies the running Clew. */
  record(options: RequestedCampaign, shrunk: Shrunk, code: string): CampaignRecord;
}

const undecidedMax = 20;

/** Probes that tell the state of a node or of its parts: every run has them, so they say nothing about coverage. */
const isStateProbe = (name: string): boolean => stateProbes.has(name.slice(name.lastIndexOf('/') + 1));

function unmatchedIn(
  accept: readonly Acceptance[],
  failures: readonly FailureNames[],
): Pick<CampaignRecord, 'unmatched'> {
  const unused = unmatched(
    accept,
    failures.map(({ failure }) => failure),
  );
  return unused.length === 0 ? {} : { unmatched: unused };
}

/** Returns the probes that the run has reached. */
function addCoverage(
  reached: Map<string, Omit<Reached, 'probe'>>,
  coverage: SeedResult['coverage'],
): readonly string[] {
  const probes = Object.entries(coverage).filter(([probe]) => !isStateProbe(probe));
  for (const [probe, times] of probes) {
    const sum = reached.get(probe) ?? { runs: 0, times: 0 };
    reached.set(probe, { runs: sum.runs + Number(times > 0), times: sum.times + times });
  }
  return probes.flatMap(([probe, times]) => (times > 0 ? probe : []));
}

/** The record has the `expected` probes and the `declared` operations even if no run reached them. */
export function campaignStatistics(
  expected: readonly string[],
  figures: readonly Figure[] = [],
  accept: readonly Acceptance[] = [],
  declared: readonly DeclaredOperation[] = [],
  expectedChecks: readonly SkippedCheck[] = [],
  optionalFaults: CampaignRecord['unreached'] = [],
  expectedPairs: readonly ExpectedPair[] = [],
): CampaignStatistics {
  const sums = { runs: 0, failed: 0, unknown: 0, broke: 0, events: 0, operations: 0, virtualMs: 0 };
  const classes = failureClasses(accept);
  const { counts, classOf, isAccepted, toShrink, failed } = classes;
  let accepted = 0;
  let compared: Compared | undefined;
  /** Runs without a verdict, grouped by normalised reason. */
  const undecided = new Map<string, Undecided>();
  const exercised = sumOfCalls(declared);
  const distributions = sumOfFigures(figures);
  const reached = new Map(expected.map((probe) => [probe, { runs: 0, times: 0 }]));

  const observations = sumOfObservations(expectedChecks);
  const pairs = sumOfPairs(expectedPairs);
  const functions = sumOfFunctions();
  const discoveries = sumOfDiscoveries();
  const notChecked = ({ seed, error }: SeedResult, reason: string): void => {
    sums.unknown++;
    const name = generalized(reason);
    const known = undecided.get(name);
    const first = known === undefined || seed < known.seed ? { reason, seed, ...omitUndefined({ error }) } : known;
    undecided.set(name, { ...first, count: (known?.count ?? 0) + 1 });
  };

  return {
    runs: () => sums.runs,
    broke: () => sums.broke,
    counts,
    isAccepted,
    toShrink,
    failed,
    functions: functions.all,
    add(result) {
      const { failures, unknown, broke, events, operations, virtualMs, coverage } = result;
      observations.add(result);
      pairs.add(result.pairs);
      functions.add(result.functions);
      distributions.add(result.figures);
      exercised.add(result.calls);
      const comparison = result.compared && withoutAccepted(result.compared, isAccepted);
      compared = sumOfCompared(compared, comparison);
      sums.runs++;
      sums.events += events;
      sums.operations += operations;
      sums.virtualMs += virtualMs;
      const hasFailed = failures.some((one) => !isAccepted(one.failure));
      const doubt = unknown ?? (hasFailed ? undefined : (result.unknownIfAccepted ?? doubtAbout(comparison)));
      if (doubt !== undefined) notChecked(result, doubt);
      if (broke === true) sums.broke++;
      discoveries.add(result.seed, [...addCoverage(reached, coverage), ...(result.pairs?.seen ?? [])]);
      classes.add(result);
      if (hasFailed) sums.failed++;
      else if (failures.length > 0) accepted++;
    },
    reclassify(before, after) {
      classes.remove(before);
      classes.add(after);
      const isExcused = ({ failures }: SeedResult): boolean => failures.every(({ failure }) => isAccepted(failure));
      if (isExcused(before) || !isExcused(after)) return;
      if (after.unknownIfAccepted !== undefined) notChecked(after, after.unknownIfAccepted);
      sums.failed--;
      accepted++;
    },
    record: (options, { smallest, problems, firstRuns }, code) => ({
      version: 1,
      clew: packageVersion(),
      code,
      asked: options,
      ...sums,
      ...(accepted === 0 ? {} : { accepted }),
      ...unmatchedIn(accept, classes.names()),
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
      discoveries: discoveries.all(counts().map(classOf)),
      ...(exercised.all().length === 0 ? {} : { exercised: exercised.all() }),
      ...omitUndefined({ compared }),
      ...observations.all(),
      ...pairs.all(),
      ...unreachedIn(observations.all(), optionalFaults),
      ...(figures.length === 0 ? {} : { figures: distributions.all() }),
    }),
  };
}
