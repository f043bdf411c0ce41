/** Checks a finished run, whose cluster has been removed: collects all verdicts, and derives its failures from them. */

import { neverReturns } from '../../../checkers/hung-calls.ts';
import { noResponse } from '../../../checkers/server-errors.ts';
import { judge, type Checker, type Verdict } from '../../../checkers/verdict.ts';
import { count } from '../../../reports/format/values.ts';
import { isModelFree } from '../../../systems/operations/promises.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { History } from '../../history/operation.ts';
import type { RunPlan } from '../../store/plan.ts';
import { ownWorkload } from '../../workloads/service/workload.ts';
import { failureOf, failuresOf, leadingWith, type RunFailure } from './failures.ts';
import { noteUnsupported, withUnsupported } from './unsupported-calls.ts';
import { Results, type Verdicts } from './results.ts';
import { messageWithPlace } from '../../core/user-code.ts';
import type { Judged } from './races/judge-run.ts';
import type { Run } from '../execute/run.ts';
import { checkInvariants } from './reexecution.ts';
import { notServed } from './service/operations.ts';
import { claimVerdicts } from './replication/verdicts.ts';
import { cutoffVerdict } from './cutoff.ts';
import { checksOf } from './run-checks.ts';
import { withLastHarm } from './bad-disk.ts';
import { errorCheckers, historyCheckers } from './history-checkers.ts';
import { finalReadsVerdict } from './final-reads.ts';
import { measuredRun, noteStarvation } from './starvation.ts';
import { verdictsWithoutFaults } from './without-faults.ts';
import { withStatements } from './statements.ts';
import { finalStateExcuse, hasFinalState } from './final-state.ts';
import { addOperationsServed, progressVerdict, withFinalOutage } from './service/verdicts.ts';
import { demandsOf } from '../resolve/demands.ts';
import { aboutLimit } from './limit-advice.ts';
import { settingsVerdict } from './settings.ts';
import { mayMatchCheck } from '../../store/acceptance.ts';

/** What shrinking needs of a run that has confirmed a failure. */
export interface Confirmation {
  readonly failures: readonly RunFailure[];
  readonly verdicts: Readonly<Record<string, Verdict>>;
  readonly history: History;
  readonly listed: () => RunPlan;
  readonly trialStartsMs: number[];
}

export type CheckedRun = Awaited<ReturnType<typeof checkRun>>;

/** These checks fail if nodes stop serving or catching up. */
export const livenessChecks = ['progress', 'majority-progress', 'operations-served', 'replicas-agree'];

/** Failure kinds that are based on unsuccessful operations, not on a wrong result. */
export const isStall = (kind: string): boolean =>
  ['no-progress', 'stuck'].includes(kind) ||
  [noResponse, neverReturns, notServed].some((start) => kind.startsWith(start));

/** What it takes to confirm a suspected race. */
interface Rerun {
  readonly listed: () => RunPlan;
  /** Executes another plan. */
  readonly confirm: (plan: RunPlan) => Promise<Confirmation>;
}

/** Rejects if a mistake in the user's client stalled the run. */
export async function checkRun(run: Run, rerun: Rerun) {
  const races = await checkRaces(run, rerun);
  const operations = run.notes.log.history.callCount;
  run.emit({ kind: 'phase', phase: 'check', detail: count(operations, 'operation') });
  const invariants = await reexecute(run);
  const results = new Results(invariants.verdicts);
  results.addAll(races?.verdicts ?? {});
  const { tookMs, ...result } = judgeRun(run, results);
  // A client that only throws makes no progress, however well the system works.
  const isStalled = result.failures.length > 0 && result.failures.every(({ kind }) => isStall(kind));
  const mistake = isStalled ? (run.cluster.clients?.mistakes?.stalling() ?? null) : null;
  if (mistake !== null) throw mistake;
  return {
    ...result,
    ...omitUndefined({ compared: races?.compared, confirmed: races?.confirmed }),
    /** By checker, ms of real time. */
    tookMs: { ...invariants.tookMs, ...tookMs },
  };
}

/** Null unless the service is its own specification. */
async function checkRaces(run: Run, { listed, confirm }: Rerun): Promise<Judged<Confirmation> | null> {
  const { system, workload } = run.subject;
  const applies = isModelFree(system.promises) && ownWorkload(system) === workload;
  if (!applies || run.hooks.races === 'skip') return null;
  const { judgeWithoutModel } = await import('./races/judge-run.ts');
  return judgeWithoutModel(run, listed, confirm);
}

interface TimedVerdicts {
  readonly verdicts: Verdicts;
  readonly tookMs: Readonly<Record<string, number>>;
}

/** The verdict on the invariants of a protocol on a real cluster; empty for other runs. */
async function reexecute({ subject: { system }, cluster, time }: Run): Promise<TimedVerdicts> {
  const began = performance.now();
  const invariants = await checkInvariants({ system, cluster, startMs: time.startMs() });
  if (invariants === null) return { verdicts: {}, tookMs: {} };
  return { verdicts: { invariants }, tookMs: { invariants: Math.round(performance.now() - began) } };
}

