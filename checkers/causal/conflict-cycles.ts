/** CyclicCF: finds a short cycle in each strongly connected component of CF + CO (conflict order and causal order). */

import { groupsOf } from '../dependencies/groups.ts';
import type { CausalOrder } from '../dependencies/causality.ts';
import { cyclicComponents } from '../../src/core/components.ts';
import type { Conflicts } from './conflicts.ts';
import { poNext, type Relations } from '../dependencies/relations.ts';
import type { Triples } from '../dependencies/triples.ts';

/**
 * A CF edge from the node of `w2` to the node of `w1`, which exists because `read` returned `w1`. All three are
 * accesses.
 */
export interface ConflictEdge {
  readonly w2: number;
  readonly w1: number;
  readonly read: number;
}

/**
 * One cycle for each component, as its CF edges in order. The head of each edge equals the tail of the next, or has a
 * CO path to it. Nodes on or after a cycle of CO are ignored.
 *
 * `isClosed`: whether every write of the same key that precedes an edge's tail in CO has such an edge too, as in CF.
 */
export function conflictCycles(
  causal: CausalOrder,
  { edges }: Conflicts,
  isClosed = true,
): readonly (readonly ConflictEdge[])[] {
  const { relations, topological } = causal;
  const { node, nodes } = relations;
  const { rank } = topological;
  if (agree(edges, (access) => rank[node[access] as number] as number)) return [];
  const graph: Graph = { relations, rank, edges, ...edgesByTail(edges, node, nodes) };
  const left = unordered(graph, topological.order);
  if (left.length === 0) return [];
  const components = cyclicComponents(nodes, left, (n, i) => successor(graph, n, i));
  const find = cycleFinder(graph, isClosed);
  return components.filter((component) => (rank[component[0] as number] as number) >= 0).map(find);
}

/**
 * The graph CF + po + rf. `start` (by node, plus one entry) is where a node's CF edges begin in `edge` and `head`.
 * `edge` holds their numbers in `edges`, and `head` their target nodes.
 */
interface Graph {
  readonly relations: Relations;
  /** By node: its index in a topological order of CO. */
  readonly rank: Int32Array;
  readonly edges: Triples;
  readonly start: Int32Array;
  readonly edge: Int32Array;
  readonly head: Int32Array;
}

/**
 * The i-th successor of `n`, or -1: first the next node of its session, then the targets of its messages, then its
 * successors in CF.
 */
function successor({ relations, start, head }: Graph, n: number, i: number): number {
  const { messageStart, messages } = relations;
  const next = poNext(relations, n);
  const message = (messageStart[n] as number) + i - (next >= 0 ? 1 : 0);
  if (i === 0 && next >= 0) return next;
  const after = message - (messageStart[n + 1] as number);
  if (after < 0) return messages[message] as number;
  const at = (start[n] as number) + after;
  return at < (start[n + 1] as number) ? (head[at] as number) : -1;
}

/** Whether all edges point forward in a topological order of CO. If so, there is no cycle. */
function agree(edges: Triples, rankOf: (access: number) => number): boolean {
  for (let i = 0; i < edges.count; i++) if (rankOf(edges.at(i, 0)) >= rankOf(edges.at(i, 1))) return false;
  return true;
}

function edgesByTail(edges: Triples, node: Int32Array, nodes: number): Pick<Graph, 'start' | 'edge' | 'head'> {
  const { start, items: edge } = groupsOf(nodes, (put) => {
    for (let i = 0; i < edges.count; i++) put(node[edges.at(i, 0)] as number, i);
  });
  const head = edge.map((i) => node[edges.at(i, 1)] as number);
  return { start, edge, head };
}

/** Those of `nodes` that are on or after a cycle (Kahn). `nodes` is a topological order of po + rf. */
function unordered({ relations, start, head }: Graph, nodes: Int32Array): readonly number[] {
  const { messageStart, messages } = relations;
  const before = new Int32Array(relations.nodes);
  const placed = new Int32Array(nodes.length);
  let end = 0;
  const count = (to: number): void => {
    before[to] = (before[to] as number) + 1;
  };
  const release = (to: number): void => {
    const left = (before[to] as number) - 1;
    before[to] = left;
    // A node on a CO cycle waits for a node that is not in `nodes`.
    if (left === 0) placed[end++] = to;
  };
  const eachAfter = (n: number, visit: (to: number) => void): void => {
    const next = poNext(relations, n);
    if (next >= 0) visit(next);
    for (let m = messageStart[n] as number; m < (messageStart[n + 1] as number); m++) visit(messages[m] as number);
    for (let e = start[n] as number; e < (start[n + 1] as number); e++) visit(head[e] as number);
  };
  for (const n of nodes) eachAfter(n, count);
  for (const n of nodes) if (before[n] === 0) placed[end++] = n;
  for (let at = 0; at < end; at++) {
    const n = placed[at] as number;
    before[n] = -1;
    eachAfter(n, release);
  }
  return end === nodes.length ? [] : Array.from(nodes.filter((n) => before[n] !== -1));
}

