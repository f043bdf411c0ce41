/** Whether enough operations succeeded: `--availability` of Maelstrom. */

import { outcomes } from '../src/history/columns.ts';
import { count, number } from '../src/history/format.ts';
import { indexOf, processOf } from './data/data-checker.ts';
import type { Finding } from './finding.ts';
import { passOn, notChecked, readsCompact, type Checker, type Verdict } from './verdict.ts';

export interface SuccessesVerdict extends Verdict {
  readonly ok: number;
  readonly operations: number;
  readonly findings: readonly Finding[];
}

/**
 * Requires that the fraction `share` (0 to 1) of all operations is ok. A failed operation never counts, whatever the
 * reason.
 */
export function successes(share: number): Checker<SuccessesVerdict> {
  const required =
    share === 0 ? 'any share will do' : `${share === 1 ? 'all' : `${Number((100 * share).toPrecision(10))} %`} have to`;
  const sentence = ({ ok, operations }: Pick<SuccessesVerdict, 'ok' | 'operations'>): string =>
    `${number(ok)} of ${count(operations, 'operation')} succeeded, and ${required}`;
  return {
    name: 'successes',
    description: 'a success rate below the one that the system guarantees',
    check: readsCompact((history): SuccessesVerdict => {
      const results = history.callColumns().outcome.subarray(0, history.callCount);
      const counts = { ok: results.filter((one) => one === outcomes.ok).length, operations: results.length };
      if (results.length === 0) return { ...notChecked('there were no operations'), ...counts, findings: [] };
      if (counts.ok / counts.operations >= share)
        return { ...passOn(counts.operations, 'operation'), ...counts, findings: [] };
      const first = history.call(results.findIndex((one) => one !== outcomes.ok));
      const { error = 'no response' } = first.completion ?? {};
      const reason = `${sentence(counts)}; the first that did not is the ${first.invocation.f} of ${processOf(first)}: ${error}`;
      const finding = { kind: 'unavailable', reason, operation: indexOf(first), others: [] };
      return { valid: false, reason, ...counts, findings: [finding] };
    }),
    summary: (verdict) => `${sentence(verdict)}.`,
  };
}