/** Adds the results of all other checks. Their order is that of the failures. */
function judgeRun(run: Run, results: Results) {
  const { plan, cluster, hooks, notes } = run;
  const progress = progressVerdict(run);
  const tookMs: Record<string, number> = {};
  const check = (checker: Checker): void => {
    const began = performance.now();
    const excuse = hasFinalState(run) ? undefined : finalStateExcuse(checker);
    results.add(checker.name, verdictOf(run, checker), { excuse });
    tookMs[checker.name] = Math.round(performance.now() - began);
  };
  historyCheckers(withBudgetForLength(run)).forEach(check);
  results.add('progress', progress);
  errorCheckers(run).forEach(check);
  results.addAll(verdictsWithoutFaults(run));
  results.addAll(claimVerdicts(run, progress));
  results.add('final-reads', finalReadsVerdict(run), { isQuiet: true });
  addOperationsServed(results, run, progress);
  results.add('undeclared-refusals', notes.service.refusals.verdict());
  results.add('recovery-time', notes.service.slow.verdict());
  results.add('error-rate', notes.service.reliability.verdict());
  results.annotate((verdict, name) => aboutLimit(run, name, verdict));
  if (hooks.signal?.aborted === true) results.add('interrupted', interrupted);
  if (cluster.kind !== 'sim') noteStarvation(results, measuredRun(run));
  // Any process is busy on a starved machine, which has its own note.
  if (!results.has('machine')) results.add('rate', notes.end.rate);
  noteUnsupported(results, cluster.native?.());
  if (run.cutoff.record !== null) results.add('limits', cutoffVerdict(run.cutoff.record, plan));
  const checks = checksOf(run, results.all());
  results.add('settings', settingsVerdict(run));
  results.add('logged-exceptions', notes.exceptions.verdict());
  results.add('command-errors', run.faults.commands.verdict(run.faults.target.records));
  const checked = results.verdicts();
  const ordered = plan.found === undefined ? checked : leadingWith(plan.found.failure, checked);
  const failures = failuresOfRun(run, ordered, progress?.kind);
  const undecided = Object.values(checked).find(({ valid }) => valid === 'unknown');
  return {
    /** Of the checkers that had something to judge. */
    verdicts: ordered,
    checks,
    /** One for each class, the most informative first; empty if all checks passed. */
    failures,
    /** Why the verdict is unknown; null if it is known. */
    unknown: failures.length > 0 || undecided === undefined ? null : (undecided.reason ?? 'a checker could not decide'),
    /** Why it would be unknown if all failures were accepted. */
    unknownIfAccepted: failures.length > 0 ? undecidedHistory(run, checked) : undefined,
    tookMs,
  };
}

/** A run that a failure has ended early is too short for many checkers. */
function undecidedHistory({ demands, notes }: Run, verdicts: Verdicts): string | undefined {
  const names = notes.end.isComplete ? [...demands.checkers.map(({ name }) => name), 'consistency'] : [];
  return names.map((name) => verdicts[name]).find((verdict) => verdict?.valid === 'unknown')?.reason;
}

function verdictOf(run: Run, checker: Checker): Verdict {
  const { hooks, notes } = run;
  let verdict: Verdict;
  try {
    verdict = withStatements(judge(checker, notes.log.history), notes.log.statements);
  } catch (thrown) {
    if (hooks.onCheckerError === undefined) throw thrown;
    hooks.onCheckerError(thrown);
    verdict = { valid: 'unknown', reason: `the checker threw an error: ${messageWithPlace(thrown)}` };
  }
  if (checker.name === 'availability') return withFinalOutage(run, verdict);
  return withKnownViolation(verdict, notes.live?.watchedViolation(checker.name));
}

/** A violation that a checker has found before stays, even if the checker now misses it or runs out of time. */
export function withKnownViolation(verdict: Verdict, known: Verdict | undefined): Verdict {
  // A violation in a history that the checker does not understand proves nothing.
  return known?.valid !== false || verdict.valid === false || verdict.objectedAt !== undefined ? verdict : known;
}

/** A checker's time budget is for this many calls, and grows with a longer run. */
const callsPerBudget = 1e6;

export const budgetsFor = (calls: number): number => Math.max(1, Math.ceil(calls / callsPerBudget));

function withBudgetForLength(run: Run): Run {
  const { plan, subject, cluster, demands, notes } = run;
  const budgets = budgetsFor(notes.log.history.callCount);
  return budgets <= 1 ? run : { ...run, demands: demandsOf(plan, subject, budgets * demands.budgetMs, cluster.tests) };
}

function failuresOfRun(run: Run, verdicts: Verdicts, stuck: string | undefined): RunFailure[] {
  return Object.entries(verdicts)
    .flatMap(([name, verdict]) => {
      if (verdict.valid !== false) return [];
      if (name === 'progress' && stuck !== undefined) return [{ ...failureOf(name, verdict), kind: stuck }];
      // If the run of a protocol ends at its first violation, the others of the same checker have the same cause.
      return run.can.runPrograms || run.rules.onViolation === 'continue' || mayBeAccepted(run, name)
        ? failuresOf(name, verdict)
        : [failureOf(name, verdict)];
    })
    .map((one) => ({ ...one, reason: withUnsupported(withLastHarm(run, one.reason), run.cluster.native?.()) }));
}

/** Then the first finding of a workload's checker must not hide its others. */
const mayBeAccepted = ({ rules, demands }: Run, check: string): boolean =>
  demands.checkers.some(({ name }) => name === check) &&
  rules.endsEarly?.accepted.some((pattern) => mayMatchCheck(pattern, check)) === true;

/** The verdict for the part of an interrupted run that did not happen. */
const interrupted: Verdict = { valid: 'unknown', reason: 'the run was interrupted before its end' };
