/** Finds the two micro-operations that prove an edge between list-append transactions. */

import { NEVER } from '../../src/history/columns.ts';
import { APPEND } from '../../src/history/list-columns.ts';
import type { CycleStep } from './levels.ts';
import type { ListGraph } from './list-graph.ts';

export interface Proof {
  readonly key: number;
  /** The micro-operations of the two transactions that prove the edge. */
  readonly first: number;
  readonly second: number;
}

/** The proof of an edge; of several, the one with the closest versions. Null for session and real-time edges. */
export function proofOf(
  { lists, place, version, firstVersion, rowOf }: ListGraph,
  { from, to, kind }: CycleStep,
): Proof | null {
  if (kind === 'session' || kind === 'real-time') return null;
  const { start, key, length, others } = lists;
  const placeOf = (m: number): number => ((place[m] as number) < 0 ? NEVER : (place[m] as number));
  const isAppend = (m: number): boolean => length[m] === APPEND;
  const isRead = (m: number): boolean => (length[m] as number) >= 0 && !others.has(m);
  /** The distance between the versions of two micro-operations, or Infinity if they don't prove the edge. */
  const distance = (a: number, b: number): number => {
    switch (kind) {
      case 'ww':
        return isAppend(a) && isAppend(b) && placeOf(a) < placeOf(b) ? placeOf(b) - placeOf(a) : Infinity;
      case 'wr':
        return isAppend(a) && isRead(b) && placeOf(a) < (length[b] as number)
          ? (length[b] as number) - placeOf(a)
          : Infinity;
      case 'unread':
        return isAppend(a) && isAppend(b) && placeOf(a) === NEVER && placeOf(b) === NEVER ? 0 : Infinity;
      default:
        return isRead(a) && isAppend(b) && placeOf(b) >= (length[a] as number)
          ? placeOf(b) - (length[a] as number)
          : Infinity;
    }
  };
  let best: (Proof & { readonly at: number }) | null = null;
  for (let a = start[from] as number; a < (start[from + 1] as number); a++) {
    for (let b = start[to] as number; b < (start[to + 1] as number); b++) {
      if (key[a] !== key[b]) continue;
      const at = distance(a, b);
      if (at < (best?.at ?? Infinity)) best = { key: key[a] as number, first: a, second: b, at };
    }
  }
  // For a wr edge, prefer the last element of the read if the writer appended it. The closest append may be another
  // one.
  if (best === null || kind !== 'wr') return best;
  const last = version[(firstVersion[best.key] as number) + (length[best.second] as number) - 1] ?? -1;
  return last >= 0 && rowOf[last] === from ? { ...best, first: last } : best;
}
