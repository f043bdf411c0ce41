/** The command line that a run without a verdict points to. */

import type { Definition } from '../../definitions/definition.ts';
import { isModelFree } from '../../definitions/operations/promises.ts';
import { clewCommand, quote, settingArg } from '../../core/shell.ts';
import { testsWorkload } from '../../core/tests-workload.ts';
import type { RunPlan } from '../../store/plan.ts';
import { isModulePath } from '../resolve/module-path.ts';
import { isRemote } from '../resolve/remote-clusters.ts';

type Target = Pick<RunPlan, 'system' | 'cluster' | 'settings'> & { readonly workload: string | null };

/** Undefined unless the user has written the definition, and `doctor` can check its clients. */
export function doctorCommandFor(target: Target, system: Definition): string | undefined {
  const { cluster = 'sim', settings } = target;
  const [usual = ''] = system.workloads;
  const workload = target.workload ?? usual;
  const hasClients = system.systemKind === 'servers' && !isModelFree(system.promises) && workload !== testsWorkload;
  if (!hasClients || !isModulePath(target.system) || isRemote(cluster)) return undefined;
  const options = [
    ...(workload === usual ? [] : ['--workload', workload]),
    ...Object.entries(settings).flatMap((setting) => ['--set', settingArg(setting)]),
  ];
  return [clewCommand(), ...['doctor', target.system, '--cluster', cluster, ...options].map(quote)].join(' ');
}
