/** Recognises the failures that show wrong data. Their classes name a checker, and say little about the bug. */

import { withDistinctNames } from '../../../checkers/names.ts';
import { testsWorkload } from '../../core/tests-workload.ts';
import { listOf } from '../../core/json.ts';
import type { History, Json } from '../../history/operation.ts';
import { pairs } from '../../history/pairs.ts';
import { register } from '../../workloads/register.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';
import type { RunFailure } from '../../store/failures.ts';

export function isWrongData({ check, subclass }: RunFailure, { system, workload }: SystemUnderTest): boolean {
  if (check === 'replicas-agree') return subclass === 'different data';
  // Their classes already name the operation or the command.
  if (system.promises !== undefined || workload.name === testsWorkload) return false;
  return check === 'consistency' || withDistinctNames(workload.checkers(0)).some(({ name }) => name === check);
}

/**
 * The worst anomaly in a history of registers that is not linearizable; undefined for other failures. A lost write counts as
 * a stale read, since one bug gives either, depending on the next write.
 */
export function anomalyOf({ check }: RunFailure, history: History, { workload }: SystemUnderTest): string | undefined {
  if (check !== 'linearizable' || workload.name !== register.name) return undefined;
  const written = new Set<string>();
  const refused = new Set<string>();
  const read: string[] = [];
  for (const { invocation, completion } of pairs(history)) {
    const { f, key, value } = invocation;
    const idOf = (one: Json | undefined): string => JSON.stringify([key, one]);
    if (f !== 'read')
      (completion?.type === 'fail' ? refused : written).add(idOf(f === 'cas' ? listOf(value)[1] : value));
    else if (completion?.type === 'ok' && completion.value !== null) read.push(idOf(completion.value));
  }
  const unwritten = read.filter((id) => !written.has(id));
  if (unwritten.length === 0) return 'stale read';
  return unwritten.every((id) => refused.has(id)) ? 'aborted read' : 'garbage read';
}
