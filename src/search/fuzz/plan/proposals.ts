/**
 * Connects learning strategies to runs that finish in any order. The plan of the n-th run is proposed when exactly the
 * first `seenBy(n)` results have been observed, so it depends neither on the number of workers nor on their speed, nor on
 * whether the campaign was resumed.
 */

import { UsageError } from '../../../core/errors.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { placeOf, type RequestedCampaign } from '../../../store/campaign.ts';
import { avoidedBy, completePlan, proposedPart, type ProposedPlan } from '../../../store/proposed-plan.ts';
import type { Milestone, SeedResult } from '../../../store/seed-results.ts';
import { applyStrategies, type Draw, type LearningStrategy } from './strategy.ts';

/** How many runs may be in progress at a time. It grows, so that a long campaign keeps many machines busy. */
const usualWindow = (place: number): number => Math.max(32, Math.floor(place / 4));
/** Five CPU minutes on a cluster of JVMs are fewer than ten runs. */
const urgentWindow = (place: number): number => Math.min(usualWindow(place), Math.max(4, Math.floor(place / 2)));

/** The plans that strategies propose in place of drawn ones, and the results from which they learn. */
export interface Proposals {
  /**
   * Decides the plan of the next seed that has no result. False: that needs the results of runs that are still in
   * progress, so ask again later.
   */
  propose(seed: number): boolean;
  /** Undefined if the seed draws its own plan, or if its run has passed. */
  planOf(seed: number): ProposedPlan | undefined;
  /** How many runs may be in progress now. */
  window(): number;
  /** Takes the result of a run of this session, and returns it in the form to store. */
  finished(result: SeedResult): SeedResult;
  /** The same for a result from a file or a queue, which `source` names. Throws a UsageError if its plan is invalid. */
  restored(result: SeedResult, source: string): SeedResult;
}

/** Without strategies, every seed is ready at once and keeps the plan that it draws. */
export function proposals(
  requested: RequestedCampaign,
  draw: Draw,
  strategies: readonly LearningStrategy[],
): Proposals {
  const windowAt = strategies.some(({ isUrgent }) => isUrgent === true) ? urgentWindow : usualWindow;
  const seenBy = (place: number): number => Math.max(0, place + 1 - windowAt(place));
  /** Results that are not observed yet, by place. */
  const waiting = new Map<number, SeedResult>();
  /** The plans of runs in progress, and of those that failed or have no verdict. By seed. */
  const plans = new Map<number, ProposedPlan>();
  /** For each milestone, the place of the first run that reached it. */
  const firstAt = new Map<number, number>();
  let observed = 0;
  /** The first place that has neither a result nor a proposal. */
  let open = 0;

  const seedsThatSee =
    ({ seed }: SeedResult) =>
    (count: number): readonly number[] => {
      const place = placeOf(requested, seed);
      let lag = 1;
      while (seenBy(place + lag) <= place) lag++;
      return Array.from({ length: count }, (_, i) => seed + (lag + i) * (requested.shard?.of ?? 1));
    };

  /** Returns whether all results that the next proposal depends on are observed. */
  const catchUp = (): boolean => {
    while (waiting.has(open)) open++;
    for (let result; observed < seenBy(open) && (result = waiting.get(observed)) !== undefined; observed++) {
      waiting.delete(observed);
      for (const strategy of strategies) strategy.observe(result, seedsThatSee(result));
    }
    return observed === seenBy(open);
  };

  /** Keeps only what is needed later: the milestones that may be new, and the plan if it may be varied or shrunk. */
  const add = (arrived: SeedResult, proposed: ProposedPlan | undefined): SeedResult => {
    const { plan: _plan, milestones: all = [], ...rest } = arrived;
    const place = placeOf(requested, arrived.seed);
    const fresh = all.filter(([id]) => (firstAt.get(id) ?? place) >= seenBy(place));
    for (const [id] of fresh) firstAt.set(id, Math.min(place, firstAt.get(id) ?? place));
    const isNotable = arrived.failures.length > 0 || arrived.unknown !== null;
    if (isNotable && proposed !== undefined) plans.set(arrived.seed, proposed);
    else plans.delete(arrived.seed);
    const result: SeedResult = {
      ...rest,
      ...omitUndefined({
        isProposed: proposed === undefined ? arrived.isProposed : (true as const),
        avoided: proposed && avoidedBy(proposed, draw),
        plan: isNotable || fresh.length > 0 ? proposed : undefined,
        milestones: fresh.length > 0 ? fresh : undefined,
      }),
    };
    if (strategies.length > 0 && place >= observed) {
      waiting.set(place, result);
      catchUp();
    }
    return result;
  };

  return {
    propose(seed) {
      if (strategies.length === 0) return true;
      if (!catchUp()) return false;
      open++;
      const plan = applyStrategies(strategies, seed);
      if (plan !== undefined) plans.set(seed, proposedPart(plan, draw));
      return true;
    },
    planOf: (seed) => plans.get(seed),
    window: () => (strategies.length === 0 ? Infinity : windowAt(open)),
    finished: (result) => add({ ...result, milestones: milestonesIn(result.milestones) }, plans.get(result.seed)),
    restored(result, source) {
      const where = `the plan of seed ${result.seed} in ${source}`;
      const plan = result.plan === undefined ? undefined : proposedPart(completePlan(result.plan, draw, where), draw);
      if (plan === undefined && result.isProposed === true && result.failures.length > 0) {
        throw new UsageError(`${where} is missing: remove the line of that seed, and resume the campaign`);
      }
      return add({ ...result, milestones: milestonesIn(result.milestones) }, plan);
    },
  };
}

/** Milestones only guide the search, so malformed ones are ignored. */
const milestonesIn = (found: unknown): readonly Milestone[] =>
  Array.isArray(found)
    ? found.filter((one): one is Milestone => Array.isArray(one) && one.length === 3 && one.every(Number.isFinite))
    : [];
