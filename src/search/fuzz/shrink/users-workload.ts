/**
 * Keeps shrinking from making runs that a user's workload never makes, and which its checkers may fail on a correct system.
 * Each candidate ends with the whole final phase, and keeps its keys and values. If calls may depend on each other, the
 * generator makes them again, and a candidate only says how many there are, and when.
 */

import type { History } from '../../../history/operation.ts';
import type { Outcome } from '../../../runner/execute/outcome.ts';
import { withSchedule, type ListedPlan } from '../../shrink/edits.ts';
import type { OperationRecord } from '../../../store/plan.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';

/** The final phase depends on the calls before it, so each run makes its own. */
export const withOwnFinalPhase = (plan: ListedPlan, { load }: Partial<Pick<Outcome, 'load'>>): ListedPlan =>
  withSchedule(plan, {
    operations: plan.course.operations.filter(({ atMs }) => atMs < (load?.endMs ?? Infinity)),
    settles: true,
  });

export const withGeneratedCalls = (plan: ListedPlan, { load }: Partial<Pick<Outcome, 'load'>>): ListedPlan =>
  withSchedule(plan, { generated: plan.course.generated ?? load?.options ?? { mix: {} } });

const textOf = ({ f, key, value }: OperationRecord): string => JSON.stringify([f, key, value]);

/** Whether each call of the candidate is one of the original's. */
export function keepsCalls(original: ListedPlan): (candidate: ListedPlan) => boolean {
  const known = new Set(original.course.operations.map(textOf));
  return ({ course }) => course.operations.every((operation) => known.has(textOf(operation)));
}

/** Writes the calls that the generator has made into the records, for those who read the plan. */
export function withCallsOf(plan: ListedPlan, history: History): ListedPlan {
  const calls = history.filter(({ type, process }) => type === 'invoke' && process !== 'nemesis');
  const operations = plan.course.operations
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ atMs, thread, ...listed }, i): OperationRecord => {
      const { f, key, value } = calls[i] ?? listed;
      return omitUndefined({ atMs, thread, f, key, value });
    });
  return withSchedule(plan, { operations });
}
