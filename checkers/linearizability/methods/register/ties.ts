/**
 * Extends the zones of `chains.ts` to a part with predecessors. The model allows the chains of a linearization in any
 * order that begins with the initial one, and the reads of a block in any order. If each result identifies its write,
 * there is no other freedom, so a topological sort finds a linearization whenever there is one.
 */

import { NEVER } from '../../../../src/history/columns.ts';
import { heap } from '../../general/heap.ts';
import type { RegisterOperations } from './operations.ts';

interface Chain {
  readonly places: number[];
  /** Its first completion and its last invocation. */
  f: number;
  s: number;
  /** The chains that follow it because of a predecessor, and how many such edges from unplaced chains lead to it. */
  readonly successors: number[];
  waitsFor: number;
  isPlaced: boolean;
}

/** Rearranges `witness`. The result respects real time and the predecessors if any such rearrangement does. */
export function rearranged(operations: RegisterOperations, predecessor: Int32Array, witness: Int32Array): Int32Array {
  const chains = chainsOf(operations, predecessor, witness);
  const at = (index: number): Chain => chains[index] as Chain;
  const ready = heap((a, b) => at(a).s - at(b).s);
  for (const [index, { waitsFor }] of chains.entries()) if (waitsFor === 0) ready.add(index);
  const order: number[] = [];
  const place = (chain: Chain): void => {
    if (chain.isPlaced) return;
    chain.isPlaced = true;
    for (const one of chain.places) order.push(one);
    for (const next of chain.successors) if (--at(next).waitsFor === 0) ready.add(next);
  };
  place(at(0));
  for (const due of chains.toSorted((a, b) => a.f - b.f)) {
    // Only chains that were wholly invoked before its first completion may come before it.
    while (!due.isPlaced && ready.size() > 0) {
      const next = ready.take();
      if (at(next).s > due.f) {
        ready.add(next);
        break;
      }
      place(at(next));
    }
    place(due);
  }
  return Int32Array.from(order);
}

function chainsOf(
  { count, found, writes, invoked, returned }: RegisterOperations,
  predecessor: Int32Array,
  witness: Int32Array,
): readonly Chain[] {
  const empty = (): Chain => ({ places: [], f: NEVER, s: -1, successors: [], waitsFor: 0, isPlaced: false });
  const chains = [empty()];
  const chainOf = new Int32Array(count);
  /** Increases with each write, and again with the reads after it. */
  const stage = new Int32Array(count);
  let written = 0;
  for (const place of witness) {
    const isWrite = (writes[place] as number) >= 0;
    if (isWrite && (found[place] as number) < 0) chains.push(empty());
    stage[place] = isWrite ? 2 * ++written : 2 * written + 1;
    const chain = chains[(chainOf[place] = chains.length - 1)] as Chain;
    chain.places.push(place);
    chain.f = Math.min(chain.f, returned[place] as number);
    chain.s = Math.max(chain.s, invoked[place] as number);
  }
  for (const [index, chain] of chains.entries()) {
    chain.places.sort((a, b) => (stage[a] as number) - (stage[b] as number) || a - b);
    for (const place of chain.places) {
      const before = predecessor[place] as number;
      if (before < 0 || chainOf[before] === index) continue;
      chains[chainOf[before] as number]?.successors.push(index);
      chain.waitsFor++;
    }
  }
  return chains;
}
