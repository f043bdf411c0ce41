/** Tells a long wait at the end of a test when it can't change the verdict any more. */

import { hasInvalidFinalHistory, observedViolations } from '../../check/observed.ts';
import type { Run } from '../run.ts';
import { isHistoryInvalidSoFar } from '../watchers/live-check.ts';

/** A run that is invalid already waits only this long. */
const shortWaitMs = 10_000;

/**
 * Returns whether to give up a wait that begins now. The wait would end in a failure whose class contains `failure`, and
 * which is the better reason for the violations of the checks in `explained`.
 */
export function invalidityCheck(run: Run, failure: string, explained: readonly string[] = []): () => boolean {
  // The clock of the history stops after the last operation.
  const { clock } = run.cluster;
  const isReplayed = run.plan.found?.failure.includes(failure) === true;
  let dueMs = run.rules.checks.includes('stops-waiting') && !isReplayed ? clock.now() + shortWaitMs : Infinity;
  const hasOtherViolation = (): boolean =>
    Object.keys(observedViolations(run)).some((check) => !explained.includes(check)) || hasInvalidFinalHistory(run);
  let isFirst = true;
  return () => {
    if (clock.now() < dueMs) return false;
    dueMs += shortWaitMs;
    // A later outage is probably that of the awaited node, which would be the better reason.
    const hadViolation = isFirst && hasOtherViolation();
    isFirst = false;
    return hadViolation || isHistoryInvalidSoFar(run);
  };
}
