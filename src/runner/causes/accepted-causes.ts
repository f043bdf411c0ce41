/** Decides for a run of a test whether the entries of `accept` that name a cause match it. */

import type { Acceptance } from '../../store/acceptance.ts';
import type { Outcome } from '../execute/outcome.ts';
import type { RunObserver } from '../execute/run-events.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';
import { classOf, type RunFailure } from '../../store/failures.ts';
import { needsProbing, withCauses } from './probe.ts';

/** The failures of the run, with their causes if `accept` depends on them. Says why an entry does not match. */
export async function failuresToAccept(
  outcome: Outcome,
  underTest: SystemUnderTest,
  observer: RunObserver,
  { accept = [], signal }: { readonly accept?: readonly Acceptance[]; readonly signal?: AbortSignal },
): Promise<readonly RunFailure[]> {
  if (!needsProbing(outcome, accept)) return outcome.failures;
  const failures = await withCauses(outcome, underTest, { signal });
  for (const one of failures.filter(({ cause }) => cause !== undefined))
    observer.onEvent({
      kind: 'message',
      level: 'info',
      text: `repeated with fewer faults: the class is "${classOf(one)}"`,
    });
  if (needsProbing({ failures }, accept)) {
    const isSimulated = (outcome.listed().cluster ?? 'sim') === 'sim';
    const why = isSimulated
      ? 'runs with fewer faults did not show the cause of this failure'
      : 'only the simulator can check a cause';
    observer.onEvent({
      kind: 'message',
      level: 'warning',
      text: `the entries of "accept" that name a cause do not apply: ${why}`,
    });
  }
  return failures;
}
