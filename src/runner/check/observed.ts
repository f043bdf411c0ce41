/** The violations that a run in progress has seen, apart from those that checkers find in its history. */

import { crashes, invariants } from '../../../checkers/crashes.ts';
import type { FinishedRun } from './finished-run.ts';
import { claimVerdicts } from './replication.ts';
import { Results, type Verdicts } from './results.ts';
import { addOperationsServed } from './service.ts';
import { measuredRun, starvationExcuse } from './starvation.ts';

/** Changes nothing in the run, and costs little while there is no violation. */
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
