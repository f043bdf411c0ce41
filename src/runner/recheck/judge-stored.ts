/** Judges a stored run with today's checkers, and keeps the violations and doubts that only the live run could see. */

import { checkId, neverChecked, type Check } from '../../../checkers/checks.ts';
import { crashes, invariants } from '../../../checkers/crashes.ts';
import { duplicateRows } from '../../../checkers/duplicate-rows.ts';
import { judge, notChecked, type Checker, type Verdict } from '../../../checkers/verdict.ts';
import { claimNames } from '../../../systems/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { CompactHistory } from '../../history/compact-history.ts';
import { healingOf } from '../../history/nemesis-record.ts';
import type { RunPlan } from '../../store/plan.ts';
import type { ResultsRecord, TraceRecord } from '../../store/run.ts';
import { budgetsFor } from '../check/check-run.ts';
import { crashOf } from '../check/crash-classes.ts';
import { findingsIn, withoutFinalFindings, type WithFindings } from '../check/final-state.ts';
import { checkersOfRun } from '../check/history-checkers.ts';
import { checksOfVerdicts, missingChecksVerdict } from '../check/run-checks.ts';
import { starvedVerdicts } from '../check/starvation.ts';
import { withStatements } from '../check/statements.ts';
import { rulesOf } from '../plan/rules.ts';
import { timeoutsOf } from '../plan/timeouts.ts';
import { abilitiesOfPlan } from '../resolve/abilities.ts';
import { isClaimed } from '../resolve/claims.ts';
import { demandsOf } from '../resolve/demands.ts';
import type { Subject } from '../resolve/extensions.ts';

export interface StoredRun {
  readonly plan: RunPlan;
  readonly subject: Subject;
  readonly history: CompactHistory;
  /** At least its crashes and violations. */
  readonly trace: readonly TraceRecord[];
  /** What the run itself has written; null if it was killed. */
  readonly original: ResultsRecord | null;
}

type Verdicts = Readonly<Record<string, Verdict>>;
type Parts = ReturnType<typeof partsOf>;

const partsOf = (run: StoredRun, budgetMs: number) => ({
  ...run,
  rules: rulesOf(run.plan),
  timeouts: timeoutsOf(run.subject.system),
  can: abilitiesOfPlan(run.plan, run.subject),
  demands: demandsOf(run.plan, run.subject, budgetMs * budgetsFor(run.history.callCount)),
  earlier: run.original?.checkers ?? {},
  /** The run was neither killed nor broken, so it has judged what it saw. */
  wasJudged: run.original !== null && run.original.checkers['run'] === undefined,
  isComplete: isComplete(run),
});

/** Earlier releases did not record this. Their invalid runs may have ended at the violation. */
function isComplete({ original, plan, history }: StoredRun): boolean {
  if (original === null) return false;
  const { end, checkers, valid } = original;
  if (end !== undefined) return end.isComplete;
  if ('interrupted' in checkers || 'run' in checkers) return false;
  return valid !== false || (rulesOf(plan).onViolation === 'continue' && healingOf(history) !== undefined);
}

