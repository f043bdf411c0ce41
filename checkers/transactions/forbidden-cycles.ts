/**
 * Searches the dependency graph for a cycle that an isolation level forbids. Each level has its own view of the graph
 * (`cycles.ts`). If the full graph is acyclic, so is every view.
 */

import { addTo } from '../../src/core/arrays.ts';
import { NEVER, outcomes } from '../../src/history/columns.ts';
import {
  againstRealTime,
  components,
  firstPath,
  follow,
  shortestCycle,
  shortestPath,
  stretches,
  successors,
  type Components,
  type Question,
  type Successors,
  type Times,
  type View,
} from './cycles.ts';
import { needsSessionEdges, type CycleStep, type Forbidden, type Order } from './levels.ts';
import { FIRST, PASS, RW, WR, WW, type Edges, type ListGraph } from './list-graph.ts';
import { earliestStarts } from '../../src/history/ties.ts';

/** Edge kinds in addition to those of the graph: session order, and a guessed version order of unread appends. */
export const SESSION = 32;
export const GUESS = 64;

/** A dependency graph, with the data that all searches in it share. */
export interface Searched {
  readonly graph: ListGraph;
  readonly times: Times;
  /** The graph plus the given order of unread appends, and plus session edges if `order` needs them. */
  withOrder(order: Order, unread: Edges): Successors;
  /**
   * The same with the first guess: unread appends in the completion order of their writers. Only views with `GUESS` see
   * these edges.
   */
  outgoing(order: Order): Successors;
  /** The strongly connected components, without session and real-time edges. */
  whole(): Components;
  /** By node: its group, numbered from 1, or 0 if it is on no cycle. Every cycle stays within one group. */
  within(order: Order): Int32Array;
}

export function searched(graph: ListGraph): Searched {
  const { nodes, columns } = graph;
  const positions = timesOf(graph, columns.invoked);
  const times = columns.concurrentTies === true ? timesOf(graph, earliestStarts(columns)) : positions;
  const { groups: stretchOf, edges } = stretches(graph.edges, positions, columns.positions);
  const withOrder = (order: Order, unread: Edges): Successors =>
    successors(columns.count, nodes, [
      edges,
      unread,
      ...(needsSessionEdges(order, columns) ? [sessionEdges(graph)] : []),
    ]);
  const completed = chained(
    graph.tails.map((rows) =>
      rows.toSorted(
        (a, b) =>
          (stretchOf[a] as number) - (stretchOf[b] as number) ||
          (times.completed[a] as number) - (times.completed[b] as number),
      ),
    ),
  );
  const plain = withOrder('none', completed);
  const inSessions = once(() => withOrder('session', completed));
  const whole = once(() => components(plain, { dependencies: WW | WR, antis: 'any', groups: stretchOf }));
  const groups = once(() => groupsOf(nodes, whole().cyclic));
  const groupsInSessions = once(() => {
    const view: View = { dependencies: WW | WR | SESSION, antis: 'any', groups: stretchOf };
    return groupsOf(nodes, components(inSessions(), view).cyclic);
  });
  return {
    graph,
    times,
    withOrder,
    outgoing: (order) => (needsSessionEdges(order, columns) ? inSessions() : plain),
    whole,
    within: (order) => (order === 'none' ? groups() : order === 'session' ? groupsInSessions() : stretchOf),
  };
}

function once<T>(make: () => T): () => T {
  let made: { readonly value: T } | null = null;
  return () => (made ??= { value: make() }).value;
}

function timesOf({ nodes, columns }: ListGraph, starts: Int32Array): Times {
  const invoked = new Int32Array(nodes).fill(-1);
  const completed = new Int32Array(nodes).fill(NEVER);
  invoked.set(starts);
  // A transaction of unknown outcome may have taken effect later, so it gets no completion.
  for (let row = 0; row < columns.count; row++) {
    if (columns.outcome[row] === outcomes.ok) completed[row] = columns.completed[row] as number;
  }
  return { invoked, completed };
}

