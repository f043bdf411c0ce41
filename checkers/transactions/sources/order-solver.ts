/**
 * Searches a total order of events, and values of Boolean variables, that satisfy clauses over both. It is the SAT
 * solver of `choices.ts` with acyclicity as its theory.
 *
 * The solver always has a complete candidate: the current order, and the last value of each variable. It decides a
 * literal only to repair a clause that the candidate violates. Backtracking keeps the candidate, so a conflict in one
 * part of a long history does not undo the work in the others.
 */

import { growingOrder } from '../../dependencies/growing-order.ts';
import type { Groups } from '../../dependencies/groups.ts';
import { choices, type Clause } from '../choices.ts';

export interface OrderSolver {
  /** By event: its index in the current order. */
  readonly place: Int32Array;
  order(): Int32Array;
  /** The literal that says that event `a` precedes event `b`. */
  before(a: number, b: number): number;
  /** The positive literal of a new variable. To repair a clause, the solver makes the cheapest literal true. */
  variable(value: boolean, cost?: () => number): number;
  /** Whether a literal is true in the candidate. */
  holds(literal: number): boolean;
  /** `shownBy` is the caller's evidence, which `solve` returns if the clause is needed for a contradiction. */
  require(literals: readonly number[], shownBy: readonly number[]): void;
  /** Repairs the candidate until it satisfies all clauses. `stop` gets the work done since its last call. */
  solve(stop: (work: number) => boolean): 'solved' | 'stopped' | Contradiction;
  bytes(): number;
}

export interface Contradiction {
  readonly shownBy: ReadonlySet<number>;
}

const KNOWN = -1;
/** The approximate size of a clause, of each of its literals, and of a variable with its cost and its lists of watches. */
const bytesOfClause = 400;
const bytesOfLiteral = 100;
const bytesOfVariable = 400;
/** A decision takes about as long as this many checks of a clause. */
const workOfDecision = 50;

/** `known`: by event, the events that precede it in any case. `first` is an order that respects it. */
export function orderSolver(first: Int32Array, known: Groups): OrderSolver {
  const graph = growingOrder(first);
  const { place } = graph;
  for (let event = 0; event < first.length; event++) {
    for (let i = known.start[event] as number; i < (known.start[event + 1] as number); i++)
      graph.add(known.items[i] as number, event, KNOWN);
  }
  /** By literal: the event that it puts first, or -1 for a variable. */
  const earlier: number[] = [];
  /** By choice: the last value of a variable, and the cost of making it true. */
  const values: boolean[] = [];
  const costs: ((() => number) | undefined)[] = [];
  const pairs = new Map<number, number>();
  const required: Clause[] = [];
  let bytes = 0;

  const all = choices({
    accept(literal) {
      const from = earlier[literal] as number;
      if (from < 0) values[literal >> 1] = (literal & 1) === 0;
      const cycle = from < 0 ? null : graph.add(from, earlier[literal ^ 1] as number, literal);
      if (cycle === null) return null;
      const literals = [literal, ...cycle.labels.filter((label) => label !== KNOWN)].map((one) => one ^ 1);
      return { literals, because: [], shownBy: [] };
    },
    mark: graph.edges,
    release: graph.release,
  });
  const add = (a: number, b: number, value: boolean, cost?: () => number): number => {
    earlier.push(a, b);
    values.push(value);
    costs.push(cost);
    bytes += bytesOfVariable;
    return 2 * all.add();
  };
  /** How far the events of an order literal are from satisfying it; negative if they do. */
  const distance = (literal: number): number =>
    (place[earlier[literal] as number] as number) - (place[earlier[literal ^ 1] as number] as number);
  const holds = (literal: number): boolean =>
    (earlier[literal] as number) < 0 ? values[literal >> 1] === ((literal & 1) === 0) : distance(literal) < 0;
  const costOf = (literal: number): number => {
    if ((earlier[literal] as number) >= 0) return distance(literal);
    // Giving up a variable that is true is the last resort, since another clause usually needs it.
    return ((literal & 1) === 0 ? costs[literal >> 1]?.() : undefined) ?? first.length;
  };
  /** Makes a violated clause true. Returns a conflict, or null. */
  const repair = (clause: Clause): Clause | null => {
    let [best, least, open] = [-1, Infinity, 0];
    for (const literal of clause.literals) {
      if (all.isTrue(literal ^ 1)) continue;
      open++;
      const cost = costOf(literal);
      if (cost < least) [best, least] = [literal, cost];
    }
    if (open === 0) return clause;
    if (open === 1) all.imply(best, clause);
    else all.decide(best);
    return all.propagate();
  };

  return {
    place,
    order: graph.order,
    before(a, b) {
      const name = Math.min(a, b) * first.length + Math.max(a, b);
      const literal = pairs.get(name) ?? add(Math.min(a, b), Math.max(a, b), false);
      pairs.set(name, literal);
      return a < b ? literal : literal ^ 1;
    },
    variable: (value, cost) => add(-1, -1, value, cost),
    holds,
    require(literals, shownBy) {
      const clause = { literals: [...new Set(literals)], because: [], shownBy };
      required.push(clause);
      all.watch(clause);
      bytes += bytesOfClause + bytesOfLiteral * literals.length;
    },
    solve(stop) {
      all.restart();
      // Clauses of one literal come first, so that they depend on no decision.
      const queue = required.filter(({ literals }) => literals.length <= 1);
      const units = queue.length;
      for (const clause of required) if (clause.literals.length > 1) queue.push(clause);
      let work = 0;
      for (let at = 0, satisfied = 0; satisfied < queue.length; work++) {
        const clause = queue[at] as Clause;
        if (clause.literals.some(at < units ? all.isTrue : holds)) {
          satisfied++;
          at = (at + 1) % queue.length;
          continue;
        }
        if (stop(work + workOfDecision)) return 'stopped';
        satisfied = work = 0;
        for (let broken = repair(clause); broken !== null; broken = all.propagate()) {
          if (!all.learn(broken))
            return { shownBy: new Set(Array.from(all.proof(broken)).flatMap((one) => one.shownBy)) };
        }
        graph.takeMoved();
      }
      return stop(work) ? 'stopped' : 'solved';
    },
    bytes: () => bytes + graph.bytes() + all.bytes(),
  };
}
