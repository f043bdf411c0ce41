/**
 * Converts plans to and from the schedules of a nights file. As with a proposed plan, the system, the modules and the user's
 * settings come from the campaign's own options, so that the file can't choose code or a command.
 */

import type { Definition } from '../../../definitions/definition.ts';
import type { Json, Settings } from '../../../definitions/protocol.ts';
import type { Fields } from '../../../core/checks.ts';
import { UsageError } from '../../../core/errors.ts';
import { canonical } from '../../../core/json.ts';
import { checkPlan } from '../../../runner/replay/replay.ts';
import { loadAnySystem } from '../../../runner/resolve/extensions.ts';
import { isModulePath } from '../../../runner/resolve/module-path.ts';
import type { RequestedCampaign } from '../../../store/campaign.ts';
import { originalFields, type RunPlan } from '../../../store/plan.ts';
import { withFaultModules } from '../../../store/proposed-plan.ts';
import { planFrom } from '../../../store/read-plan.ts';
import { ratesOf, withRates } from '../fixes/failure-rate.ts';
import { checkOriginal } from '../fixes/regressions.ts';

const storedFields: readonly string[] = [
  ...originalFields,
  ...(['format', 'clew', 'workload', 'needs', 'consistency', 'without', 'found', 'scenario', 'measured'] as const),
] satisfies readonly (keyof RunPlan)[];

const storedPart = (plan: object): Fields =>
  Object.fromEntries(Object.entries(plan).filter(([name]) => storedFields.includes(name)));

export function scheduleOf(plan: RunPlan, requested: RequestedCampaign): Fields {
  return storedPart({
    ...plan,
    workload: isModulePath(plan.workload) ? null : plan.workload,
    settings: Object.fromEntries(
      Object.entries(plan.settings).filter(([name]) => !Object.hasOwn(requested.settings, name)),
    ),
    course: withFaultModules(plan.course, []),
  });
}

const source = 'its schedule';

function readSchedule(schedule: Fields, requested: RequestedCampaign): RunPlan {
  const { system, mutant } = requested;
  const { workload: name } = schedule;
  const workload = typeof name === 'string' && !isModulePath(name) ? name : requested.workload;
  return planFrom({ ...storedPart(schedule), system, mutant, workload }, source);
}

/** Throws a UsageError if the schedule is invalid, or no longer fits the system. */
export async function planOfSchedule(schedule: Fields, requested: RequestedCampaign): Promise<RunPlan> {
  const { system } = requested;
  const stored = readSchedule(schedule, requested);
  const definition = (await loadAnySystem(system)).system;
  const drawn: Settings = { ...stored.scenario?.settings, ...stored.settings };
  for (const [setting, value] of Object.entries(drawn)) {
    if (!Object.hasOwn(requested.settings, setting) && !isDeclared(definition, setting, value))
      throw new UsageError(`the definition has no variation ${setting}=${JSON.stringify(value)}`);
  }
  const plan = {
    ...stored,
    settings: { ...stored.settings, ...requested.settings },
    course: withFaultModules(stored.course, requested.faults?.filter(isModulePath) ?? []),
  };
  await checkPlan(plan, source);
  await checkOriginal(plan, source, { system });
  return plan;
}

/** A fix has to pass with each of them. */
const replacementsMax = 24;

/**
 * The plans that a schedule of another commit may stand for, at least one. A setting or value that the definition lacks may
 * have been renamed, so each declared one takes its place in turn. Throws as `planOfSchedule` does.
 */
export async function plansOfSchedule(schedule: Fields, requested: RequestedCampaign): Promise<readonly RunPlan[]> {
  const stored = readSchedule(schedule, requested);
  const { system } = await loadAnySystem(requested.system);
  const isValid = ([name, value]: readonly [string, Json]): boolean =>
    Object.hasOwn(requested.settings, name) || isDeclared(system, name, value);
  const validPart = (settings: Settings): Settings => Object.fromEntries(Object.entries(settings).filter(isValid));
  const { scenario } = stored;
  const used = { ...scenario?.settings, ...stored.settings, ...requested.settings };
  const unused = Object.keys(system.variations).filter((name) => !Object.hasOwn(used, name));
  let candidates: readonly Settings[] = [validPart(stored.settings)];
  for (const [name, value] of Object.entries(stored.settings).filter((entry) => !isValid(entry))) {
    const names = Object.hasOwn(system.variations, name) ? [name] : unused;
    const choices = names.flatMap((one) => (system.variations[one] ?? []).map((other) => ({ [one]: other })));
    if (choices.length > 0) candidates = candidates.flatMap((rest) => choices.map((one) => ({ ...rest, ...one })));
    if (candidates.length > replacementsMax)
      throw new UsageError(
        `the definition has no variation ${name}=${JSON.stringify(value)}, and too many others to try`,
      );
  }
  // Shrinking has shown that the failure needs none of the settings that only the original run has.
  const edited = scenario ? { ...stored, scenario: { ...scenario, settings: validPart(scenario.settings) } } : stored;
  const measured = withRates(edited, ratesOf(stored), stored.measured?.calls);
  const plans: RunPlan[] = [];
  for (const settings of candidates)
    plans.push(await planOfSchedule(scheduleOf({ ...measured, settings }, requested), requested));
  return plans;
}

/** Without the run that it was shrunk from, which would also find the other bugs of its class. */
export function withoutOriginal(plan: RunPlan): RunPlan {
  const { scenario: _, ...alone } = plan;
  return withRates(
    alone,
    ratesOf(plan).filter(({ of }) => of === 'schedule'),
    plan.measured?.calls,
  );
}

/** Whether a campaign on this system can draw that value. */
function isDeclared({ variations, mutants, badDisk }: Definition, name: string, value: Json): boolean {
  const declared = [
    ...[variations, ...mutants.map((mutant) => mutant.variations ?? {})].flatMap((one) => Object.entries(one)),
    ...Object.entries(badDisk?.settings ?? {}).map(([setting, only]) => [setting, [only]] as const),
  ];
  return declared.some(([setting, values]) => setting === name && values.map(canonical).includes(canonical(value)));
}
