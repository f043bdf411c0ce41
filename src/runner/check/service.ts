/** The verdicts on service of a finished run. */

import { recoveryAdvice } from '../../../checkers/availability.ts';
import { passOn, notChecked, type Verdict } from '../../../checkers/verdict.ts';
import { count, duration } from '../../history/format.ts';
import type { FinishedRun } from './finished-run.ts';
import { mayBeUnavailable } from './bad-disk.ts';
import { isOutage, outageStart } from '../watch/service/outage-start.ts';
import { progressEndMs, type ProgressFailure } from '../watch/service/progress.ts';
import type { Results } from './results.ts';
import { availabilityOf } from '../../definitions/server.ts';

/** Trials make calls only now and then. */
export const isInOutage = (
  { supports, kind, underTest, history }: FinishedRun,
  fromNs: number,
  toNs: number,
): boolean =>
  supports.observeService &&
  kind.name !== 'trials' &&
  isOutage(history, underTest.workload.background ?? [], fromNs, toNs);

/** Undefined for a run without a liveness phase. */
export function progressVerdict(run: FinishedRun): (Verdict & Partial<ProgressFailure>) | undefined {
  const { progress } = run.watchers.service;
  if (progress === null) return undefined;
  const phase = progress.phase();
  if (phase === null) return notChecked('the run ended early');
  const failure = mayBeUnavailable(run) ? null : progress.failure(run.time.nowMs());
  // A crash explains a stall, which is then no failure of its own, but not one that was complete before it.
  const untilMs = failure === null ? Infinity : progressEndMs(phase);
  if (run.watchers.failures.crashes.some(({ atMs }) => atMs >= phase.fromMs && atMs <= untilMs))
    return notChecked('a node crashed after healing');
  if (run.abort.atMs() < untilMs) return notChecked('the run ended early');
  if (failure !== null || progress.hasServed()) return failure ?? passOn(progress.successes(), 'operation');
  return notChecked(
    mayBeUnavailable(run) ? 'a node with a bad disk has stopped' : 'clients made too few calls after healing',
  );
}

/** Adds the result of `operations-served`. An outage counts only once, so another check that reports it, or its cause, excuses it. */
export function addOperationsServed(
  results: Results,
  run: FinishedRun,
  progress: Verdict | null = progressVerdict(run) ?? null,
): void {
  const verdict = run.watchers.service.operations.verdict();
  const because = verdict?.valid === false ? reportedElsewhere(run, verdict, progress) : undefined;
  const excuse = because === undefined ? undefined : { because, apply: () => notChecked(because) };
  results.add('operations-served', verdict, { isQuiet: true, excuse });
}

/** Updates that succeed for this long after a crash show that the cluster has outlived it. */
const outlivedMs = 1000;

function reportedElsewhere(
  { watchers, rules, supports }: FinishedRun,
  outage: Verdict,
  progress: Verdict | null,
): string | undefined {
  const { failures, service } = watchers;
  const { atMs = Infinity, outageStart: start, stuckNodes = [] } = outage;
  const isOutlived = (crashMs: number): boolean =>
    rules.requiresCoverage && supports.restartAfterCrash && start !== undefined && start.fromMs > crashMs + outlivedMs;
  // A restart that fails is noticed late, and has the time at which it began.
  if (failures.crashes.some((crash) => crash.atMs <= atMs && !isOutlived(crash.atMs)))
    return 'an earlier crash explains its outage';
  const isSame = (other: Verdict | null | undefined): boolean =>
    other?.valid === false &&
    ((start !== undefined && start.fromMs === other.outageStart?.fromMs) ||
      stuckNodes.some((node) => other.stuckNodes?.includes(node)));
  const isInFailedPhase = progress?.valid === false && atMs >= (service.progress?.phase()?.fromMs ?? Infinity);
  if (isInFailedPhase || isSame(progress)) return '"progress" reports the same outage';
  const stall = service.majority?.hasStalled() === true ? service.majority.verdict() : undefined;
  return isSame(stall) ? '"majority-progress" reports the same outage' : undefined;
}

/** Withholds the verdict of `availability` if the run ends in an outage of its updates, which successful reads hide. */
export function withFinalOutage({ plan, watchers, underTest, timeouts, time }: FinishedRun, verdict: Verdict): Verdict {
  const { table, timeline } = watchers.service;
  if (verdict.valid !== true) return { ...verdict, ...outageStart(table, time.nowMs()) };
  if (underTest.workload.updates === undefined || availabilityOf(underTest.system, plan.settings) !== undefined)
    return verdict;
  const endNs = table.updates.attempts.reduce((last, { completion }) => Math.max(last, completion?.time ?? 0), 0);
  const fromMs = (timeline.healings[0]?.time ?? Infinity) / 1e6;
  const { late, attempts, lengthMs } = table.updates.outage({ fromMs, limitMs: timeouts.afterHealingMs }, endNs / 1e6);
  if (late === 0) return verdict;
  const { summary: _, ...evidence } = verdict;
  const reason = `after all faults had ended, none of the last ${count(attempts.length, 'update')} succeeded, in ${duration(lengthMs * 1e6)}`;
  return { ...evidence, valid: 'unknown', reason, advice: recoveryAdvice, ...outageStart(table, time.nowMs()) };
}
