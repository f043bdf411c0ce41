/** Pairs invocations with their completions. */

import type { Operation, Process } from './operation.ts';

/** An invocation and its completion. */
export interface Pair {
  readonly invocation: Operation;
  /** Null if the history ends before the operation completes. */
  readonly completion: Operation | null;
}

/**
 * The clients' operations in the order of their invocations, each with its completion. Nemesis operations are left out.
 * Throws a RangeError for a completion that completes nothing and for an invocation by a process that is still busy.
 */
export function pairs(history: Iterable<Operation>): readonly Pair[] {
  const result: { invocation: Operation; completion: Operation | null }[] = [];
  /** By process. Deleting each completed entry would make the map rehash all the time. */
  const latest = new Map<Process, (typeof result)[number]>();
  for (const operation of history) {
    const { process, type, index } = operation;
    if (process === 'nemesis') continue;
    const last = latest.get(process);
    const pending = last?.completion === null ? last : undefined;
    if (type === 'invoke') {
      if (pending !== undefined) {
        throw new RangeError(
          `operation ${index}: process ${process} is busy with operation ${pending.invocation.index}`,
        );
      }
      const pair = { invocation: operation, completion: null };
      latest.set(process, pair);
      result.push(pair);
    } else {
      if (pending === undefined) throw new RangeError(`operation ${index} completes nothing`);
      pending.completion = operation;
    }
  }
  return result;
}
