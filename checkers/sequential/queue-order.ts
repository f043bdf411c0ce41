/**
 * Searches a sequentially consistent order of queue operations: it respects each client's order, and each removal takes
 * the oldest element. Elements are unique, so the order of two insertions follows from that of their removals, and vice
 * versa.
 *
 * 1. Derive further edges from the known ones, until there is a cycle or a fixed point.
 * 2. Execute the operations one by one. A removal is executed as soon as it is possible, since anything that precedes
 *    it in a valid order could also follow it. So the only choice is which insertion comes next.
 * 3. If that gets stuck at a removal whose element is behind another, the order of these two elements was still open.
 *    Try both orders, starting again from step 1.
 *
 * A peek waits for its element as a removal does, and precedes that removal.
 */

import { addTo, countBelow } from '../../src/core/arrays.ts';
import type { Deadline } from '../budget.ts';
import { heap } from '../linearizability/general/heap.ts';
import type { QueueOperations } from './queue-operations.ts';

/** `from` precedes `to`, because the two operations in `because` come in that order. */
export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly because: readonly [number, number] | null;
}

export type QueueOrder =
  | { readonly valid: true; readonly order: readonly number[] }
  /** `cycle` proves that no order exists. It is null if the proof needed backtracking. */
  | { readonly valid: false; readonly cycle: readonly Edge[] | null }
  | { readonly valid: 'unknown' };

export function queueOrder(operations: QueueOperations, { deadline, now }: Deadline): QueueOrder {
  const steps = queueOrderSteps(operations, []);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (now() >= deadline) return { valid: 'unknown' };
  }
}

/** The same search, with further edges that the order must respect. It pauses before each attempt. */
export function* queueOrderSteps(operations: QueueOperations, more: readonly Edge[]): Generator<void, QueueOrder> {
  const edges = firstEdges(operations).concat(more);
  const due = dueTimes(operations);
  const known = knownOrders(operations, edges);
  if (known === null) return { valid: false, cycle: cycleAmong(operations, edges) };
  /** The backtracking stack: each untried alternative, with the state to return to. */
  const left: { readonly mark: Mark; readonly second: readonly Edge[] }[] = [];
  for (;;) {
    yield;
    const found = execute(operations, edges, due);
    if ('order' in found) return { valid: true, order: found.order };
    const [first, second] = found.choice;
    left.push({ mark: known.mark(), second });
    let next = first;
    while (!known.add(next)) {
      const other = left.pop();
      if (other === undefined) return { valid: false, cycle: null };
      known.undo(other.mark);
      next = other.second;
    }
  }
}

/**
 * The initial edges. Besides the operations, each queue has one auxiliary point. Insertions of elements that were never
 * removed follow it. All other insertions, and all removals that found the queue empty, precede it.
 */
function firstEdges({ count, chains, elements, empties }: QueueOperations): Edge[] {
  const edges: Edge[] = [];
  const add = (from: number, to: number): void => void edges.push({ from, to, because: null });
  for (const { after, operations } of chains) {
    operations.forEach((operation, i) => {
      const last = i === 0 ? after : (operations[i - 1] as number);
      if (last >= 0) add(last, operation);
    });
  }
  for (const { queue, insertion, removal, peeks = [] } of elements) {
    if (removal < 0) add(count + queue, insertion);
    else {
      add(insertion, removal);
      add(insertion, count + queue);
      for (const peek of peeks) {
        add(insertion, peek);
        add(peek, removal);
      }
    }
  }
  for (const { queue, operation } of empties) add(operation, count + queue);
  return edges;
}

// Step 1: deriving edges from the known ones.

/** Operations of one kind, by queue and chain. */
interface Lane {
  /** The last such operation on a queue in a chain, before index `end` of the chain; -1 if there is none. */
  latest(queue: number, chain: number, end: number): number;
}

