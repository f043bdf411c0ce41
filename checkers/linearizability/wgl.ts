/**
 * The plain WGL search: that of Wing & Gong (1993), with the cache of Lowe (2017). It confirms violations, so it shares no
 * code with the fast methods or the general search, prunes nothing, and is short enough to be checked by reading.
 */

import { outcomes } from '../../src/history/columns.ts';
import { impossible, type Model } from '../models/model.ts';
import { operationAt, type Part } from './part.ts';
import { brokenBound } from './replay-witness.ts';

export interface PlainModel<State> extends Pick<Model<State>, 'init' | 'step'> {
  equal(a: State, b: State): boolean;
}

/** Whether the part is linearizable; null if that takes more than `callsMax` calls of the model. */
export function wgl<State>(model: PlainModel<State>, part: Part, callsMax: number): boolean | null {
  const { count, invoked, returned, outcome, predecessor } = part;
  const isDone = new Uint8Array(count);
  const order: number[] = [];
  /** By the set of linearized operations: the states from which the others have no linearization. */
  const deadEnds = new Map<string, State[]>();
  let calls = 0;

  const search = (state: State, done: bigint, required: number): boolean | null => {
    if (required === 0) return true;
    const key = done.toString(32);
    const known = deadEnds.get(key) ?? [];
    calls += known.length;
    if (known.some((other) => model.equal(other, state))) return false;
    // An operation may come next unless another one that is left returned before it was invoked.
    let firstReturn = Infinity;
    for (let place = isDone.indexOf(0); place < count && (invoked[place] as number) <= firstReturn; place++) {
      if (isDone[place] === 1) continue;
      firstReturn = Math.min(firstReturn, returned[place] as number);
      if (isDone[predecessor?.[place] ?? -1] === 0) continue;
      if (part.bounds !== undefined && brokenBound(part, [...order, place]) >= 0) continue;
      if (++calls > callsMax) return null;
      const next = model.step(state, operationAt(part, place));
      if (next === impossible) continue;
      isDone[place] = 1;
      order.push(place);
      const answer = search(next, done | (1n << BigInt(place)), required - Number(outcome[place] !== outcomes.info));
      isDone[place] = 0;
      order.pop();
      if (answer !== false) return answer;
    }
    deadEnds.set(key, [...known, state]);
    return false;
  };
  // An operation of unknown outcome need not happen.
  return search(model.init, 0n, outcome.filter((one) => one !== outcomes.info).length);
}
