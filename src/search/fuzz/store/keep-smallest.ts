/** Stores the minimal or the first schedule of a failure as a run with a report. It works in any thread. */

import { messageOf } from '../../../core/errors.ts';
import { systemUnderTestOf } from '../../../runner/resolve/extensions.ts';
import { executeAndStore, type RunSummary } from '../../../runner/store/execute-and-store.ts';
import { silentObserver } from '../../../runner/execute/run-events.ts';
import type { RunPlan } from '../../../store/plan.ts';

export interface KeptSmallest {
  /** What is wrong with the run; null if it failed again as expected. */
  readonly problem: string | null;
  readonly failures: NonNullable<RunSummary['failures']>;
  /** The error that kept some of its files from being written. */
  readonly lost?: { readonly problem: unknown };
}

/** Repeats the run in order to store it. */
export async function keepSmallest(plan: RunPlan, directory: string, followsValues = true): Promise<KeptSmallest> {
  const {
    lost,
    broke,
    valid,
    failures = [],
  } = await executeAndStore(plan, await systemUnderTestOf(plan), { directory }, silentObserver, {
    confirms: true,
    followsValues,
  });
  const what = plan.course.kind === 'drawn' ? 'its first seed' : 'its minimal schedule';
  const problem =
    broke !== null
      ? `${what} broke when it was run again: ${messageOf(broke)}`
      : valid === false
        ? null
        : `${what} did not fail when it was run again: runs may differ (--check-determinism)`;
  return { problem, failures, ...(lost === undefined ? {} : { lost: { problem: lost.problem } }) };
}