interface Lanes {
  /** Insertions of elements that were removed. */
  readonly insertions: Lane;
  /** Includes the peeks. */
  readonly removals: Lane;
  readonly empties: Lane;
  /** The element that an operation inserts, removes or sees, by operation. */
  readonly elementOf: Int32Array;
  /** The queue that a removal found empty. */
  readonly emptyOf: ReadonlyMap<number, number>;
}

function lanesOf({ count, chains, chain, place, elements, empties }: QueueOperations): Lanes {
  const lane = (operations: readonly (readonly [queue: number, operation: number])[]): Lane => {
    const all = new Map<number, number[]>();
    const nameOf = (queue: number, its: number): number => queue * chains.length + its;
    for (const [queue, operation] of operations) addTo(all, nameOf(queue, chain[operation] as number), operation);
    const places = new Map<number, readonly number[]>();
    for (const [name, own] of all) {
      own.sort((a, b) => (place[a] as number) - (place[b] as number));
      places.set(
        name,
        own.map((operation) => place[operation] as number),
      );
    }
    return {
      latest(queue, its, end) {
        const name = nameOf(queue, its);
        const own = places.get(name);
        return own === undefined ? -1 : (all.get(name)?.[countBelow(own, end) - 1] ?? -1);
      },
    };
  };
  const taken = elements.filter(({ removal }) => removal >= 0);
  const elementOf = new Int32Array(count).fill(-1);
  for (const [i, { insertion, removal, peeks = [] }] of elements.entries()) {
    elementOf[insertion] = i;
    if (removal >= 0) elementOf[removal] = i;
    for (const peek of peeks) elementOf[peek] = i;
  }
  return {
    insertions: lane(taken.map(({ queue, insertion }) => [queue, insertion])),
    removals: lane(
      taken.flatMap(({ queue, removal, peeks = [] }) => [removal, ...peeks].map((one) => [queue, one] as const)),
    ),
    empties: lane(empties.map(({ queue, operation }) => [queue, operation])),
    elementOf,
    emptyOf: new Map(empties.map(({ queue, operation }) => [operation, queue])),
  };
}

/** A checkpoint for `undo`. */
interface Mark {
  readonly edges: number;
  readonly changes: number;
}

interface KnownOrders {
  /** Adds edges and all that follow from them. Returns false on a cycle; the caller must then undo. */
  add(more: readonly Edge[]): boolean;
  mark(): Mark;
  undo(mark: Mark): void;
}

/** Closes `edges`, in place, under the derivation rules. Null if there is a cycle. */
function knownOrders(operations: QueueOperations, edges: Edge[]): KnownOrders | null {
  const { count, queues, chains, chain, place } = operations;
  const width = chains.length;
  const clocks = clocksOf(operations, edges);
  if (clocks === null) return null;
  const lanes = lanesOf(operations);
  /** By point: numbers of the edges that begin there. */
  const after = Array.from({ length: count + queues }, (): number[] => []);
  edges.forEach(({ from }, i) => void after[from]?.push(i));
  /** The undo log: alternating indices in `clocks` and their old values. */
  const changes: number[] = [];

  /** Merges the clock of `from` into that of `to`. Returns whether it changed, or that the edge closes a cycle. */
  const mergeClock = (from: number, to: number): boolean | 'cycle' => {
    const [mine, its] = [from * width, to * width];
    if (to < count && (clocks[mine + (chain[to] as number)] as number) > (place[to] as number)) return 'cycle';
    let isNew = false;
    for (let i = 0; i < width; i++) {
      if ((clocks[mine + i] as number) <= (clocks[its + i] as number)) continue;
      changes.push(its + i, clocks[its + i] as number);
      clocks[its + i] = clocks[mine + i] as number;
      isNew = true;
    }
    return isNew;
  };
  const add = (more: readonly Edge[]): boolean => {
    const changed = new Set<number>();
    const put = (edge: Edge): boolean => {
      after[edge.from]?.push(edges.push(edge) - 1);
      const learned = mergeClock(edge.from, edge.to);
      if (learned === true) changed.add(edge.to);
      return learned !== 'cycle';
    };
    if (!more.every(put)) return false;
    const grown = new Set<number>();
    while (changed.size > 0 || grown.size > 0) {
      for (const point of changed) {
        changed.delete(point);
        grown.add(point);
        for (const edge of after[point] ?? []) {
          const { to } = edges[edge] as Edge;
          const learned = mergeClock(point, to);
          if (learned === 'cycle') return false;
          if (learned) changed.add(to);
        }
      }
      for (const point of grown) {
        grown.delete(point);
        if (!derivedEdges(operations, lanes, clocks, point).every(put)) return false;
      }
    }
    return true;
  };
  const everything = Array.from({ length: count }, (_, point) => derivedEdges(operations, lanes, clocks, point)).flat();
  return add(everything)
    ? {
        add,
        mark: () => ({ edges: edges.length, changes: changes.length }),
        undo(mark) {
          while (edges.length > mark.edges) after[(edges.pop() as Edge).from]?.pop();
          while (changes.length > mark.changes) {
            const value = changes.pop() as number;
            clocks[changes.pop() as number] = value;
          }
        },
      }
    : null;
}

