/**
 * The general search for a linearization (Wing & Gong 1993, Lowe 2017), for any model. `explorer.ts` describes the
 * algorithm.
 */

import type { Stop } from '../../budget.ts';
import { isBundled, type CompleteModel } from '../../models/model.ts';
import type { Part } from '../part.ts';
import type { BoundedAnswer } from './bounded-search.ts';
import { pursuit } from './pursuit.ts';
import { defaultLimits } from './setting.ts';
import { verifiedPursuit } from './verification.ts';

/** A search for an order of a part's operations, for any model. */
export interface Search {
  /**
   * Runs until there is an answer or `stop`, which is polled often, returns true. After `stopped` it may be called
   * again.
   */
  advance(stop: Stop): 'valid' | 'invalid' | 'stopped';
  /** After `valid`: a linearization of the part (indices in it), as in `MethodAnswer.witness`. */
  witness(): Int32Array;
  /** How many of the first completions are known to be linearizable. */
  explained(): number;
  /** After `stopped`: the strongest answer under bounds on the timed-out calls, if there is one. */
  bounded(): BoundedAnswer | null;
  /** Bytes that its tables take. */
  bytes(): number;
  /** Configurations visited so far. */
  visited(): number;
}

/** A state that is possible after all operations of a part that returned, and an order that leads to it. */
export interface Final<State> {
  readonly state: State;
  readonly order: Int32Array;
}

/** A search for the states in which a part can end. */
export interface FinalsSearch<State> {
  /** Runs until all states or `statesMax` of them are found, or `stop` returns true. */
  advance(stop: Stop): 'all' | 'enough' | 'stopped';
  found(): readonly Final<State>[];
}

/** Searches for a linearization of the part. */
export function search<State>(model: CompleteModel<State>, part: Part, limits = defaultLimits): Search {
  const way = isBundled(model)
    ? pursuit(model, part, { any: true, accepts: () => true }, limits)
    : verifiedPursuit(model, part, limits);
  let answer: 'valid' | 'invalid' | 'stopped' = 'stopped';
  let order: Int32Array | null = null;
  return {
    advance(stop) {
      if (answer !== 'stopped') return answer;
      const came = way.advance(() => stop(way.bytes()));
      answer = came === 'found' ? 'valid' : came === 'none' ? 'invalid' : 'stopped';
      return answer;
    },
    witness() {
      if (answer !== 'valid')
        throw new RangeError('internal error: a witness was requested before the search found a linearization');
      order ??= way.order();
      return order;
    },
    explained: way.explained,
    bounded: way.bounded,
    bytes: way.bytes,
    visited: way.visited,
  };
}

/** Looks for every state in which the part can end. */
export function finals<State>(
  model: CompleteModel<State>,
  part: Part,
  { statesMax }: { readonly statesMax: number },
  limits = defaultLimits,
): FinalsSearch<State> {
  const found = new Map<number, Final<State>>();
  const wanted = { any: false, accepts: (state: number) => !found.has(state) };
  let way = pursuit(model, part, wanted, limits);
  let answer: 'all' | 'stopped' = 'stopped';
  return {
    advance(stop) {
      const stopWithBytes = (): boolean => stop(way.bytes());
      while (found.size < statesMax) {
        if (answer === 'all') return 'all';
        const came = way.advance(stopWithBytes);
        if (way.isTooCoarse()) {
          found.clear();
          way = pursuit({ ...model, distinguishesProcesses: true }, part, wanted, limits);
        } else if (came === 'stopped') return 'stopped';
        else if (came === 'none') answer = 'all';
        else found.set(way.stateNumber(), { state: way.state(), order: way.order() });
      }
      return 'enough';
    },
    found: () => [...found.values()],
  };
}
