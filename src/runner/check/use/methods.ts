/** Lists the methods of the user's client that nothing has called. */

import { useCheck, type Check } from '../../../../checkers/checks.ts';
import type { DefinitionUse } from '../../../cluster/cluster.ts';
import { listedWorkloads } from '../../../workloads/index.ts';
import type { Workload } from '../../../workloads/workload.ts';
import { isModulePath } from '../../resolve/module-path.ts';
import type { FinishedRun } from '../finished-run.ts';
import { declaredOperations } from './operations.ts';

/** The methods that a workload is known to call. */
const methodsOf = (workload: Workload): readonly string[] => [
  ...(workload.needs ?? []),
  ...(workload.updates ?? []),
  ...(workload.conditionalUpdates ?? []),
  ...Object.keys(workload.declaredOperations ?? {}),
  ...Object.values(workload.compoundOperations ?? {}).flat(),
];

export function methodChecks(run: FinishedRun, { methods }: DefinitionUse): readonly Check[] {
  const { system, workload } = run.underTest;
  if (!isModulePath(run.plan.system) && workload.ownClient?.replacesClient !== true) return [];
  const others = listedWorkloads(system).filter(({ name }) => name !== workload.name);
  const hasOtherCheck = new Set([
    ...declaredOperations(run),
    ...others.flatMap(methodsOf),
    // `defineSystem` adds this method for all operations of a service.
    ...(system.promises === undefined ? [] : ['call']),
  ]);
  return [...methods].flatMap(([name, isUsed]) =>
    isUsed || !hasOtherCheck.has(name)
      ? useCheck('method', name, isUsed ? null : 'in the client, but never called')
      : [],
  );
}
