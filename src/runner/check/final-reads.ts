/** The verdict on keys that no final read has returned. */

import { indexOf, isOk } from '../../../checkers/data/data-checker.ts';
import { passOn, notChecked, type Verdict } from '../../../checkers/verdict.ts';
import { count, listed } from '../../history/format.ts';
import type { Operation } from '../../history/operation.ts';
import { failedReads } from '../../workloads/read-retries.ts';
import { keysOf } from '../../workloads/reads.ts';
import { mayBeUnavailable } from './bad-disk.ts';
import type { FinishedRun } from './finished-run.ts';

/** The failed final reads of keys with acknowledged calls. Some clients throw when they read a key that does not exist. */
export function missingReads({ underTest: { workload }, history, end }: FinishedRun) {
  const from = end.finalPhaseIndex ?? history.length;
  const failed = failedReads(workload, history.calls(from));
  const used = new Set<string>();
  /** A call that names no key, such as a transfer, may have changed any. */
  let hasKeyless = false;
  for (const call of failed.length === 0 ? [] : history.calls()) {
    if (indexOf(call) >= from || !isOk(call)) continue;
    const keys = keysOf(call.invocation);
    for (const key of keys) used.add(key);
    hasKeyless ||= keys.length === 0;
  }
  const usedKeysOf = (read: Operation) => keysOf(read).filter((key) => hasKeyless || used.has(key));
  const reads = failed.filter((read) => hasKeyless || usedKeysOf(read).length > 0);
  return { reads, keys: [...new Set(reads.flatMap(usedKeysOf))] };
}

export interface FinalReadsVerdict extends Verdict {
  /** All of them, while the reason names the first few. */
  readonly unreadKeys?: readonly string[];
}

const namedMax = 8;

/** Null for a run without a final phase: it ended early, or its plan lists every operation. */
export function finalReadsVerdict(run: FinishedRun): FinalReadsVerdict | null {
  const { history } = run;
  if ((run.end.finalPhaseIndex ?? history.length) === history.length || run.abort.signal.aborted) return null;
  const { reads, keys } = missingReads(run);
  const [first] = reads;
  if (first === undefined)
    return passOn([...history.calls(run.end.finalPhaseIndex ?? 0)].filter(isOk).length, 'final read');
  const names = keys.length > namedMax ? [...keys.slice(0, namedMax), `${keys.length - namedMax} more`] : keys;
  const which = keys.length === 0 ? '' : ` for ${count(keys.length, 'key')} (${listed(names)})`;
  const { error = 'no response' } = history.call(history.rowAt(first.index)).completion ?? {};
  const reason = `no final read succeeded${which}, so acknowledged writes may be lost; the last error was: ${error}`;
  if (mayBeUnavailable(run)) return { ...notChecked(reason), unreadKeys: keys };
  const { concurrency, nodes } = run.plan;
  const advice =
    run.supports.runPrograms && concurrency < nodes.length
      ? `Some nodes have no client. Raise --concurrency to ${nodes.length}.`
      : 'The reads were retried at every node. If the system needs longer to recover, raise "recoversWithinS". If these keys stay unreadable, it has a bug.';
  return { valid: 'unknown', reason, advice, unreadKeys: keys };
}
