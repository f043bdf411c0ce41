/** Tracks which calls the search has linearized, and which may come next. Calls are indexed in invocation order. */

import type { Call } from './transitions.ts';

interface Timed {
  readonly from: number;
  /** Infinite for an optional call, which need not have happened. */
  readonly to: number;
}

export interface TimedCall extends Call, Timed {}

export interface Done {
  /** All calls before this index are done or optional. */
  readonly base: number;
  /** The other calls that are done, sorted: required ones in `ahead`, optional ones in `extra`. */
  readonly ahead: readonly number[];
  readonly extra: readonly number[];
}

export const nothingDone: Done = { base: 0, ahead: [], extra: [] };

export interface Open {
  /** The required calls that may come next: those invoked before any remaining required call completed. */
  readonly calls: readonly number[];
  /** The earliest completion among them. */
  readonly limit: number;
}

export function openAfter(calls: readonly Timed[], { base, ahead }: Done): Open {
  const open: number[] = [];
  let limit = Infinity;
  for (let i = base; i < calls.length; i++) {
    const { from, to } = calls[i] as Timed;
    if (from > limit) break;
    if (to === Infinity || ahead.includes(i)) continue;
    limit = Math.min(limit, to);
    open.push(i);
  }
  return { calls: open.filter((i) => (calls[i] as Timed).from < limit), limit };
}

export function withCall(calls: readonly Timed[], { base, ahead, extra }: Done, call: number): Done {
  if (calls[call]?.to === Infinity) return { base, ahead, extra: inserted(extra, call) };
  if (call !== base) return { base, ahead: inserted(ahead, call), extra };
  let next = base + 1;
  let passed = 0;
  while (next < calls.length && (calls[next]?.to === Infinity || ahead[passed] === next)) {
    if (ahead[passed] === next) passed++;
    next++;
  }
  return { base: next, ahead: passed === 0 ? ahead : ahead.slice(passed), extra };
}

export const isDone = (calls: readonly Timed[], { base, ahead, extra }: Done, call: number): boolean =>
  calls[call]?.to === Infinity ? extra.includes(call) : call < base || ahead.includes(call);

function inserted(sorted: readonly number[], one: number): readonly number[] {
  const place = sorted.findIndex((other) => other > one);
  return place < 0 ? [...sorted, one] : sorted.toSpliced(place, 0, one);
}
