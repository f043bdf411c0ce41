/** Looks for violations while the clients run: reports those of a test at once, and aborts a run that need not go on. */

import { hasFatalHistory } from '../../watch/early-end.ts';
import { observedViolations } from '../../check/observed.ts';
import type { Watcher } from '../../watch/watcher.ts';
import type { Run } from '../run.ts';
import { delayedAbort } from './aborts.ts';

/** These have rules of their own, which apply at their events. */
const ofNodeEvents = ['crashes', 'invariants'];

export function violationWatch(run: Run): Watcher | null {
  const { rules, time, history, abort } = run;
  const { live } = run.watchers;
  if (live === null) return null;
  const isHistoryInvalid = (): boolean => live.look(time.nowMs() / 1000);
  // The full checkers give the verdict, so they confirm what the incremental ones suspect. Otherwise a run that was cut short could pass.
  const isConfirmed = (): boolean => hasFatalHistory(run, history);
  if (!rules.checksIncrementally) return delayedAbort(run, isHistoryInvalid, isConfirmed);
  return {
    poll() {
      const hasOtherViolation = recordViolations(run).some((check) => !ofNodeEvents.includes(check));
      if ((isHistoryInvalid() || hasOtherViolation) && rules.onViolation === 'stop') abort.request();
    },
    stop: () => void recordViolations(run),
  };
}

/** Stores the new violations of a test. Returns the checks that have failed so far, apart from the checkers of its history. */
export function recordViolations(run: Run): readonly string[] {
  const { rules, watchers, time } = run;
  if (watchers.live === null || !rules.checksIncrementally) return [];
  const violations = observedViolations(run);
  watchers.live.observe(violations, time.nowMs() / 1000);
  return Object.keys(violations);
}