/** Edges of one kind. */
export function edgesOf(pairs: readonly Pair[], kind: number): Edges {
  return {
    from: Int32Array.from(pairs, ([from]) => from),
    to: Int32Array.from(pairs, ([, to]) => to),
    kind: new Uint8Array(pairs.length).fill(kind),
  };
}

export type Pair = readonly [from: number, to: number];

/** Links each order of unread appends into a chain of `GUESS` edges. */
export const chained = (orders: readonly (readonly number[])[]): Edges =>
  edgesOf(
    orders.flatMap((rows) => rows.slice(1).map((row, i): Pair => [rows[i] as number, row])),
    GUESS,
  );

/** Session edges: from a client's last `ok` transaction to each of its next ones. */
function sessionEdges({ columns, happened }: ListGraph): Edges {
  const last = new Map<number, number>();
  const pairs: Pair[] = [];
  for (let row = 0; row < columns.count; row++) {
    if (happened[row] === 0) continue;
    const process = columns.process[row] as number;
    const before = last.get(process);
    if (before !== undefined) pairs.push([before, row]);
    if (columns.outcome[row] === outcomes.ok) last.set(process, row);
  }
  return edgesOf(pairs, SESSION);
}

/** By node: the number of its component, from 1, or 0. */
function groupsOf(nodes: number, cyclic: readonly Int32Array[]): Int32Array {
  const groups = new Int32Array(nodes);
  cyclic.forEach((members, i) => {
    for (const node of members) groups[node % nodes] = i + 1;
  });
  return groups;
}

export interface CycleSearch {
  /** The shortest forbidden cycle found, or null. */
  readonly cycle: readonly CycleStep[] | null;
  /** One cycle from each group of transactions that has any. */
  readonly each: () => readonly (readonly CycleStep[])[];
  /** If there is no cycle: by row, its rank in an order that respects the whole graph and real time. */
  readonly rank: () => Float64Array;
}

/** Looks for a cycle that is forbidden. */
export function findForbiddenCycle(
  all: Searched,
  outgoing: Successors,
  forbidden: Forbidden,
  order: Order,
  guesses = false,
): CycleSearch {
  const { graph, times } = all;
  const { nodes } = graph;
  const view = viewOf(all, forbidden, order, guesses);
  const isWhole = forbidden === 'any rw' && !needsSessionEdges(order, graph.columns);
  const found = isWhole ? all.whole() : components(outgoing, view);
  if (found.cyclic.length > 0) {
    const shortest = (cyclic: readonly Int32Array[]) =>
      stepsOf(outgoing, view, shortestCycle(outgoing, view, cyclic), true);
    return {
      cycle: shortest(found.cyclic),
      each: () => found.cyclic.map((members) => shortest([members])),
      rank: () => new Float64Array(0),
    };
  }
  if (forbidden === 'one rw') {
    const cycle = oneAnti(outgoing, { ...view, antis: 'separate' });
    return { cycle, each: () => (cycle === null ? [] : [cycle]), rank: () => rankOf(all, found.order) };
  }
  if (order !== 'real-time') return { cycle: null, each: () => [], rank: () => rankOf(all, found.order) };
  const { stale, latest } = againstRealTime(outgoing, view, found.order, times);
  const cycleOf = ([from, to]: Pair): readonly CycleStep[] => {
    const { path } = shortestPath(outgoing, view, from, (node) => node === to);
    const steps = stepsOf(outgoing, view, [...(path ?? []), to], false);
    return [...steps, { from: to % nodes, to: from, kind: 'real-time' }];
  };
  const [first] = stale;
  const cycle = first === undefined ? null : cycleOf(first);
  return { cycle, each: () => stale.map(cycleOf), rank: () => rankOf(all, found.order, latest) };
}

function viewOf({ within, graph }: Searched, forbidden: Forbidden, order: Order, guesses: boolean): View {
  const isUpdate = forbidden !== 'ww' && forbidden !== 'dependencies' && forbidden !== 'any rw';
  const dependencies =
    (forbidden === 'ww' ? WW : WW | WR) |
    (isUpdate ? FIRST : 0) |
    (guesses ? GUESS : 0) |
    (needsSessionEdges(order, graph.columns) ? SESSION : 0);
  const antis = forbidden === 'any rw' ? 'any' : forbidden === 'separate rw' ? 'separate' : 'none';
  return { dependencies, antis, groups: within(order) };
}