/** New edges that follow from the predecessors of `operation`. */
function derivedEdges(
  operations: QueueOperations,
  lanes: Lanes,
  clocks: Int32Array,
  operation: number,
): readonly Edge[] {
  const { chains, chain, place, elements } = operations;
  const { insertions, removals, empties, elementOf, emptyOf } = lanes;
  const width = chains.length;
  const edges: Edge[] = [];
  const add = (from: number, to: number, because: number): void => {
    const isKnown = (clocks[to * width + (chain[from] as number)] as number) > (place[from] as number);
    if (from !== to && !isKnown) edges.push({ from, to, because: [because, operation] });
  };
  const elementAt = (its: number) => elements[elementOf[its] ?? -1];
  const element = elementAt(operation);
  const queue = element?.queue ?? emptyOf.get(operation);
  if (queue === undefined || element?.removal === -1) return edges;
  for (let its = 0; its < width; its++) {
    // In its own chain, the operation itself would hide the one before it.
    const end = (its === chain[operation] ? place[operation] : clocks[operation * width + its]) as number;
    if (end === 0) continue;
    if (element !== undefined && element.insertion !== operation) {
      const taken = removals.latest(queue, its, end);
      if (taken >= 0) add(elementAt(taken)?.insertion ?? taken, element.insertion, taken);
      const empty = empties.latest(queue, its, end);
      if (empty >= 0) add(empty, element.insertion, empty);
    } else {
      const sooner = insertions.latest(queue, its, end);
      if (sooner < 0) continue;
      const gone = elementAt(sooner)?.removal ?? sooner;
      add(gone, element?.removal ?? operation, sooner);
      for (const peek of element?.peeks ?? []) add(gone, peek, sooner);
    }
  }
  return edges;
}

/**
 * Vector clocks. By point and chain: how many operations of the chain precede or equal the point. Null if there is a
 * cycle.
 */
function clocksOf({ count, queues, chains, chain, place }: QueueOperations, edges: readonly Edge[]): Int32Array | null {
  const width = chains.length;
  const clocks = new Int32Array((count + queues) * width);
  const { start, targets, waits } = successorsOf(count + queues, edges);
  const order = topologicalOrder(start, targets, waits);
  for (const point of order) {
    const own = point * width;
    if (point < count) clocks[own + (chain[point] as number)] = (place[point] as number) + 1;
    for (let at = start[point] as number; at < (start[point + 1] as number); at++) {
      const its = (targets[at] as number) * width;
      for (let i = 0; i < width; i++) {
        if ((clocks[own + i] as number) > (clocks[its + i] as number)) clocks[its + i] = clocks[own + i] as number;
      }
    }
  }
  return order.length === count + queues ? clocks : null;
}

/**
 * A topological order of the points that are not on or after a cycle. Afterwards, `waits` is nonzero only for the
 * others.
 */
