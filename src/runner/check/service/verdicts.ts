/** The verdicts on service of a finished run. */

import { recoveryAdvice } from '../../../../checkers/availability.ts';
import { notChecked, type Verdict } from '../../../../checkers/verdict.ts';
import { count, duration } from '../../../history/format.ts';
import { trialsOf } from '../../../store/plan.ts';
import type { Run } from '../../execute/run.ts';
import { mayBeUnavailable } from '../bad-disk.ts';
import { isOutage, outageStart } from './outage-start.ts';
import type { ProgressFailure } from './progress.ts';

/** Trials make calls only now and then. */
export const isInOutage = ({ can, plan, subject, notes }: Run, fromNs: number, toNs: number): boolean =>
  can.observeService &&
  trialsOf(plan) === undefined &&
  isOutage(notes.log.history, subject.workload.background ?? [], fromNs, toNs);

/** Undefined for a run without a liveness phase. */
export function progressVerdict(run: Run): (Verdict & Partial<ProgressFailure>) | undefined {
  const { progress } = run.notes.service;
  if (progress === null) return undefined;
  const { fromMs = Infinity } = progress.phase() ?? {};
  // Such a crash explains a stall, which is then no failure of its own.
  if (run.notes.watched.crashes.some(({ atMs }) => atMs >= fromMs)) return notChecked('a node crashed after healing');
  if (run.ending.signal.aborted || fromMs === Infinity) return notChecked('the run ended early');
  const failure = mayBeUnavailable(run) ? null : progress.failure(run.time.nowMs());
  if (failure !== null || progress.hasServed()) return failure ?? { valid: true };
  return notChecked(
    mayBeUnavailable(run) ? 'a node with a bad disk has stopped' : 'clients made too few calls after healing',
  );
}

/** Undefined if the check did not apply, or if one of the other `verdicts` already reports the outage or its cause. */
export function operationsVerdict(run: Run, verdicts: Readonly<Record<string, Verdict>>): Verdict | undefined {
  const verdict = run.notes.service.operations.verdict();
  const isReported = ['crashes', 'progress', 'majority-progress'].some((name) => verdicts[name]?.valid === false);
  return isReported && verdict?.valid === false ? undefined : verdict;
}

/** Withholds the verdict of `availability` if the run ends in an outage of its updates, which successful reads hide. */
export function withFinalOutage({ plan, notes, subject, timeouts, time }: Run, verdict: Verdict): Verdict {
  const { table, timeline } = notes.service;
  if (verdict.valid !== true) return { ...verdict, ...outageStart(table, time.nowMs()) };
  if (subject.workload.updates === undefined || subject.system.availability?.(plan.settings) !== undefined)
    return verdict;
  const endNs = table.updates.attempts.reduce((last, { completion }) => Math.max(last, completion?.time ?? 0), 0);
  const fromMs = (timeline.healings[0]?.time ?? Infinity) / 1e6;
  const { late, attempts, lengthMs } = table.updates.outage({ fromMs, limitMs: timeouts.afterHealingMs }, endNs / 1e6);
  if (late === 0) return verdict;
  const { summary: _, ...evidence } = verdict;
  const reason = `after all faults had ended, none of the last ${count(attempts.length, 'update')} succeeded, in ${duration(lengthMs * 1e6)}`;
  return { ...evidence, valid: 'unknown', reason, advice: recoveryAdvice, ...outageStart(table, time.nowMs()) };
}
