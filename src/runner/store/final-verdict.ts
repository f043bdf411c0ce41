/** Decides the verdict of a stored run: accepted failures don't count, and a required check that never ran does. */

import { type Verdict } from '../../../checkers/verdict.ts';
import { UsageError } from '../../core/errors.ts';
import { messageWithPlace } from '../../core/user-code.ts';
import { acceptanceOf } from '../../store/acceptance.ts';
import { absentChecks, withRequired } from '../../store/required-checks.ts';
import { decide, type Decision } from '../check/decide.ts';
import { classOf, failuresIn, leadingWith, type RunFailure } from '../../store/failures.ts';
import type { Check } from '../../../checkers/checks.ts';
import { missingChecksVerdict } from '../check/run-checks.ts';
import type { OpenedRun } from './open-run.ts';
import type { Execution } from './record-run.ts';
import { livenessChecks } from '../check/check-run.ts';
import { Results, type Verdicts } from '../check/results.ts';
import { adviseOnStarvation, starvationOfBrokenRun } from '../check/starvation.ts';

export interface FinalVerdict extends Decision {
  /** By name, the results of the checks. That of the first failure comes first. */
  readonly verdicts: Verdicts;
  /** Each claim, assertion, checker and kind of fault, also those that were not checked. */
  readonly checks: readonly Check[];
  /** The first that is not accepted, or else the first of all. */
  readonly firstFailure: RunFailure | undefined;
  /** It has a failure that is not accepted, or it broke without a mistake of the user's. */
  readonly hasFailed: boolean;
}

/** `probed` has the failures of a run that did not break, with their causes if `accept` depends on them. */
export function finalVerdict(
  run: OpenedRun,
  execution: Execution,
  probed: readonly RunFailure[] | undefined,
): FinalVerdict {
  const { about, accept = [] } = run;
  const { outcome, error } = execution;
  const results = resultsOf(execution);
  const found = probed ?? failuresIn(results.verdicts());
  const unaccepted = found.find((one) => acceptanceOf(accept, classOf(one)) === undefined);
  const checks = checksAsRequired(run, [...(outcome?.checks ?? []), ...(about.omittedFaults ?? [])]);
  if (unaccepted === undefined) {
    results.add('required-checks', missingChecks(results.verdicts(), checks, run));
    adviseOnStarvation(results);
  }
  // The reason and the report are about the first violation, which must not be an accepted one.
  const verdicts = unaccepted === undefined ? results.verdicts() : leadingWith(classOf(unaccepted), results.verdicts());
  return {
    ...decide(verdicts, found, accept),
    verdicts,
    checks,
    firstFailure: unaccepted ?? found[0],
    hasFailed: unaccepted !== undefined || (results.has('run') && !(error instanceof UsageError)),
  };
}

function checksAsRequired(
  { requiredChecks = [], earlierChecks, place }: OpenedRun,
  checks: readonly Check[],
): readonly Check[] {
  if (requiredChecks.length === 0) return checks;
  const absent =
    place.number === place.total ? absentChecks([...checks, ...(earlierChecks?.() ?? [])], requiredChecks) : [];
  return [
    ...withRequired(checks, requiredChecks),
    ...absent.map((check): Check => ({ ...check, status: 'not-checked' })),
  ];
}

/** A run that broke keeps the violations that it had found. */
function resultsOf({ outcome, error, violations, cluster, tookMs }: Execution): Results {
  const results = new Results();
  if (outcome === null || error !== null) results.add('run', brokenVerdict(messageWithPlace(error)));
  if (outcome !== null) {
    results.addAll(outcome.verdicts);
    return results;
  }
  results.addAll(violations);
  // Neither a client that only throws nor a cluster that has vanished makes progress, however well the system works.
  const because = 'the error that broke the run may explain it';
  if (error instanceof UsageError || (cluster.lost?.() ?? null) !== null)
    results.excuse({
      because,
      apply: (verdict, check) =>
        livenessChecks.includes(check) || (check === 'crashes' && !(error instanceof UsageError))
          ? { valid: 'unknown', reason: `${verdict.reason}, but ${because}` }
          : verdict,
    });
  if (cluster.kind !== 'sim') results.addAll(starvationOfBrokenRun(cluster.clock, tookMs.run));
  return results;
}

const brokenVerdict = (error: string) => ({ valid: 'unknown', reason: `the run broke: ${error}`, error }) as const;

/** Only for the last run of a test. A schedule from a campaign is one run of many, and need not check everything. */
function missingChecks(
  verdicts: Verdicts,
  checks: readonly Check[],
  { plan, place, earlierChecks }: OpenedRun,
): Verdict | null {
  const isUndecided = Object.values(verdicts).some(({ valid }) => valid === 'unknown');
  if (isUndecided || !plan.rules.requiresCoverage || place.number !== place.total) return null;
  return missingChecksVerdict([...checks, ...(earlierChecks?.() ?? [])]);
}