function topologicalOrder(start: Int32Array, targets: Int32Array, waits: Int32Array): readonly number[] {
  const order: number[] = [];
  for (let point = 0; point < waits.length; point++) if (waits[point] === 0) order.push(point);
  for (const point of order) {
    for (let at = start[point] as number; at < (start[point + 1] as number); at++) {
      const to = targets[at] as number;
      waits[to] = (waits[to] as number) - 1;
      if (waits[to] === 0) order.push(to);
    }
  }
  return order;
}

/**
 * The successors of point p are at the indices [`start[p]`, `start[p + 1]`) of `targets`. `waits` holds the in-degrees.
 */
function successorsOf(points: number, edges: readonly Edge[]) {
  const start = new Int32Array(points + 1);
  const waits = new Int32Array(points);
  for (const { from, to } of edges) {
    start[from + 1] = (start[from + 1] as number) + 1;
    waits[to] = (waits[to] as number) + 1;
  }
  for (let point = 0; point < points; point++)
    start[point + 1] = (start[point + 1] as number) + (start[point] as number);
  const next = start.slice();
  const targets = new Int32Array(edges.length);
  for (const { from, to } of edges) {
    targets[next[from] as number] = to;
    next[from] = (next[from] as number) + 1;
  }
  return { start, targets, waits };
}

/** The search for a short cycle starts from at most this many points. */
const beginningsMax = 50;

/** A short cycle, if there is one. */
function cycleAmong({ count, queues }: QueueOperations, edges: readonly Edge[]): readonly Edge[] {
  const { start, targets, waits } = successorsOf(count + queues, edges);
  topologicalOrder(start, targets, waits);
  const from = new Map<number, Edge[]>();
  for (const edge of edges) {
    if ((waits[edge.from] as number) > 0 && (waits[edge.to] as number) > 0) addTo(from, edge.from, edge);
  }
  let best: readonly Edge[] | null = null;
  let tried = 0;
  for (const begin of from.keys()) {
    if (best !== null && tried++ >= beginningsMax) break;
    const reached = new Map<number, Edge>();
    const queue = [begin];
    for (const point of queue) {
      for (const edge of from.get(point) ?? []) {
        if (reached.has(edge.to)) continue;
        reached.set(edge.to, edge);
        queue.push(edge.to);
      }
      if (reached.has(begin)) break;
    }
    const cycle: Edge[] = [];
    for (let edge = reached.get(begin); edge !== undefined; edge = reached.get(edge.from)) {
      cycle.unshift(edge);
      if (edge.from === begin) break;
    }
    if (cycle.length > 0 && (best === null || cycle.length < best.length)) best = cycle;
  }
  return best ?? [];
}

// Steps 2 and 3: execution yields an order, or a choice to branch on.

/** Two alternatives, one of which must hold. */
type Choice = readonly [first: readonly Edge[], second: readonly Edge[]];

interface Held {
  /** All elements inserted so far, the oldest first, and how many of them were removed. */
  readonly elements: number[];
  taken: number;
  /** Removals that wait for it to be empty. */
  readonly empties: number[];
}

/**
 * By element: when to insert it, using real time as a heuristic. That is the completion of its insertion, or earlier,
 * so that it precedes the elements of its queue that were removed later.
 */
function dueTimes({ queues, end, elements }: QueueOperations): Float64Array {
  const due = new Float64Array(elements.length).fill(Infinity);
  const soonest = new Float64Array(queues).fill(Infinity);
  const removedAt = (element: number): number => end[elements[element]?.removal ?? -1] ?? Infinity;
  for (const element of Array.from(due.keys()).sort((a, b) => removedAt(b) - removedAt(a) || b - a)) {
    const { queue, insertion, removal } = elements[element] as (typeof elements)[number];
    if (removal < 0) continue;
    soonest[queue] = Math.min(soonest[queue] as number, end[insertion] as number);
    due[element] = soonest[queue];
  }
  return due;
}

