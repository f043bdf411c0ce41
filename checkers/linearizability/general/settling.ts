/**
 * Applies the forced moves of a configuration: linearizes open observers, and passes the returns of linearized
 * operations.
 */

import type { Effort, Setting } from './setting.ts';
import { MUTATOR, OBSERVER, OPTIONAL } from './timeline.ts';

/** A move is the place of the operation that is applied, or one of these. */
export const START = -1;
/** The returning operation is `seen`, and returns without being applied. */
export const PASS = -2;

/** A mutable configuration without its model state. */
export interface Settling {
  position: number;
  done: number;
  seen: number;
  /**
   * Makes the move `via`, which has led to `state`, and then all forced moves. The linearized operations are appended to
   * `record`; if one appears twice, its last place counts.
   */
  settle(via: number, state: number, record: number[] | null): void;
  /** Whether the next observer that has yet to take effect, if there is one, still can. */
  isPromising(state: number): boolean;
}

export function settling<State>({ timeline, transitions, tries }: Setting<State>, effort: Effort): Settling {
  const { returns, cls, roles, isReady, mutators, observers, observersInvoked, observersBefore, nextObserver } =
    timeline;
  const end = returns.length;
  const { after, admits, membersOf } = transitions;

  /** Whether one of several possible next states is the same state. */
  const mayStay = (state: number, next: number): boolean => next >= 0 && membersOf?.(next)?.includes(state) === true;

  /** Whether the open operation with this return can take effect in `state` without changing it. */
  const observe = (state: number, returning: number, record: number[] | null): boolean => {
    effort.looks++;
    const role = roles[returning];
    if (role === OPTIONAL) return true;
    if (isReady !== null && !isReady(returns[returning] as number, at.position, at.done, at.seen)) return false;
    const next = after(state, cls[returning] as number);
    if (role === OBSERVER ? next < 0 : next !== state && !mayStay(state, next)) return false;
    record?.push(returns[returning] as number);
    return true;
  };

  /** Linearizes the observers that are open at `position` and possible in `state`. */
  const observeOpen = (state: number, record: number[] | null): void => {
    const open = observers.open[at.position] as number;
    if (at.seen === open) return;
    for (let word = 0; word < observers.words; word++) {
      const its = tries.at(at.seen, observers.depth, word);
      let left = tries.at(open, observers.depth, word) & ~its;
      let now = its;
      while (left !== 0) {
        const bit = left & -left;
        left ^= bit;
        if (observe(state, observers.returnIn((word << 5) + 31 - Math.clz32(bit), at.position), record)) now |= bit;
      }
      if (now !== its) at.seen = tries.with(at.seen, observers.depth, word, now);
    }
  };

  /** The same for those that are invoked between the returns before and at `position`. */
  const observeNew = (state: number, record: number[] | null): void => {
    const to = observersBefore[at.position + 1] as number;
    for (let i = observersBefore[at.position] as number; i < to; i++) {
      const returning = observersInvoked[i] as number;
      if (observe(state, returning, record))
        at.seen = observers.flipped(at.seen, observers.slotOf[returns[returning] as number] as number);
    }
  };

  const apply = (place: number): void => {
    const slot = mutators.slotOf[place] as number;
    if (slot >= 0) at.done = mutators.flipped(at.done, slot);
    const other = observers.slotOf[place] as number;
    if (other >= 0 && !observers.has(at.seen, other)) at.seen = observers.flipped(at.seen, other);
  };

  const at: Settling = {
    position: 0,
    done: 0,
    seen: 0,
    settle(via, state, record) {
      if (via >= 0) record?.push(via);
      if (via !== START) apply(via === PASS ? (returns[at.position] as number) : via);
      // An observer may be the predecessor of another.
      for (let isOpen = via !== PASS && at.position < end; isOpen;) {
        const { seen } = at;
        observeOpen(state, record);
        isOpen = isReady !== null && at.seen !== seen;
      }
      while (at.position < end) {
        const place = returns[at.position] as number;
        const role = roles[at.position];
        if (role === OBSERVER) {
          if (!observers.has(at.seen, observers.slotOf[place] as number)) return;
        } else {
          if (!mutators.has(at.done, mutators.slotOf[place] as number)) return;
          at.done = mutators.flipped(at.done, mutators.slotOf[place] as number);
        }
        if (role !== MUTATOR) at.seen = observers.flipped(at.seen, observers.slotOf[place] as number);
        at.position++;
        // The state has not changed, so only newly invoked observers need a check. Predecessors come first among them.
        if (at.position < end) observeNew(state, record);
      }
    },
    isPromising(state) {
      if (!transitions.looksAhead) return true;
      for (let next = nextObserver[at.position] as number; next < end; next = nextObserver[next + 1] as number) {
        const slot = observers.slotOf[returns[next] as number] as number;
        effort.looks++;
        const open = observers.open[at.position] as number;
        const isOpen = (tries.at(open, observers.depth, slot >>> 5) >>> (slot & 31)) & 1;
        const isThis = isOpen === 1 && observers.returnIn(slot, at.position) === next;
        const isSeen = (tries.at(at.seen, observers.depth, slot >>> 5) >>> (slot & 31)) & 1;
        if (!isThis || isSeen === 0) return admits(state, cls[next] as number);
      }
      return true;
    },
  };
  return at;
}
