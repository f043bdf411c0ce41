/** Lists the definition's `consistency` if no checker applies it. */

import { useCheck, type Check } from '../../../../checkers/checks.ts';
import { listedWorkloads } from '../../../workloads/index.ts';
import { isModulePath } from '../../resolve/module-path.ts';
import type { FinishedRun } from '../finished-run.ts';

export function consistencyChecks({
  plan,
  underTest: { system, workload },
  requirements,
}: FinishedRun): readonly Check[] {
  if (workload.ignoresConsistency !== true || system.consistency === undefined || !isModulePath(plan.system)) return [];
  // The check against a workload's own model is one of linearizability, which implies the weaker models.
  const isChecked = requirements.atLeast !== null || requirements.checkers.some(({ name }) => name === 'linearizable');
  const isForOthers = listedWorkloads(system).some(({ ignoresConsistency }) => ignoresConsistency !== true);
  if (isChecked || isForOthers) return [];
  return [
    {
      ...useCheck('claim', 'consistency', 'it applies to a workload of your own only with "operatesOn"'),
      isRequired: true,
    },
  ];
}
