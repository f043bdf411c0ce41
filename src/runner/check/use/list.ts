/** Says for what the user has supplied whether the run has used it. These checks look only at use, and not at its cause. */

import { requestChecks } from './requests.ts';
import type { Check } from '../../../../checkers/checks.ts';
import type { FinishedRun } from '../finished-run.ts';
import { settingChecks } from '../settings.ts';
import { callbackChecks } from './callbacks.ts';
import { consistencyChecks } from './consistency.ts';
import { diskChecks } from './disks.ts';
import { generatorChecks } from './generator.ts';
import { methodChecks } from './methods.ts';
import { nodeChecks } from './nodes.ts';
import { operationChecks } from './operations.ts';

const isSkipped = ({ status }: Check): boolean => status === 'not-checked';

export function useChecks(run: FinishedRun): readonly Check[] {
  // Shrinking has removed from a list whatever its failure does not need. Its settings may be new, from `replay --set`.
  if (run.kind.name === 'listed') return run.end.isComplete ? settingChecks(run).filter(isSkipped) : [];
  const use = run.cluster.definitionUse?.();
  const checks = [
    ...operationChecks(run),
    ...(use === undefined ? [] : [...methodChecks(run, use), ...callbackChecks(run, use), ...diskChecks(run, use)]),
    ...nodeChecks(run),
    ...requestChecks(run),
    ...generatorChecks(run),
    ...settingChecks(run),
    ...consistencyChecks(run),
  ];
  // A run that has ended early might still have used the others.
  return run.end.isComplete ? checks : checks.filter(({ status }) => status === 'passed');
}
