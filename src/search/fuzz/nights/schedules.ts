/**
 * Converts plans to and from the schedules of a nights file. As with a proposed plan, the system, the modules and the user's
 * settings come from the campaign's own options, so that the file can't choose code or a command.
 */

import type { Definition } from '../../../../systems/definition.ts';
import type { Json, Settings } from '../../../../systems/protocol.ts';
import type { Fields } from '../../../core/checks.ts';
import { UsageError } from '../../../core/errors.ts';
import { canonical } from '../../../core/json.ts';
import { checkPlan } from '../../../runner/replay/replay.ts';
import { loadAnySystem } from '../../../runner/resolve/extensions.ts';
import { isModulePath } from '../../../runner/resolve/module-path.ts';
import type { CampaignAsked } from '../../../store/campaign.ts';
import { originalFields, type RunPlan } from '../../../store/plan.ts';
import { withFaultModules } from '../../../store/proposed-plan.ts';
import { planFrom } from '../../../store/read-plan.ts';
import { checkOriginal } from '../fixes/regressions.ts';

const storedFields: readonly string[] = [
  ...originalFields,
  ...([
    'format',
    'clew',
    'workload',
    'needs',
    'consistency',
    'without',
    'portable',
    'found',
    'scenario',
    'measured',
  ] as const),
] satisfies readonly (keyof RunPlan)[];

const storedPart = (plan: object): Fields =>
  Object.fromEntries(Object.entries(plan).filter(([name]) => storedFields.includes(name)));

export function scheduleOf(plan: RunPlan, asked: CampaignAsked): Fields {
  return storedPart({
    ...plan,
    workload: isModulePath(plan.workload) ? null : plan.workload,
    settings: Object.fromEntries(
      Object.entries(plan.settings).filter(([name]) => !Object.hasOwn(asked.settings, name)),
    ),
    course: withFaultModules(plan.course, []),
  });
}

const source = 'its schedule';

/** Throws a UsageError if the schedule is invalid, or no longer fits the system. */
export async function planOfSchedule(schedule: Fields, asked: CampaignAsked): Promise<RunPlan> {
  const { system, mutant } = asked;
  const { workload: name } = schedule;
  const workload = typeof name === 'string' && !isModulePath(name) ? name : asked.workload;
  const stored = planFrom({ ...storedPart(schedule), system, mutant, workload }, source);
  const definition = (await loadAnySystem(system)).system;
  const drawn: Settings = { ...stored.scenario?.settings, ...stored.settings };
  for (const [setting, value] of Object.entries(drawn)) {
    if (!Object.hasOwn(asked.settings, setting) && !isDeclared(definition, setting, value))
      throw new UsageError(`the definition has no variation ${setting}=${JSON.stringify(value)}`);
  }
  const plan = {
    ...stored,
    settings: { ...stored.settings, ...asked.settings },
    course: withFaultModules(stored.course, asked.faults?.filter(isModulePath) ?? []),
  };
  await checkPlan(plan, source);
  await checkOriginal(plan, source, { system });
  return plan;
}

/** Whether a campaign on this system can draw that value. */
function isDeclared({ variations, mutants, badDisk }: Definition, name: string, value: Json): boolean {
  const declared = [
    ...[variations, ...mutants.map((mutant) => mutant.variations ?? {})].flatMap((one) => Object.entries(one)),
    ...Object.entries(badDisk?.settings ?? {}).map(([setting, only]) => [setting, [only]] as const),
  ];
  return declared.some(([setting, values]) => setting === name && values.map(canonical).includes(canonical(value)));
}
