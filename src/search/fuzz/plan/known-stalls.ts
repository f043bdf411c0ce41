/**
 * The strategy that tells runs which disagreements of replicas the campaign has confirmed. Waiting for a minute each time
 * would take much of its budget. A short wait only adds a run to a class that already has its examples.
 */

import { checkOf } from '../../../runner/check/failures.ts';
import { withVersion } from '../../../store/plan-version.ts';
import type { Draw, LearningStrategy } from './strategy.ts';

/** A class has to be the first failure of this many runs, each of which has waited in full. */
const confirmations = 2;

/** Adds to the plans that `inner` proposes. */
export function knownStalls(draw: Draw, inner?: LearningStrategy): LearningStrategy {
  const counts = new Map<string, number>();
  return {
    isUrgent: true,
    next(seed) {
      const proposed = inner?.next(seed) ?? null;
      const known = [...counts].filter(([, runs]) => runs >= confirmations).map(([failure]) => failure);
      if (known.length === 0) return proposed;
      const plan = proposed ?? draw(seed);
      if (plan.course.kind !== 'drawn') return proposed;
      return withVersion({ ...plan, course: { ...plan.course, knownStalls: known } });
    },
    observe(result, unplanned) {
      inner?.observe(result, unplanned);
      const failure = result.failures[0]?.failure ?? '';
      if (checkOf(failure) === 'replicas-agree') counts.set(failure, 1 + (counts.get(failure) ?? 0));
    },
  };
}
