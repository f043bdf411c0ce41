/** Lets the `promise` of a workload without checkers judge its runs. */

import type { Checker } from '../../checkers/verdict.ts';
import { checkerBehind, type HistoryPromise } from './promises.ts';
import type { Workload } from './workload.ts';

export function withPromiseChecked(workload: Workload): Workload {
  if (workload.checkers(0).length > 0) return workload;
  const checkers: Workload['checkers'] = (budgetMs, tests, settings) => {
    const own = workload.checkers(budgetMs, tests, settings);
    return own.length > 0 ? own : [checkerBehind(workload.promise, budgetMs) ?? asChecker(workload.promise)];
  };
  // The workload may be an instance of a class.
  return Object.setPrototypeOf({ ...workload, checkers }, Reflect.getPrototypeOf(workload)) as Workload;
}

const asChecker = (promise: HistoryPromise): Checker => ({
  name: 'workload-promise',
  description: promise.statement,
  summary: () => `As the workload promises, ${promise.statement}.`,
  check(history) {
    const reason = promise.problem(history);
    return reason === null ? { valid: true } : { valid: false, reason };
  },
});
