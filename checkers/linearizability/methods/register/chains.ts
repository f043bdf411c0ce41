/**
 * Decides whether a register with distinct values is linearizable, by the zones of Gibbons & Korach (Testing Shared
 * Memories, SIAM J. Comput. 26(4), 1997, section 4.1), extended to successful compare-and-set and to operations of
 * unknown outcome.
 *
 * A *block* (their cluster) is the operations during which the register holds one value: its producer, then the reads
 * of it. A successful cas ends the block of the value that it found and produces the next block. So blocks form
 * *chains*, which no other write can interrupt. Let f be the first completion and s the last invocation in a chain.
 * Chain i must precede chain j exactly if f(i) < s(j). In any cycle of that relation, the chain with the largest s
 * forms a 2-cycle with its successor. So the chains can be ordered exactly if no two have f(i) < s(j) and f(j) < s(i),
 * and then sorting by min(f, s) gives such an order.
 *
 * An operation of unknown outcome is *needed* if a completed or needed operation observed its value. Removing the
 * others from a linearization changes no observed value, so they are omitted.
 *
 * A block is identified by the index of its producer; the block of the initial value has the index `count`. `arrange`
 * fills all of `Chains`, in O(n) if positions are dense and in O(n log n) otherwise.
 */

import { NEVER } from '../../../../src/history/columns.ts';
import { type RegisterOperations, ORPHAN } from './operations.ts';

export interface Chains {
  /** By block: 1 if its producer happened. */
  readonly needed: Uint8Array;
  /** By block: if its producer has an unknown outcome, the operation that observed its value. */
  readonly neededBy: Int32Array;
  /** By block: the cas that ends it, or -1. */
  readonly next: Int32Array;
  /** By block: its read that completed first, and its read that was invoked last; -1 if it has none. */
  readonly firstReturned: Int32Array;
  readonly lastInvoked: Int32Array;
  /** By block: the last invocation among its producer and all before it in the chain. */
  readonly invokedThrough: Int32Array;
  /** By block: the chain it is in, or -1. */
  readonly chain: Int32Array;
  /** The number of chains. Chain 0 begins with the initial value and is first in `order`. */
  count: number;
  /** By chain: its first block. */
  readonly head: Int32Array;
  /** By chain: f and s, and the operations that define them. f of chain 0 is -1, without an operation. */
  readonly f: Int32Array;
  readonly s: Int32Array;
  readonly fOperation: Int32Array;
  readonly sOperation: Int32Array;
  /** The chains sorted by min(f, s), which is their linearization order. */
  readonly order: Int32Array;
  /** By index in `order`: the largest s up to there. */
  readonly largest: Int32Array;
}

/**
 * A few operations that contradict each other. They are not linearizable on their own once `closure` has added the
 * producer of each observed value, and an observer of each operation of unknown outcome.
 */
export type Conflict = readonly number[];

export function emptyChains(count: number): Chains {
  const ints = (): Int32Array => new Int32Array(count + 1);
  return {
    needed: new Uint8Array(count + 1),
    neededBy: ints(),
    next: ints(),
    firstReturned: ints(),
    lastInvoked: ints(),
    invokedThrough: ints(),
    chain: ints(),
    count: 0,
    head: ints(),
    f: ints(),
    s: ints(),
    fOperation: ints(),
    sOperation: ints(),
    order: ints(),
    largest: ints(),
  };
}

/**
 * Fills `chains`. Returns null if the operations with a source and all needed producers can be ordered, otherwise a
 * conflict. A cas without a source counts as a write.
 */
export function arrange(operations: RegisterOperations, source: Int32Array, chains: Chains): Conflict | null {
  return (
    findNeeded(operations, source, chains) ?? link(operations, source, chains) ?? zones(operations, source, chains)
  );
}

const conflict = (...operations: number[]): Conflict => operations.filter((one) => one >= 0);

function findNeeded(
  { count, certain, writes }: RegisterOperations,
  source: Int32Array,
  chains: Chains,
): Conflict | null {
  const { needed, neededBy } = chains;
  needed.fill(0);
  needed[count] = 1;
  for (let i = 0; i < count; i++) {
    if (certain[i] === 0) continue;
    if ((writes[i] as number) >= 0) needed[i] = 1;
    let by = i;
    let producer = source[i] as number;
    while (producer >= 0 && needed[producer] === 0) {
      needed[producer] = 1;
      neededBy[producer] = by;
      by = producer;
      producer = source[by] as number;
    }
    if (producer === ORPHAN) return conflict(by);
  }
  return null;
}

function link(operations: RegisterOperations, source: Int32Array, chains: Chains): Conflict | null {
  const { count, writes, returned } = operations;
  const { needed, next, firstReturned, lastInvoked } = chains;
  next.fill(-1);
  firstReturned.fill(-1);
  lastInvoked.fill(-1);
  for (let i = 0; i < count; i++) {
    const block = source[i] as number;
    if (block < 0) continue;
    if ((writes[i] as number) >= 0) {
      if (needed[i] === 0) continue;
      const other = next[block] as number;
      if (other >= 0) return conflict(other, i);
      next[block] = i;
    } else {
      const first = firstReturned[block] as number;
      if (first < 0 || (returned[i] as number) < (returned[first] as number)) firstReturned[block] = i;
      lastInvoked[block] = i;
    }
  }
  return null;
}

