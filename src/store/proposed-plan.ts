/**
 * A plan that its seed does not determine, as results and queues carry it. It is untrusted input, so it has only the
 * parts that a strategy may change. The system, workload, settings and fault modules come from the campaign's own
 * options, so that no stored or received plan can make a machine load other code. It may only choose among the
 * values that the definition lists in `variations`.
 */

import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../core/errors.ts';
import { isObject } from '../core/json.ts';
import { extensionsOf, type RunPlan } from './plan.ts';
import { planFrom } from './read-plan.ts';
import { omitUndefined } from '../core/omit-undefined.ts';

/** Replaces these parts of the plan that the campaign draws for `seed`. */
export type ProposedPlan = Pick<RunPlan, 'seed' | 'simulator' | 'progress' | 'course' | 'avoid'> & {
  /** See `RunRules.endsEarly`. */
  readonly accepted?: readonly string[];
  /** The settings that differ from the drawn ones. */
  readonly variations?: RunPlan['settings'];
};

/** By the seed of the run, which may differ from the seed in its plan. */
export type ProposedPlans = Readonly<Partial<Record<number, ProposedPlan>>>;

/** It has to refuse `variations` that the campaign does not have. */
type Draw = (seed: number, variations?: RunPlan['settings']) => RunPlan;

export function proposedPart(
  { seed, simulator, progress, course, avoid, settings, rules }: RunPlan,
  draw: Draw,
): ProposedPlan {
  const drawn = draw(seed).settings;
  const { accepted = [] } = rules.endsEarly ?? {};
  const changed = Object.entries(settings).filter(([name, value]) => !isDeepStrictEqual(value, drawn[name]));
  return {
    seed,
    simulator,
    progress,
    course: withFaultModules(course, []),
    ...omitUndefined({ avoid }),
    ...(accepted.length > 0 && { accepted }),
    ...(changed.length > 0 && { variations: Object.fromEntries(changed) }),
  };
}

/** What the plan leaves out, with the drawn values of the settings that it changes. Undefined if there is nothing. */
export function avoidedBy(
  { seed, avoid = [], variations = {} }: ProposedPlan,
  draw: Draw,
): readonly string[] | undefined {
  const all = [
    ...avoid,
    ...Object.keys(variations).map((name) => `${name}=${JSON.stringify(draw(seed).settings[name])}`),
  ];
  return all.length === 0 ? undefined : all;
}

/** Throws a UsageError, which begins with `where`, unless `proposed` is a valid part of a plan of this campaign. */
export function completePlan(proposed: unknown, draw: Draw, where: string): RunPlan {
  const { seed, simulator, progress, course, avoid, accepted, variations = {} } = isObject(proposed) ? proposed : {};
  if (typeof seed !== 'number' || !Number.isSafeInteger(seed) || seed < 0) {
    throw new UsageError(`${where} is not a schedule: its "seed" must be a whole number`);
  }
  if (!isObject(variations)) throw new UsageError(`${where} is not a schedule: its "variations" must be an object`);
  const drawn = draw(seed, variations as RunPlan['settings']);
  const rules = accepted === undefined ? undefined : { ...drawn.rules, endsEarly: { accepted } };
  const plan = planFrom({ ...drawn, simulator, progress, course, ...omitUndefined({ avoid, rules }) }, where);
  return { ...plan, course: withFaultModules(plan.course, extensionsOf(drawn).faults) };
}

export function withFaultModules(schedule: RunPlan['course'], faultModules: readonly string[]): RunPlan['course'] {
  if (schedule.kind !== 'drawn') return schedule;
  const { faultModules: _named, ...rest } = schedule;
  return faultModules.length === 0 ? rest : { ...rest, faultModules };
}

/** The field of an assignment that carries the plans of these seeds; none if they have none. */
export function plansOf(
  seeds: readonly number[],
  planOf: (seed: number) => ProposedPlan | undefined,
): { readonly plans?: ProposedPlans } {
  const all = seeds.map((seed) => [seed, planOf(seed)] as const).filter(([, plan]) => plan !== undefined);
  return all.length === 0 ? {} : { plans: Object.fromEntries(all) };
}
