/**
 * The strategy that tells runs which disagreements of replicas the campaign has confirmed. Waiting for a minute each time
 * would take much of its budget. A short wait only adds a run to a class that already has its examples.
 */

import { checkOf } from '../../../store/failures.ts';
import type { Draw, LearningStrategy } from './strategy.ts';
import { withDrawnFields } from '../../../store/plan.ts';

/** A class has to be the first failure of this many runs, each of which has waited in full. */
const confirmations = 2;

export function knownStalls(draw: Draw): LearningStrategy {
  const counts = new Map<string, number>();
  return {
    isUrgent: true,
    next(seed, proposed) {
      const known = [...counts].filter(([, runs]) => runs >= confirmations).map(([failure]) => failure);
      if (known.length === 0) return null;
      return withDrawnFields(proposed ?? draw(seed), { knownStalls: known });
    },
    observe(result) {
      const failure = result.failures[0]?.failure ?? '';
      if (checkOf(failure) === 'replicas-agree') counts.set(failure, 1 + (counts.get(failure) ?? 0));
    },
  };
}
