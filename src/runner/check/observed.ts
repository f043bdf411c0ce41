/** The violations that are known before a run is checked. */

import { crashes, invariants } from '../../../checkers/crashes.ts';
import { runChecker } from '../../../checkers/verdict.ts';
import { hasFinalState } from './final-state.ts';
import type { FinishedRun } from './finished-run.ts';
import { claimVerdicts } from './replication.ts';
import { Results, type Verdicts } from './results.ts';
import { addOperationsServed } from './service.ts';
import { measuredRun, starvationExcuse } from './starvation.ts';

/** Those outside the history. It changes nothing in the run, and costs little while there is no violation. */
export function observedViolations(run: FinishedRun): Verdicts {
  const { failures, service, replication } = run.watchers;
  const results = new Results();
  if (failures.broken.length > 0) results.add('invariants', invariants(failures.broken).check([]));
  if (failures.crashes.length > 0) results.add('crashes', crashes(failures.crashes).check([]));
  const differs = replication.digests.proven !== null || run.end.replicas.valid === false;
  if (service.hasStalled() || differs || replication.brokenTermClaims().length > 0) {
    results.addAll(claimVerdicts(run, undefined));
    addOperationsServed(results, run, null);
    if (run.cluster.kind !== 'sim') results.excuse(starvationExcuse(measuredRun(run)));
  }
  return Object.fromEntries(Object.entries(results.verdicts()).filter(([, { valid }]) => valid === false));
}

/** Whether a checker of the workload rejects the history of a run whose final reads are complete. It is costly. */
export function hasInvalidFinalHistory(run: FinishedRun): boolean {
  if (!hasFinalState(run)) return false;
  const results = new Results();
  for (const checker of run.requirements.checkers) {
    // The run has watched for the violations of that checker.
    if (checker.watch !== undefined && run.rules.checksIncrementally) continue;
    try {
      results.add(checker.name, runChecker(checker, run.history));
    } catch {
      // The final check reports the error.
    }
  }
  if (run.cluster.kind !== 'sim') results.excuse(starvationExcuse(measuredRun(run)));
  return Object.values(results.verdicts()).some(({ valid }) => valid === false);
}
