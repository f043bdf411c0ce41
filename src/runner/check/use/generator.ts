/** Reports a generator of the user's that has ended while the run still needed calls. */

import { useCheck, type Check } from '../../../../checkers/checks.ts';
import { count } from '../../../history/format.ts';
import { isUsersWorkload } from '../../../workloads/declared.ts';
import { nameInWorkload } from '../../resolve/workload-checks.ts';
import type { FinishedRun } from '../finished-run.ts';
import type { Results } from '../results.ts';

const advice =
  'Make the generator endless, since Clew decides when the calls end. A single call is made once: wrap it in "repeat", as in repeat(call.read()).';

/** Trials and lists take only as many calls as they need. */
const needsEndlessLoad = ({ kind, underTest }: FinishedRun): boolean =>
  (kind.name === 'test' || kind.name === 'campaign') && isUsersWorkload(underTest.workload);

/** Null if it has not ended. */
const describeEnd = ({ load: { endedAfterCalls } }: FinishedRun): string | null =>
  endedAfterCalls === null ? null : `ended after ${count(endedAfterCalls, 'call')}`;

export function generatorChecks(run: FinishedRun): readonly Check[] {
  if (!needsEndlessLoad(run)) return [];
  const end = describeEnd(run);
  const reason = end && `it ${end}, so the rest of the run had no load`;
  return [useCheck('callback', nameInWorkload('generator', run.underTest), reason)];
}

/** Without calls, several checks can't decide, and their own advice would not help. */
export function addGeneratorAdvice(results: Results, run: FinishedRun): void {
  const end = needsEndlessLoad(run) ? describeEnd(run) : null;
  if (end === null) return;
  results.annotate(({ valid, reason }, check) =>
    valid === 'unknown' && ['availability', 'faults', 'stats'].includes(check)
      ? { reason: `the workload's generator ${end}, and ${reason}`, advice }
      : {},
  );
}
