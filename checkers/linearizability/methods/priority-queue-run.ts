/**
 * Simulates a priority queue over the moments of a history. A value is inserted when its insertion completes, or just
 * before it is removed. It is removed as soon as its removal has been invoked and no smaller value is inside.
 *
 * `what` and `who` hold, by moment, the kind of event and its subject: a value, a removal that found the queue empty,
 * or a removal of unknown outcome. Three heaps hold values, with the smallest priority on top. `wanted` has those whose
 * removal was invoked. `known` has those inside that have a known removal, plus some that are already removed (`gone`).
 * `left` has those inside that have none.
 *
 * A peek waits in `wanted` like a removal, under the number `size` plus its index. It enters the order afterwards.
 */

import { addTo } from '../../../src/core/arrays.ts';
import type { Contents, Peek } from './containers/contents.ts';
import { heap } from '../general/heap.ts';
import { orderWithPeeks, type RunLog } from './priority-queue-peeks.ts';

/**
 * When removals of unknown outcome are used. `eager`: as soon as a value blocks another operation. `late`: at the last
 * possible moment. `unlimited`: like `eager`, but the first such removal may remove any number of values.
 */
export type Supply = 'eager' | 'late' | 'unlimited';

/**
 * The removal that completed before it could take effect: that of `value`, or the empty removal `empty`. The other
 * field is -1.
 */
export interface Stuck {
  readonly kind: 'stuck';
  readonly value: number;
  readonly empty: number;
  /** Set if it was a peek at `value` instead. */
  readonly peek?: Peek;
}

export type Run = { readonly kind: 'order'; readonly order: Int32Array } | Stuck;

const INSERTED = 1;
const WANTED = 2;
const DUE = 3;
const EMPTY = 4;
const EMPTY_DUE = 5;
const UNKNOWN = 6;

export function runQueue(contents: Contents, valueRanks: Int32Array, supply: Supply): Run {
  const { size, end, insertion, removal, empty, unknown, peeks, keptUntil } = contents;
  const { ranks, peeksAt, log } = schedulePeeks(contents, valueRanks);
  const { what, who } = schedule(contents);
  const byRank = (a: number, b: number): number => (ranks[a] as number) - (ranks[b] as number);
  const [wanted, known, left] = [heap(byRank), heap(byRank), heap(byRank)];
  const gone = new Uint8Array(ranks.length);
  const isInside = new Uint8Array(size);
  /** The removals that have yet to find the queue empty. */
  const waiting = new Set<number>();
  const order = new Int32Array(2 * size + empty.length);
  let placed = 0;
  let [available, used] = [0, 0];
  let moment = 0;

  const place = (operation: number): void => {
    if (operation !== -1) order[placed++] = operation;
  };
  const smallestKnown = (): number => {
    while (known.top() >= 0 && gone[known.top()] === 1) known.take();
    return known.top();
  };
  /**
   * Removes values without a known removal and with a rank below `rank`, as far as the supply allows. Returns whether
   * none is left.
   */
  const clear = (rank: number, mayUse: boolean): boolean => {
    for (let v = left.top(); v >= 0 && (ranks[v] as number) < rank; v = left.top()) {
      if (!mayUse || available === 0 || (supply !== 'unlimited' && used === available)) return false;
      if ((keptUntil[v] as number) > moment) return false;
      left.take();
      log?.removedAt.set(v, placed);
      if (supply !== 'unlimited') place(unknown[used++] as number);
    }
    return true;
  };
  /** Performs all removals that are possible now, but stops once `target` is removed. */
  const advance = (mayUse: boolean, target: number): void => {
    for (let v = wanted.top(); v >= 0; v = wanted.top()) {
      const smallest = smallestKnown();
      if (smallest >= 0 && (ranks[smallest] as number) < (ranks[v] as number)) return;
      if (!clear(ranks[v] as number, mayUse)) return;
      wanted.take();
      gone[v] = 1;
      if (v < size) {
        if (isInside[v] === 0) place(insertion[v] as number);
        log?.removedAt.set(v, placed);
        place(removal[v] as number);
      }
      if (v === target) return;
    }
    if (waiting.size === 0 || smallestKnown() >= 0 || !clear(Infinity, mayUse)) return;
    for (const i of waiting) place(empty[i] as number);
    waiting.clear();
  };
  /** Handles the peeks of this moment, and logs the gap before it. Returns a peek that completes too early. */
  const advancePeeks = (into: RunLog): Peek | null => {
    const numbers = peeksAt.get(moment) ?? [];
    for (const number of numbers) {
      const peek = peeks[number - size] as Peek;
      if (peek.by !== moment) continue;
      if (gone[number] === 0 && supply === 'late') advance(true, number);
      if (gone[number] === 0) return peek;
    }
    into.smallest[moment] = Math.min(ranks[smallestKnown()] ?? size, ranks[left.top()] ?? size);
    into.placed[moment] = placed;
    for (const number of numbers) if (gone[number] === 0) wanted.add(number);
    if (numbers.length > 0) advance(supply !== 'late', -1);
    return null;
  };

  for (; moment < end; moment++) {
    const peek = log && advancePeeks(log);
    if (peek !== null) return { kind: 'stuck', value: peek.value, empty: -1, peek };
    const it = who[moment] as number;
    switch (what[moment]) {
      case INSERTED:
        if (gone[it] === 1) break;
        isInside[it] = 1;
        place(insertion[it] as number);
        (removal[it] === -1 ? left : known).add(it);
        break;
      case WANTED:
        wanted.add(it);
        advance(supply !== 'late', -1);
        break;
      case DUE:
        if (gone[it] === 0 && supply === 'late') advance(true, it);
        if (gone[it] === 0) return { kind: 'stuck', value: it, empty: -1 };
        if (supply === 'late') advance(false, -1);
        break;
      case EMPTY:
        waiting.add(it);
        advance(supply !== 'late', -1);
        break;
      case EMPTY_DUE:
        if (waiting.has(it) && supply === 'late') advance(true, -1);
        if (waiting.has(it)) return { kind: 'stuck', value: -1, empty: it };
        break;
      case UNKNOWN:
        available++;
        if (supply !== 'late') advance(true, -1);
        break;
      default:
    }
  }
  return { kind: 'order', order: orderWithPeeks(contents, ranks, order.slice(0, placed), log) };
}

