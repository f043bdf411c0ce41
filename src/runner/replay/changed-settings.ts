/** `replay --set`: a stored plan with other settings. */

import { isDeepStrictEqual } from 'node:util';
import type { Settings } from '../../definitions/protocol.ts';
import { requestedCount } from '../../definitions/roles.ts';
import { nodeNames } from '../../definitions/server.ts';
import { UsageError } from '../../core/errors.ts';
import { quote, settingArg } from '../../core/shell.ts';
import type { RunPlan } from '../../store/plan.ts';
import { checkSettingNames, systemUnderTestOf } from '../resolve/extensions.ts';

/** Those of `given` that the plan lacks, or has with another value. */
export const changedSettings = ({ settings }: RunPlan, given: Settings): Settings =>
  Object.fromEntries(Object.entries(given).filter(([name, value]) => !isDeepStrictEqual(settings[name], value)));

/** The options for a command line, each after a space. */
export const settingOptions = (settings: Settings): string =>
  Object.entries(settings)
    .map((setting) => ` --set ${quote(settingArg(setting))}`)
    .join('');

/** Such as `weak=false in place of weak=true`. */
export function describeChanges({ settings }: RunPlan, changed: Settings): string {
  const listed = (some: Settings): string => Object.entries(some).map(settingArg).join(' ');
  const replaced = Object.fromEntries(Object.entries(settings).filter(([name]) => Object.hasOwn(changed, name)));
  return Object.keys(replaced).length === 0 ? listed(changed) : `${listed(changed)} in place of ${listed(replaced)}`;
}

/** Throws a UsageError for a setting that the system does not take, or with which it has other nodes. */
export async function withChangedSettings(stored: RunPlan, changed: Settings): Promise<RunPlan> {
  const plan = { ...stored, settings: { ...stored.settings, ...changed } };
  const { system, workload } = await systemUnderTestOf(plan);
  checkSettingNames(system, changed, workload);
  // A shrunk plan may lack nodes, so its own can't be compared with those of the definition.
  const count = requestedCount(system, stored.nodes, stored.settings) ?? stored.nodes.length;
  const [before, after] = [stored, plan].map(({ settings }) => nodeNames(system, count, settings).join(', '));
  if (before !== after)
    throw new UsageError(
      `with ${describeChanges(stored, changed)}, ${system.name} has the nodes ${after}, but the run was recorded with ${before}: start a new test`,
    );
  return plan;
}
