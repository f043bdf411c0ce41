/**
 * Searches for an order of calls in which the model returns what clients received. It is Wing and Gong's algorithm with
 * Lowe's memoisation, run best-first: it continues from the deepest node with the lowest heuristic cost, until nothing
 * is left to try.
 */

import { nothingDone, openAfter, withCall, type Done, type Open, type TimedCall } from './done.ts';
import { isGiven, withId, type GivenIds } from './ids.ts';
import { optionsOf, type Option } from './options.ts';
import type { State, Transition, TransitionTable } from './transitions.ts';

export interface OrderSearch {
  /** Searches until `stop`, which is polled often, returns true. After `stopped` it can be resumed. */
  advance(stop: () => boolean): 'found' | 'none' | 'stopped';
  /** The furthest index up to which some order explains all completed calls. */
  explainedUntil(): number;
  /** After `found`: what the model returned for the call marked `isAsked`. */
  answer(): string | undefined;
  /** Continues the search for another result of that call. */
  resume(): void;
}

/** A node of the search: the calls linearized so far, and the resulting state. */
interface SearchNode {
  readonly state: State;
  readonly done: Done;
  readonly ids: GivenIds;
  /** Idle calls that were linearized as early as possible, but could still have come later. */
  readonly early: readonly number[];
  readonly answer: string | undefined;
  /** How many calls are done. */
  readonly depth: number;
  /** The accumulated heuristic cost. */
  readonly cost: number;
}

interface Fork {
  readonly place: SearchNode;
  readonly options: readonly Option[];
  next: number;
}

/** One unit of heuristic cost is worth this many calls of depth. */
const worth = 12;

/** `changing` has the operations known to change the state. The search adds to it, and searches may share it. */
export function orderSearch(table: TransitionTable, calls: readonly TimedCall[], changing: Set<string>): OrderSearch {
  const options = optionsOf(table, calls, changing);
  let visited = new Map<string, SearchNode[]>();
  let forks = queue<Fork>();
  const found: SearchNode[] = [];
  let explained = -Infinity;
  let isBegun = false;

  const after = (
    place: SearchNode,
    call: number,
    { state, ids, answer }: Transition,
    cost: number,
    isEarly: boolean,
  ): SearchNode => {
    const { from = 0 } = calls[call] ?? {};
    const early = place.early.filter((other) => (calls[other]?.to ?? 0) > from);
    return {
      state,
      done: withCall(calls, place.done, call),
      ids: ids.reduce(withId, place.ids),
      early: isEarly ? [...early, call] : early,
      answer: answer ?? place.answer,
      depth: place.depth + 1,
      cost: place.cost + cost,
    };
  };

  /** Linearizes all idle calls, then queues the remaining choices. */
  const enter = (entered: SearchNode): void => {
    let place = entered;
    for (;;) {
      const open = openAfter(calls, place.done);
      explained = Math.max(explained, open.limit);
      if (open.calls.length === 0) {
        found.push(place);
        return;
      }
      const { state } = place;
      const idle = open.calls.find((i) => options.isIdle(state, i));
      if (idle === undefined) {
        fork(place, open);
        return;
      }
      place = after(place, idle, { state, ids: [], changes: false }, 0, true);
    }
  };

  const fork = (place: SearchNode, open: Open): void => {
    const { state, done, ids, answer = '' } = place;
    const name = `${state.number} ${done.base} ${done.ahead.join()} ${ids?.hash ?? 0} ${answer}`;
    // A visited node that used a subset of these optional calls subsumes this one.
    const alike = visited.get(name) ?? [];
    if (alike.some((other) => other.done.extra.every((call) => done.extra.includes(call)))) return;
    if (alike.push(place) === 1) visited.set(name, alike);
    const next = options.after(state, done, open);
    if (next.length > 0) put({ place, options: next, next: 0 });
  };

  const costOf = ({ options, next }: Fork): number => (options[next] as Option).cost + (next > 0 ? 1 : 0);
  const put = (one: Fork): void => {
    forks.put(one, Math.max(0, Math.round((one.place.cost + costOf(one)) * worth + calls.length - one.place.depth)));
  };

  const step = (one: Fork): void => {
    const { place } = one;
    const { call } = one.options[one.next] as Option;
    const cost = costOf(one);
    one.next++;
    if (one.next < one.options.length) put(one);
    for (const transition of options.transitionsOf(place.state, call)) {
      // Skip an optional call that changes nothing.
      if (calls[call]?.to === Infinity && transition.state === place.state) continue;
      if (!transition.ids.some((id) => isGiven(place.ids, id))) enter(after(place, call, transition, cost, false));
    }
  };

  /**
   * Whether a call linearized early as idle would have changed a later state. If so, the search may have missed orders.
   */
  const wereTooEarly = (): boolean => {
    let wereIdle = true;
    for (const { state, early } of [...visited.values()].flat()) wereIdle = options.wereIdle(state, early) && wereIdle;
    return !wereIdle;
  };

  const begin = (): void => {
    visited = new Map();
    forks = queue();
    const nothing = { state: table.init, done: nothingDone, ids: null, early: [], answer: undefined };
    enter({ ...nothing, depth: 0, cost: 0 });
  };

  return {
    advance(stop) {
      if (!isBegun) begin();
      isBegun = true;
      for (;;) {
        if (found.length > 0) return 'found';
        if (stop()) return 'stopped';
        const one = forks.take();
        if (one !== undefined) step(one);
        else if (wereTooEarly()) begin();
        else return 'none';
      }
    },
    explainedUntil: () => explained,
    answer: () => found[0]?.answer,
    resume: () => void found.shift(),
  };
}

/** A bucket priority queue: lowest number first, and last in, first out within a bucket. */
function queue<Item>() {
  const stacks: Item[][] = [];
  let lowest = 0;
  return {
    put(item: Item, at: number): void {
      (stacks[at] ??= []).push(item);
      lowest = Math.min(lowest, at);
    },
    take(): Item | undefined {
      while (lowest < stacks.length) {
        const item = stacks[lowest]?.pop();
        if (item !== undefined) return item;
        lowest++;
      }
      return undefined;
    },
  };
}
