/**
 * Bounds on what the timed-out calls of a part did. Without them, each such call may take effect at any later time, and a
 * search has to try all their sequences before it can reject a result.
 */

import { NEVER, outcomes } from '../../src/history/columns.ts';
import { count } from '../../src/history/format.ts';
import { NOBODY } from '../models/model.ts';
import type { Part } from './part.ts';
import type { TimeoutBounds } from './verdict.ts';

/** The part under `bounds`, and under those that it has already. It is unchanged if the bounds restrict nothing. */
export function withBounds(part: Part, bounds: TimeoutBounds): Part {
  const { effects, delay } = tighter(bounds, part.bounds ?? {});
  if (effects === undefined && delay === undefined) return part;
  const { row, invoked, outcome, columns } = part;
  // The expiry of a lease has an unknown outcome too, but is no call.
  const calls = [...row.keys()].filter((place) => columns.process[row[place] as number] !== NOBODY);
  const expiries = new Map<number, number>();
  for (const [i, place] of calls.entries()) {
    if (outcome[place] !== outcomes.info) continue;
    const itsRow = row[place] as number;
    const firstTooLate = delay === undefined ? undefined : calls[firstAfterTimeout(part, calls, i) + delay];
    const expiry = firstTooLate === undefined ? NEVER : (invoked[firstTooLate] as number) - 1;
    expiries.set(itsRow, Math.min(expiry, part.bounds?.expiries.get(itsRow) ?? NEVER));
  }
  return expiries.size === 0 ? part : { ...part, bounds: { ...definedBounds(effects, delay), expiries } };
}

export function withoutBounds(part: Part): Part {
  const { bounds: _bounds, ...unbounded } = part;
  return unbounded;
}

export const definedBounds = (effects: number | undefined, delay: number | undefined): TimeoutBounds => ({
  ...(effects !== undefined && { effects }),
  ...(delay !== undefined && { delay }),
});

function tighter(a: TimeoutBounds, b: TimeoutBounds): TimeoutBounds {
  const least = (name: keyof TimeoutBounds): number | undefined => {
    const bound = Math.min(a[name] ?? Infinity, b[name] ?? Infinity);
    return bound === Infinity ? undefined : bound;
  };
  return definedBounds(least('effects'), least('delay'));
}

/** The index in `calls` of the first call that is known to begin after the timeout of `calls[index]`. */
function firstAfterTimeout({ row, columns }: Part, calls: readonly number[], index: number): number {
  const { invoked, completed, invokedAt, completedAt, concurrentTies = false } = columns;
  const timedOut = row[calls[index] as number] as number;
  const hasTimeout = completed[timedOut] !== NEVER;
  const position = (hasTimeout ? completed : invoked)[timedOut] as number;
  const time = (hasTimeout ? completedAt : invokedAt)[timedOut] as number;
  const isEarlier = (other: number): boolean =>
    (invoked[other] as number) < position || (concurrentTies && invokedAt[other] === time);
  let next = index + 1;
  while (next < calls.length && isEarlier(row[calls[next] as number] as number)) next++;
  return next;
}

/** The bounds that restrict an operation of the part; undefined if it has no timed-out call. */
export function boundsOf({ bounds, row }: Part): TimeoutBounds | undefined {
  if (bounds === undefined || !row.some((one) => bounds.expiries.has(one))) return undefined;
  return definedBounds(bounds.effects, bounds.delay);
}

/** What must have happened for the bounds to be wrong: `more than 3 timed-out calls took effect, or one came …`. */
export function beyondBounds({ effects, delay }: TimeoutBounds): string {
  const late = delay === 0 ? 'after its timeout' : `over ${count(delay ?? 0, 'call')} late`;
  if (effects === undefined) return `a timed-out call took effect ${late}`;
  if (effects === 0) return 'a timed-out call took effect';
  const tooMany = `more than ${count(effects, 'timed-out call')} took effect`;
  return delay === undefined ? tooMany : `${tooMany}, or one came ${late}`;
}
