/** Adds operations that change nothing to a linearization of the others. */

import { NEVER } from '../../../../src/history/columns.ts';
import type { MethodAnswer } from '../../method.ts';
import type { Part } from '../../part.ts';
import type { Contents } from './contents.ts';

/** The state of a container while a linearization is replayed. */
export interface Replay {
  apply(place: number): void;
  allows(observer: number): boolean;
}

/**
 * Puts each of `observers` (in invocation order) at the first point of `order` that the times and the state allow. A later
 * point would help no other observer. Those that fit nowhere are `unplaced`.
 */
export function placeObservers(
  { invoked, returned }: Part,
  order: Int32Array,
  observers: readonly number[],
  replay: Replay,
): { readonly order: Int32Array; readonly unplaced: readonly number[] } {
  /** By index in `order`: the first completion of the operations from there on. */
  const due = new Int32Array(order.length + 1).fill(NEVER);
  for (let i = order.length - 1; i >= 0; i--)
    due[i] = Math.min(due[i + 1] as number, returned[order[i] as number] as number);
  const result: number[] = [];
  const unplaced: number[] = [];
  let waiting: number[] = [];
  let next = 0;
  for (let i = 0; i <= order.length; i++) {
    const place = order[i];
    const nextInvocation = place === undefined ? NEVER : (invoked[place] as number);
    let firstCompletion = due[i] as number;
    const earlier = waiting;
    waiting = [];
    const consider = (observer: number): void => {
      if (replay.allows(observer)) result.push(observer);
      else if ((returned[observer] as number) < nextInvocation) unplaced.push(observer);
      else {
        waiting.push(observer);
        firstCompletion = Math.min(firstCompletion, returned[observer] as number);
      }
    };
    earlier.forEach(consider);
    while (next < observers.length && (invoked[observers[next] as number] as number) < firstCompletion)
      consider(observers[next++] as number);
    if (place === undefined) break;
    result.push(place);
    replay.apply(place);
  }
  return { order: Int32Array.from(result), unplaced };
}

/** Completes the witness of a queue or a stack, whose removals take the `oldest` or the `newest` value. */
export function withPeeks(
  answer: MethodAnswer,
  part: Part,
  contents: Contents,
  end: 'oldest' | 'newest',
): MethodAnswer {
  const { peeks, insertion } = contents;
  if (answer.kind !== 'valid' || peeks.length === 0) return answer;
  const witness = (): Int32Array => {
    const inserted = new Map(Array.from(insertion, (place, v) => [place, v]));
    const seen = new Map(peeks.map(({ place, value }) => [place, value]));
    const inside = [...insertion.keys()].filter((v) => insertion[v] === -1);
    let oldest = 0;
    return placeObservers(part, answer.witness(), [...seen.keys()], {
      apply(place) {
        const v = inserted.get(place);
        if (v !== undefined) inside.push(v);
        else if (end === 'newest') inside.pop();
        else if (oldest < inside.length) oldest++;
      },
      allows: (place) => seen.get(place) === inside.at(end === 'oldest' ? oldest : -1),
    }).order;
  };
  return { kind: 'valid', witness };
}
