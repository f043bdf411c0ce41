/** The strategy that tells each run of trials at sites which sites earlier runs have tried, so that it takes others. */

import { scenariosOf } from '../../../runner/plan/resolve-scenarios.ts';
import { siteIdsIn } from '../../../store/observations.ts';
import { withScenarioChanges } from '../../../store/plan.ts';
import type { Draw, LearningStrategy } from './strategy.ts';

/** `earlier` are those of earlier nights. */
export function triedSites(draw: Draw, earlier: readonly number[] = []): LearningStrategy {
  const tried = new Set(earlier);
  return {
    next(seed, proposed) {
      if (tried.size === 0) return null;
      const plan = proposed ?? draw(seed);
      return scenariosOf(plan)?.triedSites === undefined ? null : withScenarioChanges(plan, { triedSites: [...tried] });
    },
    observe({ sites }) {
      for (const id of siteIdsIn(sites?.tried)) tried.add(id);
    },
  };
}
