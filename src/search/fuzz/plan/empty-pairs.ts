/** The strategy that tells runs which cells of the table of pairs are still empty, so that their scenarios aim at those. */

import { isScenarioName, scenarios } from '../../../../nemesis/scenarios/library.ts';
import { listOf } from '../../../core/json.ts';
import { activityNames, interruptions, pairName } from '../../../core/pairs.ts';
import { scenariosOf } from '../../../runner/plan/resolve-scenarios.ts';
import { withScenarioChanges } from '../../../store/plan.ts';
import type { Draw, LearningStrategy } from './strategy.ts';

const aimsAtPairs = (name: string): boolean => isScenarioName(name) && 'interrupts' in scenarios[name];

export function emptyPairs(draw: Draw): LearningStrategy {
  const observable = new Set<unknown>();
  const seen = new Set<unknown>();
  return {
    next(seed, proposed) {
      const empty = activityNames
        .filter((activity) => observable.has(activity))
        .flatMap((activity) => interruptions.map((interruption) => pairName(activity, interruption)))
        .filter((pair) => !seen.has(pair));
      if (empty.length === 0) return null;
      const plan = proposed ?? draw(seed);
      const { load, random = [] } = scenariosOf(plan) ?? {};
      return load === 'directed' && random.some(aimsAtPairs) ? withScenarioChanges(plan, { emptyPairs: empty }) : null;
    },
    observe({ pairs }) {
      // Results may come from a file or a queue.
      for (const activity of listOf(pairs?.observable)) observable.add(activity);
      for (const pair of listOf(pairs?.seen)) seen.add(pair);
    },
  };
}
