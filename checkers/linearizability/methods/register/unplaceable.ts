/** Builds a small core, where that is easy, that shows why an unassigned operation can't be linearized. */

import { arrange, closure, emptyChains } from './chains.ts';
import { NO_VALUE, type RegisterOperations } from './operations.ts';
import { conflictOf, type Settled, type RegisterTask } from './task.ts';

/** A larger core explains nothing. */
const coreMax = 64;

/**
 * The verdict that unassigned operation `i` can't be linearized. The core is computed lazily, so `task` must not change
 * after this call.
 */
export function unplaceable(task: RegisterTask, i: number): Settled {
  let found: { readonly core: readonly number[] | undefined } | null = null;
  return {
    kind: 'invalid',
    get core() {
      found ??= { core: coreAround(task, i) };
      return found.core;
    },
  };
}

/**
 * Builds a core that proves, for each block in it, that unassigned operation `i` did not observe that block. The same
 * goes for the initial value, which needs no operation.
 */
function coreAround(task: RegisterTask, i: number): readonly number[] | undefined {
  const { operations, source, knownSource } = task;
  const { count, initial, found, denied, writes } = operations;
  source.set(knownSource);
  const suits = (value: number): boolean => ((denied[i] as number) >= 0 ? value !== denied[i] : value === found[i]);
  const core = new Set([i, ...surroundings(task, i)]);
  for (;;) {
    if (core.size > coreMax) return undefined;
    const blocks = [...core].filter((index) => (writes[index] as number) >= 0 && suits(writes[index] as number));
    if (suits(initial)) blocks.push(count);
    const conflicts = among(operations, knownSource, core);
    const possible = blocks.find((block) => !conflicts(i, block));
    if (possible === undefined) return [...core].sort((a, b) => a - b);
    source[i] = possible;
    const conflict = conflictOf(task);
    source[i] = NO_VALUE;
    if (conflict === null) return undefined;
    for (const index of conflict) core.add(index);
  }
}

/**
 * The likely culprits. For a failed cas: the operations that show that its expected value was present all the time. For
 * a read: all possible producers of its value, without which it would fail for the wrong reason.
 */
function surroundings(task: RegisterTask, i: number): readonly number[] {
  const { operations, source, chains } = task;
  const { count, initial, found, denied, writes } = operations;
  const value = denied[i] as number;
  conflictOf(task);
  const indices: number[] = [];
  const wanted = value >= 0 ? value : found[i];
  for (let block = 0; block <= count && indices.length <= coreMax; block++) {
    if ((block < count ? writes[block] : initial) !== wanted) continue;
    if (block < count) indices.push(block);
    if (value < 0) continue;
    for (const by of [chains.firstReturned, chains.lastInvoked, chains.next]) indices.push(by[block] as number);
  }
  const isSure = (index: number): boolean => operations.certain[index] === 1 || chains.needed[index] === 1;
  const known = indices.filter((index) => index >= 0);
  // An operation that need not have happened needs no dependencies.
  const others = value < 0 ? known.filter((index) => !isSure(index)) : [];
  return [...closure(operations, source, chains, known.filter(isSure)), ...others];
}

/**
 * Returns a test of whether the given operations are not linearizable on their own if operation `i` reads from `block`.
 */
function among(
  operations: RegisterOperations,
  knownSource: Int32Array,
  indices: Iterable<number>,
): (i: number, block: number) => boolean {
  const chosen = Int32Array.from(indices).sort();
  const few = <Column extends Int32Array | Uint8Array>(column: Column, into: Column): Column => {
    for (let at = 0; at < chosen.length; at++) into[at] = column[chosen[at] as number] as number;
    return into;
  };
  const ints = (column: Int32Array): Int32Array => few(column, new Int32Array(chosen.length));
  const those: RegisterOperations = {
    ...operations,
    count: chosen.length,
    found: ints(operations.found),
    writes: ints(operations.writes),
    denied: ints(operations.denied),
    certain: few(operations.certain, new Uint8Array(chosen.length)),
    invoked: ints(operations.invoked),
    returned: ints(operations.returned),
  };
  /** Maps a block to its index in the subset. The block of the initial value gets the index after the last. */
  const placeOf = (by: number): number => (by === operations.count ? chosen.length : by < 0 ? by : chosen.indexOf(by));
  const known = ints(knownSource).map(placeOf);
  const chains = emptyChains(those.count);
  return (i, block) => {
    const source = known.slice();
    source[chosen.indexOf(i)] = placeOf(block);
    return arrange(those, source, chains) !== null;
  };
}
