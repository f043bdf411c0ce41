/** Limits how long a check keeps the main thread, and lets Ctrl-C end it. */

import type { Context } from 'node:vm';
import { isObject } from '../../core/json.ts';
import { Interrupted } from '../interrupt.ts';
import { OverBudget } from './read-within.ts';

/** Checkers end by themselves soon after their budget. This is when one that has not is stopped, from its start. */
export const overdueMs = (timeBudgetMs: number): number => timeBudgetMs + Math.max(0.75 * timeBudgetMs, 1000);

/** The longest time that timers can wait. */
export const timerMsMax = 2 ** 31 - 1;

let context: Context | undefined;

/**
 * Null if `work` was stopped after `timeoutMs`. Throws an Interrupted at Ctrl-C: the handlers of signals can't run while
 * `work` does, and a user's code may never return.
 */
export function withTimeout<Result>(work: () => Result, timeoutMs: number): Result | null {
  const { createContext, runInContext } = process.getBuiltinModule('node:vm');
  context ??= createContext();
  context['work'] = work;
  const timeout = Math.min(Math.max(1, Math.ceil(timeoutMs)), timerMsMax);
  try {
    return runInContext('work()', context, { timeout, breakOnSigint: true, displayErrors: false }) as Result;
  } catch (thrown) {
    const code = isObject(thrown) ? thrown['code'] : undefined;
    if (code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return null;
    throw code === 'ERR_SCRIPT_EXECUTION_INTERRUPTED' ? new Interrupted('interrupted by SIGINT') : thrown;
  } finally {
    context['work'] = null;
  }
}

/** The result of `work`, which has `timeBudgetMs` left. Throws OverBudget if it has to be stopped. */
export function withinBudget<Result>(work: () => Result, timeBudgetMs: number): Result {
  const result = withTimeout(work, overdueMs(timeBudgetMs));
  if (result === null) throw new OverBudget('the time budget was used up by the check; --time-budget allows more');
  return result;
}
