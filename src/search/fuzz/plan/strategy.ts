/** Where the plan of a seed comes from: the run profiles draw it, and the learning strategies may change it. */

import { isDeepStrictEqual } from 'node:util';
import type { Json, Settings } from '../../../definitions/protocol.ts';
import { UsageError } from '../../../core/errors.ts';
import type { RequestedCampaign } from '../../../store/campaign.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { completePlan, type ProposedPlans } from '../../../store/proposed-plan.ts';
import type { SeedResult } from '../../../store/seed-results.ts';
import { chooseFaults, loadSimulated, loadWorkload } from '../../../runner/resolve/extensions.ts';
import type { SwarmOptions } from './draw-setup.ts';
import { planOfSeed } from './plan-of-seed.ts';
import { campaignPolicy, withChanges } from './campaign-policy.ts';
import { buildForCampaign } from '../../../runner/build/programs.ts';

/**
 * Proposes plans from earlier results. It runs where the campaign does, and its plans travel with the seeds. `next` must
 * depend only on the seed and on what was observed, and must change nothing: a resumed campaign repeats only the calls
 * of `observe`.
 */
export interface LearningStrategy {
  /** It has to learn from the first few runs, so fewer are in progress at first. */
  readonly isUrgent?: boolean;
  /** `proposed` is the plan of the earlier strategies, if they have changed the drawn one. Null changes nothing. */
  next(seed: number, proposed?: RunPlan): RunPlan | null;
  /** Called for each run in the order of the seeds, whichever strategy proposed it. `unplanned` lists the first seeds whose plans may depend on it. */
  observe(result: SeedResult, unplanned?: (count: number) => readonly number[]): void;
}

/** The plan of the run that has this seed. `variations` replace drawn settings; one that the campaign could not draw is a UsageError. */
export type Draw = (seed: number, variations?: Settings) => RunPlan;

/** The values of each setting. */
export type Variations = Readonly<Record<string, readonly Json[]>>;

/** Those that the user has not fixed. */
export const openVariations = ({ system, settings = {} }: SwarmOptions): Variations =>
  Object.fromEntries(Object.entries(system.variations).filter(([name]) => !Object.hasOwn(settings, name)));

/** Loads the modules that the options of a campaign name. */
export async function swarmOptionsOf(requested: RequestedCampaign): Promise<SwarmOptions> {
  const { system, module } = await loadSimulated(requested.system, requested.settings);
  const { workload, faults } = requested;
  return {
    ...requested,
    policy: withChanges(campaignPolicy, requested.policy ?? {}),
    systemArgument: requested.system,
    system,
    ...(await buildForCampaign({ system, module }, requested)),
    workload: workload === null ? null : { argument: workload, workload: await loadWorkload(workload, system) },
    faults: faults === null ? null : await chooseFaults(faults, system),
  };
}

/** Applies the strategies in order. Undefined if none changes the plan that the seed draws. */
export const applyStrategies = (strategies: readonly LearningStrategy[], seed: number): RunPlan | undefined =>
  strategies.reduce<RunPlan | undefined>((plan, strategy) => strategy.next(seed, plan) ?? plan, undefined);

/** The plans that the seed alone determines. */
export async function drawFor(requested: RequestedCampaign): Promise<Draw> {
  const options = await swarmOptionsOf(requested);
  const open = new Map(Object.entries(openVariations(options)));
  return (seed, variations = {}) => {
    // A setting may name a program, and a proposed plan may come from anywhere.
    for (const [name, value] of Object.entries(variations)) {
      if (open.get(name)?.some((one) => isDeepStrictEqual(one, value)) !== true)
        throw new UsageError(
          `the plan of seed ${seed} has ${JSON.stringify({ [name]: value })}, which is none of the campaign's "variations"`,
        );
    }
    return planOfSeed({ ...options, settings: { ...options.settings, ...variations } }, seed);
  };
}

/** The same, except for the seeds that have a proposed plan. Those are validated when they are used. */
export const withProposed =
  (draw: Draw, plans: ProposedPlans = {}): Draw =>
  (seed) => {
    const proposed = plans[seed];
    return proposed === undefined ? draw(seed) : completePlan(proposed, draw, `the plan of seed ${seed}`);
  };
