/** Decides the verdict of a stored run: accepted failures don't count, and a required check that never ran does. */

import { compose, type Verdict } from '../../../checkers/verdict.ts';
import { UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { messageWithPlace } from '../../core/user-code.ts';
import { acceptanceOf, type Acceptance, type AcceptedFailures } from '../../store/acceptance.ts';
import { classOf, leadingWith, type RunFailure, namedFailure } from './failures.ts';
import type { Check } from '../../../checkers/checks.ts';
import { missingChecksVerdict } from './run-checks.ts';
import type { OpenedRun } from '../store/open-run.ts';
import type { Execution } from '../store/record-run.ts';
import { rulesOf } from '../plan/rules.ts';
import { starvationOfBrokenRun, withStarvationAdvice } from './starvation.ts';

export type FinalVerdict = ReturnType<typeof finalVerdict>;

/** `found` has the failures of the run, with their causes if `accept` depends on them. */
export function finalVerdict(
  run: OpenedRun,
  { outcome, error, cluster, tookMs }: Execution,
  found: readonly RunFailure[],
) {
  const { about, accept = [] } = run;
  const unaccepted = found.find((one) => acceptanceOf(accept, namedFailure(one)) === undefined);
  const checks = [...(outcome?.checks ?? []), ...(about.omittedFaults ?? [])];
  const ofCheckers = outcome?.verdicts ?? {
    run: brokenVerdict(messageWithPlace(error)),
    ...(cluster.kind !== 'sim' && starvationOfBrokenRun(cluster.clock, tookMs.run)),
  };
  // The reason and the report are about the first violation, which must not be an accepted one.
  const verdicts =
    unaccepted === undefined
      ? withStarvationAdvice(withMissingChecks(ofCheckers, checks, run))
      : leadingWith(classOf(unaccepted), ofCheckers);
  return {
    ...withAcceptances(verdicts, found, accept),
    verdicts,
    checks,
    firstFailure: unaccepted ?? found[0],
    /** It has a failure that is not accepted, or it broke without a mistake of the user's. */
    hasFailed: unaccepted !== undefined || (outcome === null && !(error instanceof UsageError)),
  };
}

const brokenVerdict = (error: string) => ({ valid: 'unknown', reason: `the run broke: ${error}`, error }) as const;

/** Only for the last run of a test. A schedule from a campaign is one run of many, and need not check everything. */
function withMissingChecks(
  verdicts: Readonly<Record<string, Verdict>>,
  checks: readonly Check[],
  { plan, place, earlierChecks }: OpenedRun,
): Readonly<Record<string, Verdict>> {
  const isUndecided = Object.values(verdicts).some(({ valid }) => valid === 'unknown');
  if (isUndecided || !rulesOf(plan).requiresCoverage || place.number !== place.total) return verdicts;
  const missing = missingChecksVerdict([...checks, ...(earlierChecks?.() ?? [])]);
  return missing === null ? verdicts : { ...verdicts, 'required-checks': missing };
}

/** Marks the accepted failures, and computes the verdict without them. */
export function withAcceptances(
  verdicts: Readonly<Record<string, Verdict>>,
  found: readonly RunFailure[],
  accept: readonly Acceptance[],
) {
  const excuseOf = (one: RunFailure): string | undefined => acceptanceOf(accept, namedFailure(one))?.reason;
  const failures = found.map((one) => ({
    ...namedFailure(one),
    ...omitUndefined({ accepted: excuseOf(one) }),
  }));
  const others = found.filter((one) => excuseOf(one) === undefined);
  const accepted: AcceptedFailures = {
    failures: failures.flatMap(({ failure, accepted: reason }) => (reason === undefined ? [] : [{ failure, reason }])),
    checkers: [...new Set(found.map(({ check }) => check))].filter((name) =>
      others.every(({ check }) => check !== name),
    ),
  };
  const rest = compose(
    Object.fromEntries(Object.entries(verdicts).filter(([name]) => !accepted.checkers.includes(name))),
  );
  return { failures, accepted, verdict: { valid: rest.valid, reason: others[0]?.reason ?? rest.reason ?? null } };
}
