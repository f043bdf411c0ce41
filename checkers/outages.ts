/** Finds the outages in a history: the intervals from one served call to the next. A run follows them live in its table of service. */

import { firstWhere } from '../src/core/arrays.ts';
import { outcomes } from '../src/history/columns.ts';
import type { CompactHistory } from '../src/history/compact-history.ts';

/** An operation of the history, or a moment next to it. */
export interface Bound {
  readonly index: number;
  /** In ns since the test started. */
  readonly time: number;
}

export interface Gap {
  readonly from: Bound;
  readonly to: Bound;
  /** When the first call in it ended without being served; null if none did. */
  readonly failedNs: number | null;
  /** The index of the last event of a client in it; -1 if clients were idle. */
  readonly lastIndex: number;
}

export interface GapOptions {
  /** Operations that succeed while the system is down. */
  readonly background: readonly string[];
  /** A compare-and-set that found another value was served, too. */
  readonly acceptsRefusals?: boolean;
}

/** Divides the operations between the two bounds at each served call. Only the last gap ends at `to`. */
export function* gapsIn(
  history: CompactHistory,
  [from, to]: readonly [Bound, Bound],
  options: GapOptions,
): Generator<Gap> {
  const { f, names, outcome, invoked, completedAt } = history.callColumns();
  const isBackground = names.map((name) => options.background.includes(name));
  let [start, lastIndex] = [from, -1];
  let failedNs: number | null = null;
  for (let index = from.index + 1; index < to.index; index++) {
    const row = history.rowAt(index);
    if (row < 0 || isBackground[f[row] as number] === true) continue;
    const isServed = outcome[row] === outcomes.ok || (options.acceptsRefusals && outcome[row] === outcomes.mismatch);
    if (invoked[row] === index || isServed !== true) {
      if (invoked[row] !== index) failedNs ??= completedAt[row] as number;
      lastIndex = index;
      continue;
    }
    const end = { index, time: completedAt[row] as number };
    yield { from: start, to: end, failedNs, lastIndex };
    [start, failedNs, lastIndex] = [end, null, -1];
  }
  yield { from: start, to, failedNs, lastIndex };
}

/** The bounds of the operations from `fromNs` until just before `toNs`. */
export function boundsOf(history: CompactHistory, fromNs: number, toNs: number): readonly [Bound, Bound] {
  const indexAt = (ns: number): number => firstWhere(0, history.length, (i) => (history.at(i)?.time ?? 0) >= ns);
  return [
    { index: indexAt(fromNs) - 1, time: fromNs },
    { index: indexAt(toNs), time: toNs },
  ];
}