function zones(operations: RegisterOperations, source: Int32Array, chains: Chains): Conflict | null {
  const { count, writes } = operations;
  const { needed, chain } = chains;
  chain.fill(-1);
  chains.count = 0;
  const refused = walk(operations, chains, count);
  if (refused !== null) return refused;
  for (let i = 0; i < count; i++) {
    if (needed[i] === 0 || (writes[i] as number) < 0 || (source[i] as number) >= 0) continue;
    const wrong = walk(operations, chains, i);
    if (wrong !== null) return wrong;
  }
  // A cas is reached from the value that it found. One that no chain reached is part of a cycle of cas operations.
  for (let i = 0; i < count; i++) {
    if (needed[i] === 1 && (writes[i] as number) >= 0 && (chain[i] as number) < 0) return conflict(i);
  }
  sort(operations, chains);
  return sweep(chains);
}

/** Walks the chain that begins with `head`, and returns the first pair in it whose order contradicts real time. */
function walk({ count, invoked, returned }: RegisterOperations, chains: Chains, head: number): Conflict | null {
  const { next, firstReturned, lastInvoked, invokedThrough, chain } = chains;
  const number = chains.count++;
  let f = head === count ? -1 : NEVER;
  let fOperation = -1;
  let s = -1;
  let sOperation = -1;
  for (let block = head; block >= 0; block = next[block] as number) {
    chain[block] = number;
    if (block < count) {
      const end = returned[block] as number;
      if (end < s) return conflict(sOperation, block);
      if (end < f) {
        f = end;
        fOperation = block;
      }
      const begin = invoked[block] as number;
      if (begin > s) {
        s = begin;
        sOperation = block;
      }
    }
    invokedThrough[block] = s;
    const first = firstReturned[block] as number;
    if (first < 0) continue;
    const end = returned[first] as number;
    if (end < s) return conflict(sOperation, first);
    if (end < f) {
      f = end;
      fOperation = first;
    }
    const last = lastInvoked[block] as number;
    const begin = invoked[last] as number;
    if (begin > s) {
      s = begin;
      sOperation = last;
    }
  }
  chains.head[number] = head;
  chains.f[number] = f;
  chains.s[number] = s;
  chains.fOperation[number] = fOperation;
  chains.sOperation[number] = sOperation;
  return null;
}

/** With more positions per operation than this, a comparison sort is faster than a scan of the positions. */
const sparse = 8;

/** Sorts the chains by min(f, s). The keys are distinct, since chains share no operation. */
function sort({ count, invoked }: RegisterOperations, chains: Chains): void {
  const { f, s, order } = chains;
  order[0] = 0;
  if (count === 0) return;
  const begin = invoked[0] as number;
  // min(f, s) is never after the last invocation.
  const span = (invoked[count - 1] as number) - begin + 1;
  let index = 1;
  if (span <= sparse * count) {
    const at = new Int32Array(span);
    for (let i = 1; i < chains.count; i++) at[Math.min(f[i] as number, s[i] as number) - begin] = i;
    for (let position = 0; position < span; position++) {
      const i = at[position] as number;
      if (i > 0) order[index++] = i;
    }
    return;
  }
  const keys = new Float64Array(chains.count - 1);
  for (let i = 1; i < chains.count; i++) keys[i - 1] = Math.min(f[i] as number, s[i] as number) * chains.count + i;
  keys.sort();
  for (const key of keys) order[index++] = key % chains.count;
}

function sweep({ count, f, s, fOperation, sOperation, order, largest }: Chains): Conflict | null {
  let latest = 0;
  for (let index = 0; index < count; index++) {
    const i = order[index] as number;
    if (index > 0 && (f[i] as number) < (s[latest] as number)) {
      return conflict(
        fOperation[latest] as number,
        sOperation[latest] as number,
        fOperation[i] as number,
        sOperation[i] as number,
      );
    }
    if ((s[i] as number) > (s[latest] as number)) latest = i;
    largest[index] = s[latest] as number;
  }
  return null;
}

/** The operations of a conflict plus all that they depend on, in increasing order. */
export function closure(
  { count, certain }: RegisterOperations,
  source: Int32Array,
  { neededBy }: Chains,
  operations: Conflict,
): readonly number[] {
  const chosen = new Set<number>();
  const open = [...operations];
  for (let i = open.pop(); i !== undefined; i = open.pop()) {
    if (chosen.has(i)) continue;
    chosen.add(i);
    const producer = source[i] as number;
    if (producer >= 0 && producer < count) open.push(producer);
    if (certain[i] === 0) open.push(neededBy[i] as number);
  }
  return [...chosen].sort((a, b) => a - b);
}
