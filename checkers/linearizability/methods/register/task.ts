/** The state and helpers that the methods for assigning operations to blocks share (`rounds.ts`, `settle.ts`). */

import { candidates, type Candidates } from './candidates.ts';
import { arrange, closure, emptyChains, type Chains } from './chains.ts';
import type { RegisterOperations, Sources } from './operations.ts';
import { merged, place, type Placement } from './placement.ts';

export type Settled =
  | { readonly kind: 'valid'; witness(): Int32Array }
  /** `core` as in `MethodAnswer`. */
  | { readonly kind: 'invalid'; readonly core: readonly number[] | undefined }
  /** It found no answer within its limits. */
  | { readonly kind: 'open' };

export interface RegisterTask {
  readonly operations: RegisterOperations;
  readonly unassigned: Int32Array;
  /** The indices in `unassigned`, in completion order. */
  readonly byReturn: Int32Array;
  /** The sources that follow from the values alone. */
  readonly knownSource: Int32Array;
  /** The same, plus the blocks of the current assignments. */
  readonly source: Int32Array;
  /** The chains from the last time that `source` was arranged. */
  readonly chains: Chains;
  /** The total number of operations arranged so far. */
  work: number;
}

export function taskOf(operations: RegisterOperations, { source: knownSource, unassigned }: Sources): RegisterTask {
  const { returned } = operations;
  const end = (number: number): number => returned[unassigned[number] as number] as number;
  const byReturn = Int32Array.from(unassigned.keys()).sort((a, b) => end(a) - end(b));
  const source = knownSource.slice();
  return { operations, unassigned, byReturn, knownSource, source, chains: emptyChains(operations.count), work: 0 };
}

/** Arranges the current assignments. Returns null, or the operations of a conflict with all that they depend on. */
export function conflictOf(task: RegisterTask): readonly number[] | null {
  const { operations, source, chains } = task;
  task.work += operations.count;
  const refused = arrange(operations, source, chains);
  return refused === null ? null : closure(operations, source, chains, refused);
}

/**
 * The candidate blocks before any assignment. A block that is not among them occurs in no linearization.
 */
export function candidatesAtFirst({ operations, knownSource }: RegisterTask): Candidates {
  const chains = emptyChains(operations.count);
  arrange(operations, knownSource, chains);
  return candidates(operations, knownSource, chains);
}

export interface Tried {
  readonly order: Int32Array;
  readonly placement: Placement;
}

/** Inserts the operations that are still unassigned into the order of the chains, which must have no conflict. */
export function tryToPlace({ operations, unassigned, byReturn, source, chains }: RegisterTask): Tried {
  const order = orderOf(operations, source, chains);
  return { order, placement: place(operations, source, order, unassigned, byReturn) };
}

export function validBy({ unassigned }: RegisterTask, { order, placement }: Tried): Settled {
  return { kind: 'valid', witness: () => merged(order, unassigned, placement.gap) };
}

// The linearization that the chains define: chain after chain, and in each block the producer, then the reads.

/** The indices of all operations that are in a chain. Requires that `arrange` found no conflict. */
export function orderOf(operations: RegisterOperations, source: Int32Array, chains: Chains): Int32Array {
  const { count, writes } = operations;
  // The reads of each block as a linked list in invocation order, which always respects real time.
  const first = new Int32Array(count + 1).fill(-1);
  const after = new Int32Array(count);
  let size = 0;
  for (let i = count - 1; i >= 0; i--) {
    const block = source[i] as number;
    if ((writes[i] as number) >= 0) size += chains.needed[i] as number;
    else if (block >= 0) {
      after[i] = first[block] as number;
      first[block] = i;
      size++;
    }
  }
  const order = new Int32Array(size);
  let place = 0;
  for (let at = 0; at < chains.count; at++) {
    let block = chains.head[chains.order[at] as number] as number;
    while (block >= 0) {
      if (block < count) order[place++] = block;
      for (let read = first[block] as number; read >= 0; read = after[read] as number) order[place++] = read;
      block = chains.next[block] as number;
    }
  }
  return order;
}
