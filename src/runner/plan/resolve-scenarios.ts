/** Resolves a policy into the load, scenarios, conditions and ending of one run. */

import { conditions } from '../../../nemesis/scenarios/conditions.ts';
import { essentials } from '../../../nemesis/scenarios/library.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { random } from '../../core/random.ts';
import type { ScenarioPlan } from '../../../nemesis/scenarios/plan.ts';
import { hasLayer, type Layer, type SearchPolicy } from './policy.ts';
import { extraSteps, type ScenarioMix } from '../../../nemesis/scenarios/mixes.ts';
import type { RunPlan } from '../../store/plan.ts';
import { drawnPart } from '../../store/plan.ts';

export interface ScenarioTarget {
  readonly seed: number;
  readonly canDirectLoad: boolean;
  /** Scenarios that follow those of the mix. */
  readonly last?: readonly string[];
  readonly hasVersionPhases?: boolean;
  /** See `Workload`. */
  readonly hasMovingSessions?: boolean | undefined;
  readonly firstFaultMs?: number;
  /** It has several groups of nodes. */
  readonly hasRoles: boolean;
  /** Its status shows when a failover is over, so it needs no long outage. */
  readonly showsFailovers?: boolean;
  /** False if the user has set a time limit, or if the system is never slow. */
  readonly mayOverrun: boolean;
  /** See `Ending`. Default: that of the mix. */
  readonly lastStartMs?: number;
}

/** Each choice has its own PRNG stream, so a new row changes no other. */
export function resolveScenarios(
  policy: Pick<SearchPolicy, 'off'>,
  mix: ScenarioMix,
  {
    seed,
    canDirectLoad,
    last = [],
    hasVersionPhases = false,
    hasMovingSessions = false,
    firstFaultMs = 0,
    hasRoles,
    showsFailovers = false,
    mayOverrun,
    lastStartMs,
  }: ScenarioTarget,
): ScenarioPlan {
  const has = (layer: Layer): boolean => hasLayer(policy, layer);
  const draw = (...purpose: readonly string[]) => random(seed, 'scenario plan', ...purpose);
  const isEnabled = (name: string): boolean => !has('swarm') || draw('enabled', name).next() < mix.enabledProbability;

  const load = canDirectLoad ? mix.load : 'steady';
  const crash = hasRoles ? 'crashOfAllRoles' : 'majorityCrash';
  const first = draw('crash first').next() < mix.crashFirstProbability ? [crash, ...mix.first] : mix.first;
  const lag = mix.random.length > 0 ? ['laggingReplicas'] : [];
  const extraStepOdds = draw('extra steps').pick(mix.extraStepProbabilities);
  const isDisturbed = extraStepOdds > 0;
  const hasCondition = (name: string): boolean =>
    mix.conditions?.includes(name) === true || (isDisturbed && isEnabled(name));
  const isSkewedTest = mix.ending.triesEachKind === true && mix.firstConditions.includes('divergingClocks');
  const plan: ScenarioPlan = {
    load,
    faults: mix.faults,
    ...(mix.usesSites && has('sites') && { triedSites: [] }),
    essentials: mix.hasEssentials && has('firstScenarios') ? essentials.map(([name]) => name) : [],
    // Some profiles have no others.
    first: has('firstScenarios') || mix.random.length === 0 ? first : [],
    firstConditions: has('conditions') ? mix.firstConditions : [],
    firstAreHardest: mix.firstAreHardest,
    ...(mix.fillsTable === true && has('table') && { fillsTable: true }),
    random: [...mix.random, ...lag],
    ...(last.length > 0 && { last }),
    ...(hasVersionPhases && { hasVersionPhases }),
    ...(firstFaultMs > 0 && { firstFaultMs }),
    hasOptionalSteps: has('optionalSteps'),
    extraSteps: isDisturbed && has('extraSteps') ? extraSteps.filter(isEnabled) : [],
    extraStepOdds,
    conditions: has('conditions') ? Object.keys(conditions).filter(hasCondition) : [],
    checksReplicas: mix.checksReplicas,
    outageMs: showsFailovers ? 0 : draw('outage').pick(mix.outagesMs),
    ending: {
      ...mix.ending,
      ...omitUndefined({ lastStartMs }),
      mayOverrun: mayOverrun && mix.ending.mayOverrun === true,
      ...(lastStartMs === undefined && isSkewedTest && { completesSkew: true }),
    },
  };
  return withoutNames(plan, [...policy.off, ...(mix.omitted ?? []), ...(hasMovingSessions ? [] : ['laggingReplicas'])]);
}

/** What the run plays, given its `opening` and `avoid`. Null if it has timed faults, trials or a list. */
export function scenariosOf({
  course,
  opening,
  avoid = [],
}: Pick<RunPlan, 'course' | 'opening' | 'avoid'>): ScenarioPlan | null {
  const { scenarios } = drawnPart({ course });
  if (scenarios === undefined) return null;
  return withoutNames({ ...scenarios, ...(opening && { essentials: [], first: opening }) }, avoid);
}

/** Removes these scenarios, extra steps and conditions. */
export function withoutNames(plan: ScenarioPlan, names: readonly string[]): ScenarioPlan {
  const isKept = (name: string): boolean => !names.includes(name);
  return {
    ...plan,
    essentials: plan.essentials.filter(isKept),
    first: plan.first.filter(isKept),
    firstConditions: plan.firstConditions.filter(isKept),
    random: plan.random.filter(isKept),
    ...(plan.last && { last: plan.last.filter(isKept) }),
    extraSteps: plan.extraSteps.filter(isKept),
    conditions: plan.conditions.filter(isKept),
  };
}
