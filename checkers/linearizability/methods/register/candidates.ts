/**
 * Finds the blocks (`chains.ts`) that an unassigned operation (`settle.ts`) may have observed, given the assignments so
 * far.
 */

import { countBelow } from '../../../../src/core/arrays.ts';
import type { Chains } from './chains.ts';
import { NO_VALUE, type RegisterOperations } from './operations.ts';

export interface Candidates {
  /** Whether unassigned operation `i`, if it happened, may have observed `block`. False only if that is impossible. */
  admits(i: number, block: number): boolean;
  /** At most `max` such blocks: the latest invocation first, the initial value last. */
  all(i: number, max: number): readonly number[];
}

/** Requires that `arrange` filled `chains` without a conflict. The result is valid until they are arranged again. */
export function candidates(operations: RegisterOperations, source: Int32Array, chains: Chains): Candidates {
  const { count, initial, found, denied, writes, invoked, returned } = operations;
  const { needed, next, chain, invokedThrough, f, s, order, largest } = chains;
  const low = new Int32Array(chains.count);
  for (let index = 0; index < chains.count; index++) {
    const i = order[index] as number;
    low[index] = Math.min(f[i] as number, s[i] as number);
  }
  const returnedAfter = firstReturnsAfter(operations, chains);

  /** Caches the last bound, since many old blocks ask for the same one. */
  let boundOf = -1;
  let bound = 0;
  /** Whether a chain with this f and s would form a 2-cycle with another chain than the excepted ones. */
  const conflicts = (first: number, last: number, except: number, exceptToo = except): boolean => {
    // Only chains with f < last, and so with min(f, s) < last; and only with s > first.
    if (last !== boundOf) {
      boundOf = last;
      bound = countBelow(low, last);
    }
    let index = bound - 1;
    for (; index >= 0 && (largest[index] as number) > first; index--) {
      const other = order[index] as number;
      if (other === except || other === exceptToo) continue;
      if ((f[other] as number) < last && first < (s[other] as number)) return true;
    }
    return false;
  };

  const suits = (i: number, block: number): boolean => {
    const value = block === count ? initial : (writes[block] as number);
    if (value < 0) return false;
    return (denied[i] as number) >= 0 ? value !== denied[i] : value === found[i];
  };

  /**
   * Whether the chain that begins with cas `i`, if there is one, may continue from `block`, the end of another chain.
   */
  const continues = (i: number, block: number): boolean => {
    if ((next[block] as number) >= 0) return false;
    const itsChain = chain[block] as number;
    const by = chain[i] as number;
    if (by < 0) return true;
    if (itsChain === by || (f[by] as number) < (s[itsChain] as number)) return false;
    return !conflicts(
      Math.min(f[itsChain] as number, f[by] as number),
      Math.max(s[itsChain] as number, s[by] as number),
      itsChain,
      by,
    );
  };

  /** Whether `i` may have observed `block`, a write of unknown outcome that no other operation needs. */
  const mayHaveHappened = (i: number, block: number): boolean => {
    if ((writes[i] as number) >= 0) return true;
    const end = returned[i] as number;
    const last = Math.max(invoked[i] as number, invoked[block] as number);
    const found = source[block] as number;
    if (found < 0) return found === NO_VALUE && !conflicts(end, last, -1);
    // `arrange` assigns it to a chain only once it is needed.
    if (needed[found] === 0) return true;
    const itsChain = chain[found] as number;
    if ((next[found] as number) >= 0 || (s[itsChain] as number) > end) return false;
    return !conflicts(Math.min(f[itsChain] as number, end), Math.max(s[itsChain] as number, last), itsChain);
  };

  const admits = (i: number, block: number): boolean => {
    if (!suits(i, block)) return false;
    const begin = invoked[i] as number;
    const end = returned[i] as number;
    if (block < count && (invoked[block] as number) > end) return false;
    if (needed[block] === 0) return mayHaveHappened(i, block);
    const itsChain = chain[block] as number;
    if ((writes[i] as number) >= 0) return continues(i, block);
    if ((invokedThrough[block] as number) > end || (returnedAfter[block] as number) < begin) return false;
    return !conflicts(Math.min(f[itsChain] as number, end), Math.max(s[itsChain] as number, begin), itsChain);
  };

  return {
    admits,
    all(i, max) {
      const result: number[] = [];
      for (let block = countBelow(invoked, returned[i] as number) - 1; block >= 0; block--) {
        if (result.length === max) return result;
        if (admits(i, block)) result.push(block);
      }
      if (result.length < max && admits(i, count)) result.push(count);
      return result;
    },
  };
}

/** By block: the first completion among all operations that follow its reads in its chain. */
function firstReturnsAfter({ count, returned }: RegisterOperations, chains: Chains): Int32Array {
  const { head, next, firstReturned } = chains;
  const result = new Int32Array(count + 1);
  const blocks: number[] = [];
  for (let number = 0; number < chains.count; number++) {
    blocks.length = 0;
    for (let block = head[number] as number; block >= 0; block = next[block] as number) blocks.push(block);
    let earliest = Infinity;
    for (let at = blocks.length - 1; at >= 0; at--) {
      const block = blocks[at] as number;
      // An operation that never completes imposes no bound.
      result[block] = Math.min(earliest, 0x7fffffff);
      const first = firstReturned[block] as number;
      if (first >= 0) earliest = Math.min(earliest, returned[first] as number);
      if (block < count) earliest = Math.min(earliest, returned[block] as number);
    }
  }
  return result;
}
