/** Judges a stored run with today's checkers, and keeps the violations and doubts that only the live run could see. */

import { passedInRun, checkId, neverChecked, useKinds, type Check } from '../../../checkers/checks.ts';
import { crashes, invariants } from '../../../checkers/crashes.ts';
import { duplicateRows } from '../../../checkers/duplicate-rows.ts';
import { withDistinctNames } from '../../../checkers/names.ts';
import { runChecker, notApplicable, notChecked, type Checker, type Verdict } from '../../../checkers/verdict.ts';
import { claimNames } from '../../definitions/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { CompactHistory } from '../../history/compact-history.ts';
import type { RunPlan } from '../../store/plan.ts';
import type { ResultsRecord, TraceRecord } from '../../store/run.ts';
import { crashOf } from '../watch/crash-record.ts';
import { finalStateExcuse, findingsIn, type WithFindings } from '../check/final-state.ts';
import { checkersOfRun } from '../check/history-checkers.ts';
import { withKnownViolation, budgetsFor } from '../check/check-history.ts';
import { isTrial, withAlteredResults } from '../check/altered-results.ts';
import { checksOfVerdicts, missingChecksVerdict } from '../check/run-checks.ts';
import { Results, type Excuse, type Verdicts } from '../check/results.ts';
import { starvationExcuse } from '../check/starvation.ts';
import { withStatements } from '../check/statements.ts';
import type { WatchedViolation } from '../execute/watchers/live-check.ts';
import { timeoutsOf } from '../plan/timeouts.ts';
import { featuresOfPlan } from '../resolve/features.ts';
import { isClaimed } from '../resolve/claims.ts';
import { checkersOfLess, requirementsOf } from '../resolve/requirements.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';
import { healingOf } from '../../history/nemesis-record.ts';
import { withProgram } from '../../core/crash-output.ts';

export interface StoredRun {
  readonly plan: RunPlan;
  readonly underTest: SystemUnderTest;
  readonly history: CompactHistory;
  /** At least its crashes and violations. */
  readonly trace: readonly TraceRecord[];
  /** What the run itself has written; null if it was killed. */
  readonly original: ResultsRecord | null;
  /** The violations that the run had stored before it was killed. */
  readonly violations: Verdicts;
}

type Parts = ReturnType<typeof partsOf>;

const partsOf = (run: StoredRun, budgetMs: number) => ({
  ...run,
  rules: run.plan.rules,
  timeouts: timeoutsOf(run.underTest.system),
  supports: featuresOfPlan(run.plan, run.underTest),
  requirements: requirementsOf(run.plan, run.underTest, budgetMs * budgetsFor(run.history.callCount)),
  earlier: run.original?.checkers ?? run.violations,
  /** The run was neither killed nor broken, except by a checker, so it has judged what it saw. */
  wasChecked: run.original !== null && (run.original.end !== undefined || !('run' in run.original.checkers)),
  isComplete: isComplete(run),
});

/** If the results don't record the end, an invalid run may have ended at its violation. */
function isComplete({ original, plan, history }: StoredRun): boolean {
  if (original === null) return false;
  const { end, checkers, valid } = original;
  if (end !== undefined) return end.isComplete;
  if ('interrupted' in checkers || 'run' in checkers) return false;
  return valid !== false || (plan.rules.onViolation === 'continue' && healingOf(history) !== undefined);
}

/** `budgetMs` is for each checker and million calls, as in a run. */
export function checkStored(stored: StoredRun, budgetMs: number) {
  const run = partsOf(stored, budgetMs);
  const { fresh, tookMs } = repeatChecks(run);
  const results = new Results();
  if (run.original === null)
    results.add('interrupted', {
      valid: 'unknown',
      reason: 'the run was killed before its verdict, or is still running',
    });
  // The earlier order stays, since the first violation gives the run its reason.
  for (const name of new Set([run.earlier, fresh].flatMap(Object.keys))) {
    const isOutdated = name === 'required-checks' || (name === 'run' && run.wasChecked);
    if (Object.hasOwn(fresh, name)) results.add(name, fresh[name]);
    else if (!isOutdated) results.add(name, run.earlier[name], { isQuiet: true });
  }
  const repeated = triedAgain(run, fresh);
  const live = liveChecks(run, fresh, repeated);
  addCoverage(results, run, [...repeated, ...live]);
  return { verdicts: results.verdicts(), checks: [...repeated, ...live.map(withoutPass)], tookMs };
}

/** The user may have corrected a checker that objected to nothing, or have broken one. */
function triedAgain(run: Parts, fresh: Verdicts): readonly Check[] {
  const checks = checksOfVerdicts(run, fresh);
  return run.isComplete && run.rules.requiresCoverage ? withAlteredResults(checks, run, fresh) : checks;
}