/** `ranks` has those of the values, and then those of the peeks. */
function schedulePeeks({ size, end, peeks }: Contents, valueRanks: Int32Array) {
  const ranks = new Int32Array(size + peeks.length);
  ranks.set(valueRanks);
  /** By moment: the peeks that begin or end there. */
  const peeksAt = new Map<number, number[]>();
  for (const [i, { value, from, by }] of peeks.entries()) {
    ranks[size + i] = ranks[value] as number;
    addTo(peeksAt, from, size + i);
    addTo(peeksAt, by, size + i);
  }
  const log: RunLog | null =
    peeks.length === 0 ? null : { smallest: new Int32Array(end), placed: new Int32Array(end), removedAt: new Map() };
  return { ranks, peeksAt, log };
}

function schedule(contents: Contents): { what: Uint8Array; who: Int32Array } {
  const { size, end, insertBy, removal, removeFrom, removeBy, emptyFrom, emptyBy, unknownFrom } = contents;
  const what = new Uint8Array(end);
  const who = new Int32Array(end);
  const at = (moment: number, kind: number, it: number): void => {
    what[moment] = kind;
    who[moment] = it;
  };
  for (let v = 0; v < size; v++) {
    at(insertBy[v] as number, INSERTED, v);
    if (removal[v] === -1) continue;
    at(removeFrom[v] as number, WANTED, v);
    // This replaces the INSERTED event if the insertion had not completed earlier. The insertion is in time if the
    // removal is.
    at(removeBy[v] as number, DUE, v);
  }
  emptyFrom.forEach((moment, i) => {
    at(moment, EMPTY, i);
  });
  emptyBy.forEach((moment, i) => {
    at(moment, EMPTY_DUE, i);
  });
  unknownFrom.forEach((moment, i) => {
    at(moment, UNKNOWN, i);
  });
  return { what, who };
}