function rankOf({ graph: { nodes }, times }: Searched, order: Int32Array, latest?: Int32Array): Float64Array {
  const rank = new Float64Array(nodes);
  order.forEach((node, index) => {
    if (node >= nodes) return;
    const began = latest === undefined ? 0 : (times.invoked[(latest[node] as number) - 1] ?? 0);
    rank[node] = began * 2 * nodes + index;
  });
  return rank;
}

/** A cycle with exactly one rw edge (G-single). Requires a graph with no cycle of dependencies alone. */
function oneAnti(outgoing: Successors, view: View): readonly CycleStep[] | null {
  const { nodes } = outgoing;
  const { cyclic } = components(outgoing, view);
  if (cyclic.length === 0) return null;
  const dependencies: View = { ...view, antis: 'none' };
  const { order } = components(outgoing, dependencies);
  const path = firstPath(outgoing, dependencies, order, antisWithin(outgoing, groupsOf(nodes, cyclic)));
  if (path === null) return null;
  const [writer, reader] = [path[0] as number, path.at(-1) as number];
  return [{ from: reader, to: writer, kind: 'rw' }, ...stepsOf(outgoing, dependencies, path, false)];
}

/**
 * One reachability query for each target of rw edges within a group: is there a path from the overwriter back to a
 * reader?
 */
function antisWithin({ nodes, out, to, kind }: Successors, groups: Int32Array): readonly Question[] {
  const readers = new Map<number, number[]>();
  for (let node = 0; node < nodes; node++) {
    if (groups[node] === 0) continue;
    for (let e = out[node] as number; e < (out[node + 1] as number); e++) {
      const next = to[e] as number;
      if (((kind[e] as number) & RW) !== 0 && groups[next] === groups[node]) addTo(readers, next, node);
    }
  }
  return Array.from(readers, ([head, ends]) => {
    const passed: number[] = [];
    for (let e = out[head] as number; e < (out[head + 1] as number); e++) {
      if (((kind[e] as number) & PASS) !== 0) passed.push(to[e] as number);
    }
    return { starts: passed.length === 0 ? [head] : passed, ends };
  });
}

const kinds = [
  [WW, 'ww'],
  [WR, 'wr'],
  [SESSION, 'session'],
  [FIRST, 'first'],
  [GUESS, 'unread'],
] as const;

/**
 * Converts a path of search nodes into steps. If `isCycle`, it includes the step from the last node back to the first.
 */
export function stepsOf(
  graph: Successors,
  view: View,
  path: readonly number[],
  isCycle: boolean,
): readonly CycleStep[] {
  const { nodes, transactions, out, to, kind } = graph;
  const steps: CycleStep[] = [];
  const count = isCycle ? path.length : path.length - 1;
  const start = isCycle ? path.findIndex((node) => node % nodes < transactions) : 0;
  for (let i = start; i < start + count; i++) {
    const at = path[i % path.length] as number;
    const next = path[(i + 1) % path.length] as number;
    const [from, target] = [at % nodes, next % nodes];
    const last = steps.at(-1);
    // An auxiliary node is not a step of its own: the step into it continues to the next transaction.
    if (from >= transactions && last !== undefined) {
      steps[steps.length - 1] = { ...last, to: target };
      continue;
    }
    let strongest: CycleStep['kind'] = 'rw';
    let best: number = kinds.length;
    for (let e = out[from] as number; e < (out[from + 1] as number); e++) {
      if (to[e] !== target || follow(graph, view, at, e) !== next) continue;
      const rank = kinds.findIndex(([bit]) => ((kind[e] as number) & view.dependencies & bit) !== 0);
      if (rank >= 0 && rank < best) [best, strongest] = [rank, kinds[rank]?.[1] ?? 'rw'];
    }
    steps.push({ from, to: target, kind: strongest });
  }
  return steps;
}
