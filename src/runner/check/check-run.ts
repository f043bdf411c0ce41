/** Checks a finished run, whose cluster has been removed: collects all verdicts, and derives its failures from them. */

import type { Check } from '../../../checkers/checks.ts';
import { neverReturns } from '../../../checkers/hung-calls.ts';
import { noResponse } from '../../../checkers/server-errors.ts';
import { isModelFree } from '../../definitions/operations/promises.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { History } from '../../history/operation.ts';
import { mayMatchCheck } from '../../store/acceptance.ts';
import type { Compared } from '../../store/compared.ts';
import type { RunPlan } from '../../store/plan.ts';
import { ownWorkload } from '../../workloads/service/workload.ts';
import { withLastHarm } from './bad-disk.ts';
import { applyCheckTable } from './check-table.ts';
import { failureOf, failuresOf, leadingWith, type RunFailure } from '../../store/failures.ts';
import type { FinishedRun } from './finished-run.ts';
import type { RacesOutcome } from './races/check-races.ts';
import { checkInvariants } from './reexecution.ts';
import { Results, type Verdicts } from './results.ts';
import { checksOf } from './run-checks.ts';
import { notServed } from '../watch/service/operations.ts';
import { progressVerdict } from './service.ts';
import { withUnsupported } from './unsupported-calls.ts';

export interface CheckedRun {
  /** By name, the results of the checks that had something to judge. */
  readonly verdicts: Verdicts;
  /** Each claim, assertion, checker and kind of fault, also those that were not checked. */
  readonly checks: readonly Check[];
  /** One for each class, the most informative first; empty if all checks passed. */
  readonly failures: readonly RunFailure[];
  /** Why the verdict is unknown; null if it is known. */
  readonly unknown: string | null;
  /** Why it would be unknown if all failures were accepted. */
  readonly unknownIfAccepted: string | undefined;
  /** For a service without a model: how its trials compared with sequential calls. */
  readonly compared?: Compared;
  /** For such a service, by class of failure: the run that has confirmed it. */
  readonly confirmed?: ReadonlyMap<string, Confirmation>;
  /** By checker, ms of real time. */
  readonly tookMs: Readonly<Record<string, number>>;
}

/** What shrinking needs of a run that has confirmed a failure. */
export interface Confirmation {
  readonly failures: readonly RunFailure[];
  readonly verdicts: Verdicts;
  readonly history: History;
  readonly listed: () => RunPlan;
  readonly trialStartsMs: number[];
}

/** These checks fail if nodes stop serving or catching up. */
export const livenessChecks = ['progress', 'majority-progress', 'operations-served', 'replicas-agree'];

/** Failure kinds that are based on unsuccessful operations, not on a wrong result. */
export const isStall = (kind: string): boolean =>
  ['no-progress', 'stuck'].includes(kind) ||
  [noResponse, neverReturns, notServed].some((start) => kind.startsWith(start));

/** What the checks need from the stage that executes runs. */
interface Executor {
  /** The run as a listed plan. */
  readonly listed: () => RunPlan;
  /** Executes another plan, to confirm a suspected race. */
  readonly confirm: (plan: RunPlan) => Promise<Confirmation>;
  /** No further run is needed, and the checkers begin. */
  readonly onChecking: () => void;
}

/** Rejects if a mistake in the user's client stalled the run. */
export async function checkRun(run: FinishedRun, executor: Executor): Promise<CheckedRun> {
  const races = await checkRaces(run, executor);
  executor.onChecking();
  const results = new Results();
  await addReexecution(results, run);
  results.addAll(races?.verdicts ?? {});
  applyCheckTable(results, run);

  const checked = results.verdicts();
  // The replay of a failure is about that failure, whatever else it shows.
  const verdicts = run.plan.found === undefined ? checked : leadingWith(run.plan.found.failure, checked);
  const failures = failuresOfRun(run, verdicts);
  throwClientMistake(run, failures);
  return {
    verdicts,
    checks: checksOf(run, results.listed()),
    failures,
    unknown: failures.length > 0 ? null : whyUnknown(checked),
    unknownIfAccepted: failures.length > 0 ? undecidedHistory(run, checked) : undefined,
    ...omitUndefined({ compared: races?.compared, confirmed: races?.confirmed }),
    tookMs: results.tookMs,
  };
}

/** Null unless the service is its own specification. */
async function checkRaces(run: FinishedRun, { listed, confirm }: Executor): Promise<RacesOutcome<Confirmation> | null> {
  const { system, workload } = run.underTest;
  const applies = isModelFree(system.promises) && ownWorkload(system) === workload;
  if (!applies || run.hooks.races === 'skip') return null;
  const { checkWithoutModel } = await import('./races/check-races.ts');
  return checkWithoutModel(run, listed, confirm);
}

/** The verdict on the invariants of a protocol on a real cluster. */
async function addReexecution(results: Results, { underTest: { system }, cluster, time }: FinishedRun): Promise<void> {
  const began = performance.now();
  const invariants = await checkInvariants({ system, cluster, startMs: time.startMs() });
  if (invariants === null) return;
  results.add('invariants', invariants);
  results.tookMs['invariants'] = Math.round(performance.now() - began);
}

function failuresOfRun(run: FinishedRun, verdicts: Verdicts): RunFailure[] {
  const stallKind = progressVerdict(run)?.kind;
  return Object.entries(verdicts)
    .flatMap(([name, verdict]) => {
      if (verdict.valid !== false) return [];
      if (name === 'progress' && stallKind !== undefined) return [{ ...failureOf(name, verdict), kind: stallKind }];
      // If the run of a protocol ends at its first violation, the others of the same checker have the same cause.
      return run.supports.runPrograms || run.rules.onViolation === 'continue' || mayBeAccepted(run, name)
        ? failuresOf(name, verdict)
        : [failureOf(name, verdict)];
    })
    .map((one) => ({
      ...one,
      reason: withUnsupported(withLastHarm(run, one.reason), one.check, run.cluster.native?.()),
    }));
}

/** Then the first finding of a workload's checker must not hide its others. */
const mayBeAccepted = ({ rules, requirements }: FinishedRun, check: string): boolean =>
  requirements.checkers.some(({ name }) => name === check) &&
  rules.endsEarly?.accepted.some((pattern) => mayMatchCheck(pattern, check)) === true;

/** A client that only throws makes no progress, however well the system works. */
function throwClientMistake({ cluster }: FinishedRun, failures: readonly RunFailure[]): void {
  const isStalled = failures.length > 0 && failures.every(({ kind }) => isStall(kind));
  const mistake = isStalled ? (cluster.clients?.mistakes?.stalling() ?? null) : null;
  if (mistake !== null) throw mistake;
}

function whyUnknown(verdicts: Verdicts): string | null {
  const undecided = Object.values(verdicts).find(({ valid }) => valid === 'unknown');
  return undecided === undefined ? null : (undecided.reason ?? 'a checker could not decide');
}

/** A run that a failure has ended early is too short for many checkers. */
function undecidedHistory({ requirements, end }: FinishedRun, verdicts: Verdicts): string | undefined {
  const names = end.isComplete ? [...requirements.checkers.map(({ name }) => name), 'consistency'] : [];
  return names.map((name) => verdicts[name]).find((verdict) => verdict?.valid === 'unknown')?.reason;
}
