/** Reports a generator of the user's that has ended, or made no calls, while the run still needed them. */

import { useCheck, type Check } from '../../../../checkers/checks.ts';
import { count } from '../../../history/format.ts';
import { finalRestartShape, nemesisRecord } from '../../../history/nemesis-record.ts';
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

/** The final reads alone would then stand for the whole test. */
function hasMissedFaults({ kind, history, load }: FinishedRun): boolean {
  const [first] = nemesisRecord(history).faults;
  return (
    kind.name === 'test' && first !== undefined && first.shape !== finalRestartShape && load.latestEndNs < first.fromNs
  );
}

export function generatorChecks(run: FinishedRun): readonly Check[] {
  if (!needsEndlessLoad(run)) return [];
  const end = describeEnd(run);
  const name = nameInWorkload('generator', run.underTest);
  if (hasMissedFaults(run))
    return [
      {
        ...useCheck('callback', name, `it ${end ?? 'only slept or waited'}, so no fault met a call`),
        isRequired: true,
      },
    ];
  return [useCheck('callback', name, end && `it ${end}, so the rest of the run had no load`)];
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