/** The total number of nodes to visit when looking for short cycles. Each component gets a cycle regardless. */
const lookedAtMax = 20_000_000;
const triesMax = 64;

/**
 * Finds cycles with few CF edges, by a breadth-first search from the head of an edge back to its tail. Every cycle has
 * a CF edge that points backward in a topological order of CO, so only those edges are tried.
 */
function cycleFinder(graph: Graph, isClosed: boolean): (component: Int32Array) => readonly ConflictEdge[] {
  const { relations, rank, edges, start, edge } = graph;
  const { node, nodes } = relations;
  const tail = (e: number): number => node[edges.at(e, 0)] as number;
  const head = (e: number): number => node[edges.at(e, 1)] as number;
  /** By node: the number of its component, and the search that saw it last. */
  const componentOf = new Int32Array(nodes);
  const seenIn = new Int32Array(nodes);
  /** By node that was seen: the last edge of CF on the way to it, or -1. */
  const via = new Int32Array(nodes);
  let components = 0;
  let searches = 0;
  let lookedAt = 0;

  /** The edges of CF on a path from `from` to `to` that has the fewest of them. */
  const search = (from: number, to: number): readonly number[] => {
    const id = ++searches;
    const within = componentOf[from];
    const level = [from];
    via[from] = -1;
    seenIn[from] = id;
    while (level.length > 0) {
      const next: number[] = [];
      // CO edges cost nothing, so they are followed before the next CF edge.
      for (let n = level.pop(); n !== undefined; n = level.pop()) {
        lookedAt++;
        if (n === to) return wayTo(to);
        const inCO = successorsInCO(relations, n);
        for (let i = 0; i < inCO; i++) {
          const after = successor(graph, n, i);
          if (componentOf[after] !== within || seenIn[after] === id) continue;
          seenIn[after] = id;
          via[after] = via[n] as number;
          level.push(after);
        }
        for (let i = start[n] as number; i < (start[n + 1] as number); i++) next.push(edge[i] as number);
      }
      for (const e of next) {
        const after = head(e);
        if (componentOf[after] !== within || seenIn[after] === id) continue;
        seenIn[after] = id;
        via[after] = e;
        level.push(after);
      }
    }
    return [];
  };
  const wayTo = (to: number): readonly number[] => {
    const way: number[] = [];
    for (let e = via[to] as number; e >= 0; e = via[tail(e)] as number) way.push(e);
    return way.reverse();
  };

  const reported = (cycle: readonly number[]): readonly ConflictEdge[] =>
    isClosed
      ? shortened(graph, cycle)
      : cycle.map((e) => ({ w2: edges.at(e, 0), w1: edges.at(e, 1), read: edges.at(e, 2) }));

  return (component) => {
    components++;
    for (const n of component) componentOf[n] = components;
    let best: readonly number[] | null = null;
    let tries = triesMax;
    for (const n of component.toSorted()) {
      for (let i = start[n] as number; i < (start[n + 1] as number); i++) {
        const e = edge[i] as number;
        if (componentOf[head(e)] !== components || (rank[head(e)] as number) > (rank[n] as number)) continue;
        const cycle = [e, ...search(head(e), n)];
        if (best === null || cycle.length < best.length) best = cycle;
        if (best.length <= 2 || --tries === 0 || lookedAt > lookedAtMax) return reported(best);
      }
    }
    return reported(best ?? []);
  };
}

function successorsInCO(relations: Relations, n: number): number {
  const { messageStart } = relations;
  return (messageStart[n + 1] as number) - (messageStart[n] as number) + (poNext(relations, n) >= 0 ? 1 : 0);
}

/**
 * If the write at the head of one edge has the key of the next edge, it also precedes the read of that edge. The path
 * between the two edges can then be omitted.
 */
function shortened({ relations, edges }: Graph, cycle: readonly number[]): readonly ConflictEdge[] {
  const { key } = relations;
  return cycle.map((e, i) => {
    const before = cycle.at(i - 1) as number;
    const head = edges.at(before, 1);
    const w1 = edges.at(e, 1);
    const isOneKey = key[head] === key[w1] && head !== w1;
    return { w2: isOneKey ? head : edges.at(e, 0), w1, read: edges.at(e, 2) };
  });
}
