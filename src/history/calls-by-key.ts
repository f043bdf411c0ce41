/** Lets a checker of independent keys hold the objects of only one key at a time. */

import { CompactHistory, pairsOf, type AnyHistory } from './compact-history.ts';
import type { Pair } from './pairs.ts';

/** The keys in the order of their first calls, each with a function that makes its calls. */
export type CallsByKey = ReadonlyMap<string | undefined, () => readonly Pair[]>;

export const isLong = (history: AnyHistory): history is CompactHistory =>
  history instanceof CompactHistory && history.isLong;

export const groupedByKey = (calls: readonly Pair[]): CallsByKey =>
  new Map([...Map.groupBy(calls, ({ invocation }) => invocation.key)].map(([key, group]) => [key, () => group]));

export function callsByKey(history: AnyHistory): CallsByKey {
  if (!isLong(history)) return groupedByKey(pairsOf(history));
  const { count, key, keys } = history.callColumns();
  /** The rows of a key form a linked list. The calls without a key are in the first. */
  const first = new Int32Array(keys.length + 1).fill(-1);
  const next = new Int32Array(count);
  for (let row = count - 1; row >= 0; row--) {
    const list = (key[row] as number) + 1;
    next[row] = first[list] as number;
    first[list] = row;
  }
  const callsFrom = (start: number) => (): readonly Pair[] => {
    const calls: Pair[] = [];
    for (let row = start; row >= 0; row = next[row] as number) calls.push(history.call(row));
    return calls;
  };
  const starts = first.filter((row) => row >= 0).sort();
  return new Map(Array.from(starts, (row) => [keys[key[row] as number], callsFrom(row)]));
}
