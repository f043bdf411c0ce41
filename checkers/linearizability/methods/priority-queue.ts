/**
 * Decides priority queues with distinct values, whose priorities may repeat, in O(n log n).
 *
 * A value can be removed or seen in any gap in which no value of smaller priority is certainly inside. So removals can
 * be simulated in time order, each as early as possible (`runQueue`): removing early and inserting late never blocks
 * another operation. (The condition is that of Bouajjani, Enea and Wang, "Checking linearizability of concurrent
 * priority queues", CONCUR 2017.)
 *
 * Removals of unknown outcome: one of them removes a value that is still inside once that value blocks another
 * operation. If there are too few to remove all blocking values at once, there is a choice, and two strategies are
 * tried. If both fail, but the history would be valid if the first such removal could remove everything, the method
 * gives no answer.
 */

import { countBelow } from '../../../src/core/arrays.ts';
import type { Json } from '../../../src/history/operation.ts';
import { bagElements, type Bag } from '../../models/bag.ts';
import type { States } from '../../models/nondeterministic.ts';
import { priorityOf } from '../../models/priority-queue.ts';
import { priorityQueueCalls } from '../../models/vocabulary.ts';
import type { Method, MethodAnswer } from '../method.ts';
import type { Part } from '../part.ts';
import { numbersBelow, contentsCore, type Contents } from './containers/contents.ts';
import { leastLater } from './containers/least.ts';
import { chain, knownPresence } from './containers/presence.ts';
import { decideContainer } from './containers/sizes.ts';
import { assignUnknown, hastened, NO_DEADLINE } from './containers/unknown-removals.ts';
import { runQueue, type Stuck } from './priority-queue-run.ts';

export const priorityQueueInTime: Method = {
  name: 'priority-queue-in-time',
  decide(model, part) {
    // Models of this family have this type of state, and the initial state is a single bag.
    const [bag = null] = model.init as States<Bag>;
    const initial = bagElements(bag);
    return decideContainer(part, {
      isInsertion: (f) => priorityQueueCalls.of(f) === 'insert',
      initial,
      decide: (contents) => decide(contents, ranksOf(part, contents, initial)),
    });
  },
};

function decide(contents: Contents, ranks: Int32Array): MethodAnswer {
  const { unknown } = contents;
  const eager = runQueue(contents, ranks, 'eager');
  if (eager.kind === 'order') return { kind: 'valid', witness: () => eager.order };
  // Without removals of unknown outcome, every other strategy would get stuck too.
  if (unknown.length === 0) return { kind: 'invalid', core: whyStuck(contents, ranks, eager) };
  const relaxed = runQueue(contents, ranks, 'unlimited');
  if (relaxed.kind !== 'order') return { kind: 'invalid', core: whyStuck(hastened(contents), ranks, relaxed) };
  const inside = knownPresence(contents);
  if (assignUnknown(contents, deadlines(contents, ranks), inside) === null) return { kind: 'invalid' };
  const late = runQueue(contents, ranks, 'late');
  if (late.kind === 'order') return { kind: 'valid', witness: () => late.order };
  return {
    kind: 'inapplicable',
    why: 'some removals have an unknown outcome, and it is unclear which elements they took',
  };
}

/** The core: values of smaller priority, one of which is certainly inside whenever the removal could have happened. */
function whyStuck(contents: Contents, ranks: Int32Array, { value, empty, peek }: Stuck): readonly number[] {
  const { removeFrom, removeBy, emptyFrom, emptyBy } = contents;
  if (value === -1) {
    const values = chain(contents, emptyFrom[empty] as number, emptyBy[empty] as number) ?? [];
    return contentsCore(contents, values, [contents.empty[empty] as number]);
  }
  const rank = ranks[value] as number;
  const isBefore = (v: number): boolean => (ranks[v] as number) < rank;
  const { from, by } = peek ?? { from: removeFrom[value] as number, by: removeBy[value] as number };
  const values = chain(contents, from, by, isBefore) ?? [];
  return contentsCore(contents, [value, ...values]);
}

/** By value: how many have a smaller priority. */
function ranksOf({ columns }: Part, { value }: Contents, initial: readonly Json[]): Int32Array {
  const priorities = new Float64Array(value.length);
  for (let v = 0; v < value.length; v++) {
    const number = value[v] as number;
    const element = number === -1 ? initial[v] : columns.values[number];
    priorities[v] = priorityOf(element ?? null) ?? Infinity;
  }
  const sorted = priorities.slice().sort();
  const ranks = new Int32Array(value.length);
  for (let v = 0; v < value.length; v++) ranks[v] = countBelow(sorted, priorities[v] as number);
  return ranks;
}

/**
 * By value without a known removal: the last gap in which it may be inside, because a value of greater priority is
 * removed certainly after it was inserted.
 */
function deadlines({ size, end, insertBy, removal, removeFrom, removeBy }: Contents, ranks: Int32Array): Int32Array {
  const deadline = new Int32Array(size).fill(NO_DEADLINE);
  const byRank = numbersBelow(size);
  byRank.sort((a, b) => (ranks[b] as number) - (ranks[a] as number));
  const returns = leastLater(end, NO_DEADLINE);
  let next = 0;
  for (const v of byRank) {
    if (removal[v] !== -1) continue;
    for (; next < size; next++) {
      const other = byRank[next] as number;
      if ((ranks[other] as number) <= (ranks[v] as number)) break;
      if (removal[other] !== -1) returns.add(removeFrom[other] as number, removeBy[other] as number);
    }
    const until = returns.after(insertBy[v] as number);
    if (until !== NO_DEADLINE) deadline[v] = until - 1;
  }
  return deadline;
}