/** The results that take the place of the run's own. */
function repeatChecks(run: Parts) {
  const results = new Results(run.wasChecked ? {} : verdictsOfTrace(run));
  const tookMs: Record<string, number> = {};
  for (const checker of repeatableCheckers(run)) {
    const began = performance.now();
    results.add(checker.name, checkAgain(run, checker), { excuse: unsettledExcuse(run, checker) });
    tookMs[checker.name] = Math.round(performance.now() - began);
  }
  if ('machine' in run.earlier) results.excuse(storedStarvationExcuse(run));
  for (const name of withdrawnCheckers(run).filter((one) => !results.has(one)))
    results.add(name, notApplicable('it does not apply to the consistency that the system now promises'));
  return { fresh: results.listed(), tookMs };
}

/** The run's checkers that belong to another consistency model than the present one. */
function withdrawnCheckers({ underTest, requirements, earlier }: Parts): readonly string[] {
  const all = underTest.workload.checkers(0);
  const variants = [all, checkersOfLess(all, { mayLose: false })].flatMap(withDistinctNames);
  const names = new Set([...variants.map(({ name }) => name), ...(requirements.isPlaced ? [] : ['consistency'])]);
  return [...names].filter((name) => name in earlier && requirements.checkers.every((one) => one.name !== name));
}

function repeatableCheckers(run: Parts): readonly Checker[] {
  const { plan, history, original, earlier } = run;
  const all = checkersOfRun(run, {
    history,
    crashes: [],
    broken: null,
    invariants: { polled: null, assertions: [] },
    restarts: {},
    hasStatements: duplicateRows.name in earlier,
    stoppedNodes: original?.end?.stoppedNodes ?? [],
  });
  const lacksStoppedNodes = plan.badDisk !== undefined && run.isComplete && original?.end === undefined;
  // Only the live run knows whether its last outage was excused, and a share of successes is promised for a whole run.
  const leftOut = [
    'crashes',
    'availability',
    ...(run.isComplete ? [] : ['successes']),
    ...(lacksStoppedNodes ? ['consistency'] : []),
  ];
  return all.filter(({ name }) => !leftOut.includes(name));
}

function checkAgain({ history, earlier }: Parts, checker: Checker): Verdict {
  const before: WatchedViolation | undefined = earlier[checker.name];
  const sql = (before === undefined ? [] : findingsIn(before)).flatMap((finding) => finding.sql ?? []);
  const found = withStatements(
    runChecker(checker, history),
    new Map(sql.map((one) => [one.operation, one.statements])),
  );
  // Only a checker that passes the history refutes its earlier violation.
  const isRefuted = found.valid === true && (before?.foundBy !== 'watch' || passesWatch(checker, history));
  return isRefuted ? found : withKnownViolation(found, before);
}

function passesWatch(checker: Checker, history: CompactHistory): boolean {
  const watcher = checker.watch?.(() => performance.now());
  if (watcher === undefined) return true;
  for (const operation of history.toArray()) watcher.record(operation);
  return watcher.violation() === null;
}

function unsettledExcuse(run: Parts, checker: Checker): Excuse | undefined {
  const { rules, earlier, original } = run;
  const hadFailed = run.wasChecked && earlier[checker.name]?.valid === false;
  const isSettled = run.isComplete || (hadFailed && original?.end === undefined && !('interrupted' in earlier));
  if (isSettled && rules.checks.includes('final-state')) return undefined;
  const excuse = finalStateExcuse(checker);
  if (earlier[checker.name]?.valid === false) return excuse;
  return { ...excuse, apply: (verdict, check) => excuse.apply(markUnsettled(run, checker, verdict), check) };
}

/** The run has stored that its machine was starved, but not when. A violation that the run did not excuse stays. */
function storedStarvationExcuse({ history, timeouts, earlier }: Parts): Excuse {
  const endMs = (history.at(-1)?.time ?? 0) / 1e6;
  const samples = [{ fromMs: 0, toMs: endMs, share: 0 }];
  const excuse = starvationExcuse({ samples, history, endMs, limitMs: timeouts.failoverMs });
  return {
    ...excuse,
    apply: (verdict, check) => (earlier[check]?.valid === false ? verdict : excuse.apply(verdict, check)),
  };
}

