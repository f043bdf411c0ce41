/** The branching step of the search in `order.ts`: which calls may come next, ranked by heuristics. */

import { isDone, type Done, type Open, type TimedCall } from './done.ts';
import { firstShown } from './first-shown.ts';
import type { State, Transition, TransitionTable } from './transitions.ts';

export interface Option {
  readonly call: number;
  /** The heuristic cost; lower is more promising. */
  readonly cost: number;
}

export interface Options {
  transitionsOf(state: State, call: number): readonly Transition[];
  /**
   * Whether the call is valid now and can be linearized immediately, because no call like it has ever changed the
   * state.
   */
  isIdle(state: State, call: number): boolean;
  /** All that may come next, the best first. */
  after(state: State, done: Done, open: Open): readonly Option[];
  /** Rechecks calls that were assumed idle. Returns false if one would change `state`; from then on it is not idle. */
  wereIdle(state: State, calls: readonly number[]): boolean;
}

/**
 * The heuristic looks ahead at this many read-only calls or, if there are none, at `dueMax` calls that complete next.
 */
const readersMax = 3;
const dueMax = 6;
const costMax = 3;

/** `changing` has the operations known to change the state. The search adds to it, and searches may share it. */
export function optionsOf(table: TransitionTable, calls: readonly TimedCall[], changing: Set<string>): Options {
  const kinds = calls.map((call) => table.kindOf(call));
  /** Refusals are tracked separately: they rarely change the state, even for an operation that otherwise does. */
  const groups = calls.map(
    ({ f, response }) => `${f}${response !== undefined && 'refused' in response ? ' refused' : ''}`,
  );
  const changingKinds = new Set<number>();
  const optional = calls.flatMap(({ to }, i) => (to === Infinity ? [i] : []));
  const shown = firstShown(calls);
  const callAt = (i: number): TimedCall => calls[i] as TimedCall;
  const isChanging = (i: number): boolean => changing.has(groups[i] as string);

  const transitionsOf = (state: State, i: number): readonly Transition[] => {
    const all = table.of(state, callAt(i), kinds[i]);
    if (all.some(({ changes }) => changes)) {
      changing.add(groups[i] as string);
      changingKinds.add(kinds[i] as number);
    }
    return all;
  };

  const guidesAfter = (done: Done, open: Open): readonly number[] => {
    const readers: number[] = [];
    for (let i = done.base; i < calls.length && readers.length < readersMax; i++)
      if (callAt(i).to < Infinity && !isChanging(i) && !isDone(calls, done, i)) readers.push(i);
    if (readers.length > 0) return readers;
    return open.calls.toSorted((a, b) => callAt(a).to - callAt(b).to).slice(0, dueMax);
  };

  /** How far the state after `call` is from the upcoming responses. The nearest one weighs most. */
  const distance = (state: State, call: number, guides: readonly number[]): number => {
    let least = Infinity;
    for (const transition of transitionsOf(state, call)) {
      let sum = 0;
      for (const [n, next] of guides.entries())
        if (next !== call) sum += table.distance(transition.state, callAt(next), kinds[next] as number) / (n + 1);
      least = Math.min(least, sum);
    }
    return least;
  };

  return {
    transitionsOf,
    isIdle(state, i) {
      if (isChanging(i)) return false;
      const all = transitionsOf(state, i);
      // A call that returns an id is not idle: the id may never be issued again, even if the model does not store it.
      return (
        all.length > 0 &&
        all.every(({ state: next, answer, ids }) => next === state && answer === undefined && ids.length === 0)
      );
    },
    wereIdle(state, early) {
      const before = changing.size;
      for (const i of early) transitionsOf(state, i);
      return changing.size === before;
    },
    after(state, done, open) {
      const possible: number[] = [];
      /** Among calls that are identical to the model, try only the one that completed first. */
      const add = (i: number): void => {
        const isLater = possible.some((other) => kinds[other] === kinds[i] && callAt(other).to <= callAt(i).to);
        const isPossible = transitionsOf(state, i).some(
          (transition) => callAt(i).to < Infinity || transition.state !== state,
        );
        if (!isLater && isPossible) possible.push(i);
      };
      for (const i of open.calls) add(i);
      for (const i of optional) {
        if (callAt(i).from > open.limit) break;
        if (!done.extra.includes(i)) add(i);
      }
      const guides = possible.length > 1 ? guidesAfter(done, open) : [];
      const distances = possible.map((i) => distance(state, i, guides));
      const least = Math.min(...distances);
      const options = possible.map((call, n) => {
        const more = Math.min(costMax, (distances[n] as number) - least);
        // An optional call: it may never have happened.
        if (callAt(call).to === Infinity) return { call, cost: more, first: 1 };
        return { call, cost: more, first: changingKinds.has(kinds[call] as number) ? 1 : 0 };
      });
      const shownAt = (call: number): number => Math.min(shown[call] as number, Number.MAX_VALUE);
      return options.sort(
        (a, b) =>
          a.first - b.first ||
          a.cost - b.cost ||
          shownAt(a.call) - shownAt(b.call) ||
          callAt(a.call).to - callAt(b.call).to ||
          a.call - b.call,
      );
    },
  };
}
