/** Gives the history of a finished run to its checkers. */

import { runChecker, type Checker, type Verdict } from '../../../checkers/verdict.ts';
import { messageWithPlace } from '../../core/user-code.ts';
import { requirementsOf } from '../resolve/requirements.ts';
import { finalStateExcuse, hasFinalState } from './final-state.ts';
import type { FinishedRun } from './finished-run.ts';
import { errorCheckers, historyCheckers } from './history-checkers.ts';
import type { Results } from './results.ts';
import { withFinalOutage } from './service.ts';
import { withStatements } from './statements.ts';

const callsPerBudget = 1e6;

/** A checker's time budget is for a million calls, and grows with a longer run. */
export const budgetsFor = (calls: number): number => Math.max(1, Math.ceil(calls / callsPerBudget));

export function addHistoryCheckers(results: Results, run: FinishedRun): void {
  for (const checker of historyCheckers(withBudgetForLength(run))) addChecker(results, run, checker);
}

export function addErrorCheckers(results: Results, run: FinishedRun): void {
  for (const checker of errorCheckers(run)) addChecker(results, run, checker);
}

function withBudgetForLength(run: FinishedRun): FinishedRun {
  const { plan, underTest, cluster, requirements, history } = run;
  const budgets = budgetsFor(history.callCount);
  return budgets <= 1
    ? run
    : { ...run, requirements: requirementsOf(plan, underTest, budgets * requirements.budgetMs, cluster.tests) };
}

function addChecker(results: Results, run: FinishedRun, checker: Checker): void {
  const began = performance.now();
  const excuse = hasFinalState(run) ? undefined : finalStateExcuse(checker);
  results.add(checker.name, verdictOf(run, checker), { excuse });
  results.tookMs[checker.name] = Math.round(performance.now() - began);
}

function verdictOf(run: FinishedRun, checker: Checker): Verdict {
  const { hooks, history, statements, watchers } = run;
  let verdict: Verdict;
  try {
    verdict = withStatements(runChecker(checker, history), statements);
  } catch (thrown) {
    if (hooks.onCheckerError === undefined) throw thrown;
    hooks.onCheckerError(thrown);
    verdict = { valid: 'unknown', reason: `the checker threw an error: ${messageWithPlace(thrown)}` };
  }
  if (checker.name === 'availability') return withFinalOutage(run, verdict);
  return withKnownViolation(verdict, watchers.live?.watchedViolation(checker.name));
}

/** A violation that a checker has found before stays, even if the checker now misses it or runs out of time. */
export function withKnownViolation(verdict: Verdict, known: Verdict | undefined): Verdict {
  // A violation in a history that the checker does not understand proves nothing.
  return known?.valid !== false || verdict.valid === false || verdict.objectedAt !== undefined ? verdict : known;
}
