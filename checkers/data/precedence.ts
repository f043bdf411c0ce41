/**
 * A precedence graph of operations, and a search for a short cycle in it. A cycle means that the operations have no
 * valid order. Edges may pass through auxiliary nodes (`moment`), so that "all of these precede all of those" takes one
 * edge per operation instead of one per pair.
 */

import { placeIn } from '../../src/core/arrays.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { cyclicComponents } from '../../src/core/components.ts';
import { triples, type Triples } from '../dependencies/triples.ts';

/** Why an operation precedes the next one, as a clause that follows "since". */
export type Because = (from: Pair, to: Pair) => string;

export interface Precedence {
  /** Adds an auxiliary node. */
  moment(): number;
  /**
   * Adds the edge `from` → `to`. Each is an index in the list of operations, or a moment. `because` is used if the edge
   * ends at an operation.
   */
  before(from: number, to: number, because?: Because): void;
  /** Adds real-time edges: an operation precedes all operations that are invoked after it completes. */
  realTime(): void;
  /**
   * The operations of a cycle in order, each with the reason why it precedes the next; null if the graph is acyclic.
   */
  cycle(): readonly { readonly operation: Pair; readonly because: string }[] | null;
}

const endedBefore: Because = () => 'the first completed before the second was invoked';

export function precedence(operations: readonly Pair[]): Precedence {
  let nodes = operations.length;
  const edges = triples();
  const reasons: Because[] = [endedBefore];
  const numbers = new Map<Because, number>([[endedBefore, 0]]);
  let reason = 0;
  const moment = (): number => nodes++;
  const before: Precedence['before'] = (from, to, because = endedBefore) => {
    if (reasons[reason] !== because) reason = placeIn(numbers, reasons, because, because);
    edges.push(from, to, reason);
  };

  return {
    moment,
    before,
    realTime() {
      const endOf = operations.map(({ completion }) => completion?.index ?? Infinity);
      const ends = endOf.map((_, operation) => operation).sort((a, b) => (endOf[a] as number) - (endOf[b] as number));
      let latest = -1;
      let next = 0;
      for (const [operation, { invocation }] of operations.entries()) {
        const earlier = latest;
        for (let end = ends[next]; end !== undefined && (endOf[end] as number) < invocation.index; end = ends[++next]) {
          if (latest === earlier) latest = moment();
          before(end, latest);
        }
        if (earlier >= 0 && earlier !== latest) before(earlier, latest);
        if (latest >= 0) before(latest, operation);
      }
    },
    cycle() {
      const { start, to, why } = successors(nodes, edges);
      const successor = (node: number, i: number): number => {
        const at = (start[node] as number) + i;
        return at < (start[node + 1] as number) ? (to[at] as number) : -1;
      };
      const components = cyclicComponents(nodes, Array(nodes).keys(), successor);
      const [smallest] = components.toSorted((a, b) => a.length - b.length);
      if (smallest === undefined) return null;
      const members = new Set(smallest);
      let best: readonly Step[] | null = null;
      for (const node of smallest.filter((member) => member < operations.length).slice(0, startsMax)) {
        const found = cycleFrom(node, members);
        if (found !== null && (best === null || found.length < best.length)) best = found;
      }
      return (best ?? []).map(({ from, because }, i, all) => {
        const [operation, following] = [
          operations[from] as Pair,
          operations[(all[(i + 1) % all.length] as Step).from] as Pair,
        ];
        return { operation, because: (reasons[because] as Because)(operation, following) };
      });

      /** The cycle through `origin` with the fewest operations: breadth first, where moments cost nothing. */
      function cycleFrom(origin: number, among: ReadonlySet<number>): readonly Step[] | null {
        const previous = new Map<number, Step>();
        for (let level = [origin]; level.length > 0;) {
          const following: number[] = [];
          for (let at = level.pop(); at !== undefined; at = level.pop()) {
            for (let i = start[at] as number; i < (start[at + 1] as number); i++) {
              const node = to[i] as number;
              if (!among.has(node) || previous.has(node)) continue;
              previous.set(node, { from: at, because: why[i] as number });
              if (node === origin) return operationsOnly(origin, previous);
              (node < operations.length ? following : level).push(node);
            }
          }
          level = following;
        }
        return null;
      }
    },
  };

  /** The operations of the path back to `origin`, in their order. The reason of a step is that of its last edge. */
  function operationsOnly(origin: number, previous: ReadonlyMap<number, Step>): readonly Step[] {
    const path: Step[] = [];
    let at = origin;
    let because = -1;
    do {
      const step = previous.get(at) as Step;
      if (because < 0) ({ because } = step);
      if (step.from < operations.length) {
        path.push({ from: step.from, because });
        because = -1;
      }
      at = step.from;
    } while (at !== origin);
    return path.reverse();
  }
}

interface Step {
  readonly from: number;
  readonly because: number;
}

/** The search for a shortest cycle starts from at most this many operations of a component. */
const startsMax = 64;

/** The edges sorted by where they begin: those of node n are `start[n]` to `start[n + 1]`. */
function successors(nodes: number, edges: Triples) {
  const start = new Int32Array(nodes + 1);
  const add = (node: number, amount: number): number => (start[node] = (start[node] as number) + amount);
  for (let i = 0; i < edges.count; i++) add(edges.at(i, 0), 1);
  for (let node = 1; node <= nodes; node++) add(node, start[node - 1] as number);
  const to = new Int32Array(edges.count);
  const why = new Int32Array(edges.count);
  // Fills each node's range from the back.
  for (let i = edges.count - 1; i >= 0; i--) {
    const at = add(edges.at(i, 0), -1);
    to[at] = edges.at(i, 1);
    why[at] = edges.at(i, 2);
  }
  return { start, to, why };
}