function execute(
  { count, queues, end, elements, empties }: QueueOperations,
  edges: readonly Edge[],
  due: Float64Array,
): { readonly order: readonly number[] } | { readonly choice: Choice } {
  const points = count + queues;
  const { start, targets, waits } = successorsOf(points, edges);
  const insertionOf = new Map(elements.map((element, i) => [element.insertion, i]));
  const headOf = new Map(elements.map((element, i) => [element.removal, i]));
  for (const [i, { peeks = [] }] of elements.entries()) for (const peek of peeks) headOf.set(peek, i);
  const emptyOf = new Map(empties.map(({ queue, operation }) => [operation, queue]));
  const held = Array.from({ length: queues }, (): Held => ({ elements: [], taken: 0, empties: [] }));
  const touched = new Set<Held>();
  /** By element: its removal, or peeks, that wait only for it to reach the head. */
  const ready = new Map<number, number[]>();
  const removedAt = (element: number): number => end[elements[element]?.removal ?? -1] ?? Infinity;
  const insertable = heap((a, b) =>
    due[a] === due[b] ? removedAt(a) - removedAt(b) || a - b : (due[a] as number) - (due[b] as number),
  );
  const order: number[] = [];
  const now: number[] = [];

  /** Called when all predecessors of the point have been executed. */
  const arrive = (point: number): void => {
    const [inserted, head, queue] = [insertionOf.get(point), headOf.get(point), emptyOf.get(point)];
    if (inserted !== undefined) insertable.add(inserted);
    else if (head === undefined && queue === undefined) now.push(point);
    else {
      const its = held[queue ?? elements[head ?? -1]?.queue ?? -1] as Held;
      if (head === undefined) its.empties.push(point);
      else addTo(ready, head, point);
      touched.add(its);
    }
  };
  const executePoint = (point: number): void => {
    if (point < count) order.push(point);
    for (let at = start[point] as number; at < (start[point + 1] as number); at++) {
      const to = targets[at] as number;
      waits[to] = (waits[to] as number) - 1;
      if (waits[to] === 0) arrive(to);
    }
  };
  /** Executes all removals that are possible now, including those that find the queue empty. */
  const settle = (): void => {
    while (now.length > 0 || touched.size > 0) {
      for (let point = now.pop(); point !== undefined; point = now.pop()) executePoint(point);
      for (const queue of touched) {
        touched.delete(queue);
        const head = queue.elements[queue.taken];
        if (head === undefined) now.push(...queue.empties.splice(0));
        else {
          const point = ready.get(head)?.pop();
          if (point === undefined) continue;
          if (point === elements[head]?.removal) queue.taken++;
          touched.add(queue);
          executePoint(point);
        }
      }
    }
  };
  for (let point = 0; point < points; point++) if (waits[point] === 0) arrive(point);
  settle();
  for (let element = insertable.take(); element >= 0; element = insertable.take()) {
    const { queue, insertion } = elements[element] as (typeof elements)[number];
    held[queue]?.elements.push(element);
    executePoint(insertion);
    settle();
  }
  return order.length === count ? { order } : { choice: choiceIn(held, ready, elements) };
}

/**
 * Finds the deadlock: an operation waits for the oldest element of its queue to be removed, and that removal waits for
 * the operation.
 */
function choiceIn(
  held: readonly Held[],
  ready: ReadonlyMap<number, unknown>,
  elements: QueueOperations['elements'],
): Choice {
  const edge = (from: number, to: number): Edge => ({ from, to, because: null });
  for (const { elements: inserted, taken, empties } of held) {
    const head = elements[inserted[taken] ?? -1];
    if (head === undefined) continue;
    const [empty] = empties;
    if (empty !== undefined) return [[edge(head.removal, empty)], [edge(empty, head.insertion)]];
    const other = elements[inserted.find((element, i) => i > taken && ready.has(element)) ?? -1];
    if (other === undefined) continue;
    const inOrder = (a: typeof head, b: typeof head) => [edge(a.insertion, b.insertion), edge(a.removal, b.removal)];
    return [inOrder(other, head), inOrder(head, other)];
  }
  throw new Error('internal error: the search for an order of queue operations is stuck, but no operation is blocked');
}
