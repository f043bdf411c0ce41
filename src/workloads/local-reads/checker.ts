/**
 * The checker for registers with local reads and reads after a `sync`. Without the local reads, the history must be
 * linearizable. The system's `consistency` covers all reads together.
 */

import { linearizableSummary } from '../../../checkers/linearizability/conclusion.ts';
import { linearizable } from '../../../checkers/linearizability/linearizable.ts';
import type { LinearizableVerdict } from '../../../checkers/linearizability/verdict.ts';
import { register } from '../../../checkers/models/register.ts';
import type { DescribedChecker } from '../../../checkers/verdict.ts';
import type { History, Operation } from '../../history/operation.ts';

/** Turns local reads into failures, so that the check ignores them. */
function withoutLocal(history: History): History {
  const local = new Set<Operation['process']>();
  return history.map((operation): Operation => {
    const { type, process, f, value } = operation;
    if (type === 'invoke') {
      if (f === 'read' && value === 'local') local.add(process);
      return operation;
    }
    const isLocal = local.delete(process);
    return isLocal && type === 'ok' ? { ...operation, type: 'fail', error: 'a local read' } : operation;
  });
}

export const syncedReads = (budgetMs: number): DescribedChecker<LinearizableVerdict> => ({
  name: 'synced-reads',
  description: 'writes, and reads after a sync, that no order explains',
  summary: linearizableSummary,
  check: (history) => linearizable(register, { budgetMs }).check(withoutLocal(history)),
});
