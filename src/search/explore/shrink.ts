/** Shrinks a failing run by removing the events that it does not need. */

import { removals } from '../../core/delta-debugging.ts';
import { isLost, isSlow, lost, slow, type Event } from './events.ts';
import { firstBroken } from './run.ts';
import type { Finding, Space } from './space.ts';

/** Applies the enabled events and returns them; null if they no longer give the same result. */
type Attempt = (events: readonly Event[]) => readonly Event[] | null;

/**
 * Removes large chunks of events, then smaller ones, until none can go. Removing a request also removes its
 * consequences. Yields the shortest run after each attempt.
 */
export function* leaveOut(events: readonly Event[], attempt: Attempt): Generator<readonly Event[], void> {
  let best = events;
  for (let before = Infinity, largest = Math.ceil(best.length / 2); best.length < before; largest = 1) {
    before = best.length;
    for (const { rest, accept } of removals(best, { largest, backwards: true })) {
      const shorter = attempt(rest);
      if (shorter !== null && shorter.length < best.length) {
        best = shorter;
        accept(shorter);
      }
      yield best;
    }
  }
}

/**
 * Shrinks a finding while the same check fails. It also tries each event without its disk fault. Yields after each
 * attempt.
 */
export function* shrink(space: Space, finding: Finding): Generator<Finding, void> {
  // A search checks invariants only at the end of a run, so one may have broken before its finding.
  let best = firstBroken(space, finding.events) ?? finding;
  const attempt: Attempt = (events) => {
    const found = firstBroken(space, events);
    if (found === null || found.check !== best.check || found.events.length > best.events.length) return null;
    best = found;
    return found.events;
  };
  for (const _ of leaveOut(best.events, attempt)) yield best;
  for (let at = best.events.length - 1; at >= 0; at--) {
    const event = best.events[at] ?? 0;
    if (isLost(event)) attempt(best.events.with(at, event - lost));
    else if (isSlow(event)) attempt(best.events.with(at, event - slow));
    yield best;
  }
}
