/**
 * The strategy that completes an opening. If a failure ends a run before it has played all of its first scenarios, the
 * next suitable run that is not yet planned begins with the rest.
 */

import { scenariosOf } from '../../../runner/plan/resolve-scenarios.ts';
import { withScenarioChanges, type RunPlan } from '../../../store/plan.ts';
import type { Draw, LearningStrategy } from './strategy.ts';

/** If none of this many runs is suitable, the campaign has hardly any such runs. */
const lookAhead = 50;

/** The others check too little after a failover, or must harm only one node. */
function playsFailovers(plan: RunPlan): boolean {
  const scenarios = scenariosOf(plan);
  if (scenarios === null || plan.badDisk !== undefined || scenarios.random.length === 0) return false;
  return scenarios.checksReplicas || scenarios.faults === 'bundled';
}

export function unplayedScenarios(draw: Draw): LearningStrategy {
  /** By the seed that plays them. */
  const postponed = new Map<number, readonly string[]>();
  const firstOf = (seed: number, plan: RunPlan): readonly string[] => [
    ...new Set([...(postponed.get(seed) ?? []), ...(scenariosOf(plan)?.first ?? [])]),
  ];
  return {
    isUrgent: true,
    next(seed, proposed) {
      if (!postponed.has(seed)) return null;
      const plan = proposed ?? draw(seed);
      return withScenarioChanges(plan, { first: firstOf(seed, plan) });
    },
    observe({ seed, failures, plays }, unplanned) {
      const rest = failures.length === 0 ? [] : firstOf(seed, draw(seed)).filter((name) => plays?.[name] === 0);
      postponed.delete(seed);
      if (rest.length === 0) return;
      const next = unplanned?.(lookAhead).find((later) => playsFailovers(draw(later)));
      if (next !== undefined) postponed.set(next, [...(postponed.get(next) ?? []), ...rest]);
    },
  };
}
