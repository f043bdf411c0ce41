/**
 * Decides a FIFO queue whose part has predecessors. The general search notices a wrong order of two enqueues only at
 * their dequeues, which is too late. The search for sequential consistency takes any partial order, so this gives it the
 * known order.
 */

import { countBelow } from '../../../src/core/arrays.ts';
import { NEVER, outcomes } from '../../../src/history/columns.ts';
import { inspectionCalls, queueCalls } from '../../models/vocabulary.ts';
import type { Chain, QueueOperations } from '../../sequential/queue-operations.ts';
import { queueOrderSteps, type Edge } from '../../sequential/queue-order.ts';
import { subPart, type Part } from '../part.ts';

/** The search has a clock entry, and up to one edge, for each operation and chain. It can't pause while it builds them. */
const entriesMax = 500_000;

/**
 * The queue begins empty and has distinct values. `witness` is a linearization that ignores the predecessors. It says
 * what the operations of unknown outcome did, so with any of those, finding no order proves nothing. Returns a
 * linearization, `invalid`, or null if it can't tell.
 */
export function* queueOrderWithTies(whole: Part, witness: Int32Array): Generator<void, Int32Array | 'invalid' | null> {
  const places = witness.toSorted();
  const part = subPart(whole, places);
  const contents = contentsOf(
    part,
    witness.map((place) => countBelow(places, place)),
  );
  const order = contents === null ? null : orderOf(part);
  if (contents === null || order === null) return null;
  const { count, row, returned } = part;
  const operations = { ...contents, ...order, count, row: [...row], end: [...returned], queues: 1, lost: 0 };
  const found = yield* queueOrderSteps(operations, order.edges.concat(edgesOfLastHead(contents, order)));
  if (found.valid === true) return Int32Array.from(found.order, (place) => places[place] as number);
  return whole.outcome.includes(outcomes.info) ? null : 'invalid';
}

type Contents = Pick<QueueOperations, 'elements' | 'empties'> & {
  /** The peeks of the element that stays at the head in the end. */
  readonly lastPeeks: readonly number[];
};

/** Null if an operation read a size other than 0. */
function contentsOf({ columns, f }: Part, witness: Int32Array): Contents | null {
  const elements: { queue: number; insertion: number; removal: number; peeks?: number[] }[] = [];
  const empties: { queue: number; operation: number }[] = [];
  const peeks: number[] = [];
  let taken = 0;
  for (const place of witness) {
    const name = columns.names[f[place] as number] as string;
    const call = inspectionCalls.of(name) ?? queueCalls.of(name);
    const head = elements[taken];
    if (call === 'enqueue') elements.push({ queue: 0, insertion: place, removal: -1 });
    else if (head === undefined) empties.push({ queue: 0, operation: place });
    else if (call === 'peek') peeks.push(place);
    else if (call === 'dequeue') {
      head.removal = place;
      head.peeks = peeks.splice(0);
      taken++;
    } else return null;
  }
  return { elements, empties, lastPeeks: peeks };
}

/** An element that is seen but never removed is the first of those that stay, and is seen after all removals. */
function edgesOfLastHead({ elements, lastPeeks }: Contents, { chains }: KnownOrder): readonly Edge[] {
  const [head, ...behind] = elements.filter(({ removal }) => removal < 0).map(({ insertion }) => insertion);
  if (head === undefined || lastPeeks.length === 0) return [];
  const removals = new Set(elements.map(({ removal }) => removal));
  const lastRemovals = chains.flatMap(({ operations }) => operations.findLast((one) => removals.has(one)) ?? []);
  return [
    ...behind.map((to) => ({ from: head, to, because: null })),
    ...[head, ...lastRemovals].flatMap((from) => lastPeeks.map((to) => ({ from, to, because: null }))),
  ];
}

type KnownOrder = Pick<QueueOperations, 'chains' | 'chain' | 'place'> & { readonly edges: readonly Edge[] };

/** Covers the known order with chains, and edges between them. Null if that takes too much memory. */
function orderOf({ count, invoked, returned, predecessor }: Part): KnownOrder | null {
  /** `ended` counts the operations of a chain that have returned. */
  const chains: (Chain & { ended: number })[] = [];
  const chain: number[] = [];
  const place: number[] = [];
  const edges: Edge[] = [];
  const endOf = (operation = -1): number => returned[operation] ?? NEVER;
  for (const [to, start] of invoked.entries()) {
    const before = predecessor?.[to] ?? -1;
    if (before >= 0) edges.push({ from: before, to, because: null });
    for (const one of chains) {
      while (endOf(one.operations[one.ended]) < start) one.ended++;
      const from = one.operations[one.ended - 1];
      // The predecessor already follows what returned before it began.
      if (from !== undefined && endOf(from) > (invoked[before] ?? -1)) edges.push({ from, to, because: null });
    }
    let own = chains.findIndex(({ operations }) => operations.at(-1) === before);
    if (own < 0) own = chains.findIndex(({ operations, ended }) => ended === operations.length);
    if (own < 0) own = chains.push({ operations: [], after: -1, ended: 0 }) - 1;
    if (count * chains.length > entriesMax) return null;
    chain.push(own);
    place.push((chains[own] as Chain).operations.push(to) - 1);
  }
  return { chains, chain, place, edges };
}