/** `budgetMs` is for each checker and million calls, as in a run. */
export function judgeStored(stored: StoredRun, budgetMs: number) {
  const run = partsOf(stored, budgetMs);
  const fresh: Record<string, Verdict> = run.wasJudged ? {} : verdictsOfTrace(run.trace);
  const tookMs: Record<string, number> = {};
  for (const checker of repeatableCheckers(run)) {
    const began = performance.now();
    fresh[checker.name] = judgeAgain(run, checker);
    tookMs[checker.name] = Math.round(performance.now() - began);
  }
  // The earlier order stays, since the first violation gives the run its reason.
  const verdicts = Object.fromEntries(
    Object.entries({ ...run.earlier, ...fresh }).filter(([name, { valid, warning, isChecked }]) =>
      name in fresh ? isChecked !== false : name !== 'required-checks' && (valid !== true || warning !== undefined),
    ),
  );
  const repeated = checksOfVerdicts(run, fresh);
  const live = liveChecks(run, fresh, repeated);
  return {
    verdicts: withCoverage(run, verdicts, [...repeated, ...live]),
    checks: [...repeated, ...live.map(withoutPass)],
    tookMs,
  };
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

function judgeAgain(run: Parts, checker: Checker): Verdict {
  const { history, rules, earlier, original } = run;
  const before = earlier[checker.name];
  const sql = (before === undefined ? [] : findingsIn(before)).flatMap((finding) => finding.sql ?? []);
  const found = withStatements(judge(checker, history), new Map(sql.map((one) => [one.operation, one.statements])));
  const hadFailed = before?.valid === false;
  const isSettled = run.isComplete || (hadFailed && original?.end === undefined && !('interrupted' in earlier));
  const verdict =
    isSettled && rules.checks.includes('final-state')
      ? found
      : withoutFinalFindings(checker, hadFailed ? found : markUnsettled(run, checker, found));
  if (hadFailed || !('machine' in earlier)) return verdict;
  // The run has stored that its machine was starved, but not when.
  const endMs = (history.at(-1)?.time ?? 0) / 1e6;
  const starved = { samples: [{ fromMs: 0, toMs: endMs, share: 0 }], history, endMs, limitMs: run.timeouts.failoverMs };
  return starvedVerdicts({ [checker.name]: verdict }, starved)[checker.name] ?? verdict;
}

/** A run may have been killed during its final reads, when a message or a stale replica's update was only late. */
function markUnsettled({ subject, demands }: Parts, { name }: Checker, verdict: WithFindings): WithFindings {
  // Its only doubts are about final reads.
  if (name === 'updates' && verdict.valid === 'unknown') return notChecked('the run did not complete its final reads');
  if (findingsIn(verdict).length === 0) return verdict;
  const mayBeLate = (kind: string): boolean =>
    (demands.isLess && kind === 'lost') || (subject.workload.settledFor?.(name, kind) ?? null) !== null;
  const findings = findingsIn(verdict).map((one) =>
    mayBeLate(one.kind) ? { ...one, needsFinalState: true as const } : one,
  );
  return { ...verdict, findings };
}

/** The trace of a killed run lacks its end, so it can show a failure and never a pass. */
function verdictsOfTrace(trace: readonly TraceRecord[]): Verdicts {
  const ofKind = (kind: NodeEvent['kind']): readonly NodeEvent[] =>
    trace.filter((one) => one.kind === kind).map(({ time, ...one }) => ({ ...one, at: time / 1e6 }) as NodeEvent);
  const broken = ofKind('violation').map(({ name, node, at, detail, subject }) => {
    return { name, node, atMs: at, message: typeof detail === 'string' ? detail : name, ...(subject && { subject }) };
  });
  const crashed = ofKind('crash').map((event) => crashOf(event, event.at));
  const unseen = notChecked('the trace shows no failure, but may lack the end of the run');
  return {
    invariants: broken.length === 0 ? unseen : invariants(broken).check([]),
    crashes: crashed.length === 0 ? unseen : crashes(crashed).check([]),
  };
}

/** The checks that were not repeated, with the results that the run gave them. */
function liveChecks(run: Parts, fresh: Verdicts, repeated: readonly Check[]): readonly Check[] {
  const { original, earlier } = run;
  if (!run.wasJudged) {
    const needsRun = notChecked('only the live run can check that');
    const claims = claimNames.filter((name) => isClaimed(run.subject.system, name));
    return checksOfVerdicts(
      run,
      Object.fromEntries(['availability', 'progress', 'final-reads', ...claims].map((name) => [name, needsRun])),
    );
  }
  // A part that the run could not check may be missing from the history, as a test command that never started is.
  const parts = Object.keys(fresh).flatMap((name) => earlier[name]?.checks ?? []);
  const outdated = parts.filter(({ status, kind }) => status !== 'not-checked' || kind === 'checker');
  const replaced = new Set([...repeated, ...outdated].map(checkId));
  return (original?.checks ?? checksOfVerdicts(run, earlier)).filter((check) => !replaced.has(checkId(check)));
}

/** That a fault took effect is a fact of the run, and no verdict. */
const withoutPass = (check: Check): Check =>
  check.status === 'passed' && check.kind !== 'fault'
    ? {
        ...check,
        isRequired: false,
        status: 'not-checked',
        reason: 'only the live run can check that, where it passed',
      }
    : check;

/** Withholds a pass from a run that has not reached its end, or has not made a required check. */
function withCoverage(run: Parts, verdicts: Verdicts, checks: readonly Check[]): Verdicts {
  const { original, rules } = run;
  const all = Object.values(verdicts);
  const interrupted = (reason: string): Verdicts => ({ interrupted: { valid: 'unknown', reason }, ...verdicts });
  if (original === null) return interrupted('the run was killed before its verdict, or is still running');
  if (all.some(({ valid }) => valid !== true)) return verdicts;
  if (!run.isComplete) {
    const reason = 'the checkers no longer find the violation at which the run may have ended early';
    return { ...verdicts, 'final-reads': { valid: 'unknown', reason, advice: 'Run the test again.' } };
  }
  // A valid run of a series has left its missing checks to the other runs.
  const waived = original.valid === true ? neverChecked(original.checks ?? []).map(checkId) : [];
  const missing = rules.requiresCoverage
    ? missingChecksVerdict(checks.filter((one) => !waived.includes(checkId(one))))
    : null;
  return missing === null ? verdicts : { ...verdicts, 'required-checks': missing };
}
