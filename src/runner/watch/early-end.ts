/** Says whether a run of a campaign has failed in a way that makes the rest of it a waste of time. See `RunRules.endsEarly`. */

import { runChecker } from '../../../checkers/verdict.ts';
import { mayMatchCheck } from '../../store/acceptance.ts';
import type { RunPlan } from '../../store/plan.ts';
import { isServerCluster } from '../resolve/features.ts';
import type { Requirements } from '../resolve/requirements.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';
import type { AnyHistory } from '../../history/compact-history.ts';

interface RunParts {
  readonly plan: RunPlan;
  readonly underTest: SystemUnderTest;
  readonly requirements: Requirements;
}

/** Whether a failure of this check cuts the run short. */
export function isFatalCheck({ plan, underTest }: RunParts, check: string): boolean {
  const { endsEarly } = plan.rules;
  return (
    endsEarly !== undefined &&
    isServerCluster(underTest.system, plan.nodes.length) &&
    underTest.workload.nonFatalChecks?.includes(check) !== true &&
    !endsEarly.accepted.some((pattern) => mayMatchCheck(pattern, check))
  );
}

/** It runs the workload's checkers, so call it seldom. */
export const hasFatalHistory = (run: RunParts, history: AnyHistory): boolean =>
  run.requirements.checkers.some(
    (checker) => isFatalCheck(run, checker.name) && runChecker(checker, history).valid === false,
  );