/** A run may have been killed during its final reads, when a message or a stale replica's update was only late. */
function markUnsettled({ underTest, requirements }: Parts, { name }: Checker, verdict: WithFindings): WithFindings {
  // Its only doubts are about final reads.
  if (name === 'updates' && verdict.valid === 'unknown') return notChecked('the run did not complete its final reads');
  const mayBeLate = (kind: string): boolean =>
    (requirements.isWeakerModel && kind === 'lost') || (underTest.workload.settledFor?.(name, kind) ?? null) !== null;
  if (!findingsIn(verdict).some(({ kind }) => mayBeLate(kind))) return verdict;
  const findings = findingsIn(verdict).map((one) =>
    mayBeLate(one.kind) ? { ...one, needsFinalState: true as const } : one,
  );
  return { ...verdict, findings };
}

/** The trace of a killed run lacks its end, so it can show a failure and never a pass. */
function verdictsOfTrace({ trace, earlier }: Parts): Verdicts {
  const ofKind = (kind: NodeEvent['kind']): readonly NodeEvent[] =>
    trace.filter((one) => one.kind === kind).map(({ time, ...one }) => ({ ...one, at: time / 1e6 }) as NodeEvent);
  const broken = ofKind('violation').map(({ name, node, at, detail, subject }) => {
    return { name, node, atMs: at, message: typeof detail === 'string' ? detail : name, ...(subject && { subject }) };
  });
  const crashed = ofKind('crash').map((event) => withProgram(crashOf(event, event.at)));
  const unseen = notChecked('the trace shows no failure, but may lack the end of the run');
  return {
    invariants: earlier['invariants'] ?? (broken.length === 0 ? unseen : invariants(broken).check([])),
    crashes: earlier['crashes'] ?? (crashed.length === 0 ? unseen : crashes(crashed).check([])),
  };
}

/** The checks that were not repeated, with the results that the run gave them. */
function liveChecks(run: Parts, fresh: Verdicts, repeated: readonly Check[]): readonly Check[] {
  const { original, earlier } = run;
  if (!run.wasChecked) {
    const needsRun = notChecked('only the live run can check that');
    const claims = claimNames.filter((name) => isClaimed(run.underTest.system, name));
    const failed = Object.keys(earlier).filter((name) => earlier[name]?.valid === false && !(name in fresh));
    const names = ['availability', 'progress', 'final-reads', ...claims, ...failed];
    return checksOfVerdicts(run, Object.fromEntries(names.map((name) => [name, earlier[name] ?? needsRun])));
  }
  // A part that the run could not check may be missing from the history, as a test command that never started is.
  const parts = Object.keys(fresh).flatMap((name) => earlier[name]?.checks ?? []);
  const outdated = parts.filter(({ status, kind }) => status !== 'not-checked' || kind === 'checker');
  const again = Object.keys(fresh)
    .filter((name) => fresh[name]?.valid === true)
    .map((name) => ({ kind: 'checker', name }) as const);
  const replaced = new Set([...repeated, ...again, ...outdated].map(checkId));
  return (original?.checks ?? checksOfVerdicts(run, asPassedInRun(earlier))).filter(
    (check) => !replaced.has(checkId(check)) && !isTrial(check),
  );
}

/** For results without a list of checks, which don't say what a pass rests on. */
const asPassedInRun = (verdicts: Verdicts): Verdicts =>
  Object.fromEntries(
    Object.entries(verdicts).map(([name, one]) => [name, { passEvidence: passedInRun.evidence, ...one }]),
  );

/** That a fault took effect, or that a method was called, is a fact of the run, and no verdict. */
const withoutPass = (check: Check): Check =>
  check.status === 'passed' && check.kind !== 'fault' && !useKinds.includes(check.kind)
    ? {
        ...check,
        isRequired: false,
        status: 'not-checked',
        reason: 'only the live run can check that, where it passed',
      }
    : check;

/** Withholds a pass from a run that has not reached its end, or has not made a required check. */
function addCoverage(results: Results, run: Parts, checks: readonly Check[]): void {
  const { original, rules } = run;
  // An invalid result is no reason to leave this out, since it may be accepted.
  if (original === null || Object.values(results.verdicts()).some(({ valid }) => valid === 'unknown')) return;
  const isInvalid = Object.values(results.verdicts()).some(({ valid }) => valid === false);
  if (isInvalid && !run.isComplete) return;
  if (!run.isComplete) {
    const reason = 'the checkers no longer find the violation at which the run may have ended early';
    results.add('final-reads', { valid: 'unknown', reason, advice: 'Run the test again.' });
    return;
  }
  // A run of a series has left its missing checks to the other runs, and a violation may have prevented them.
  const waived =
    original.valid === true || (isInvalid && !('required-checks' in run.earlier))
      ? neverChecked(original.checks ?? []).map(checkId)
      : [];
  const missing = rules.requiresCoverage
    ? missingChecksVerdict(checks.filter((one) => !waived.includes(checkId(one))))
    : null;
  results.add('required-checks', missing);
}
