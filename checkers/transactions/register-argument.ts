/**
 * Builds the argument for why a few transactions on registers have no valid order: a cycle in which each must precede
 * the next.
 *
 * The order of two versions may need its own argument, namely that the opposite order would also form a cycle. The
 * argument derives such version orders one by one, each with the cycle that rules out the opposite, until the known
 * edges form a cycle.
 */

import { poBefore, type Relations } from '../dependencies/relations.ts';
import type { AssumedOrder } from './assumptions.ts';
import type { OrderRules } from './levels.ts';
import { endOf, heldByReaders, type Versions } from './versions.ts';
import { NEVER } from '../../src/history/columns.ts';
import { precedes } from '../../src/history/ties.ts';

/** An edge between nodes: `from` precedes `to`. */
export interface ArgumentStep {
  readonly from: number;
  readonly to: number;
  /**
   * - `wr`: `to` read `version`, which `from` wrote.
   * - `rw`: `from` read `version`, and `to` wrote the later version `next`.
   * - `ww`: `from` wrote `version`, and `to` wrote the later version `next`.
   * - `session`: earlier by the same client. `real-time`: `from` completed before `to` was invoked.
   */
  readonly kind: 'wr' | 'rw' | 'ww' | 'session' | 'real-time';
  readonly version?: number;
  readonly next?: number;
  /** Why the two versions are in this order: the opposite order forms this cycle. */
  readonly otherwise?: readonly ArgumentStep[];
  /** Within such a cycle: this edge exists only under the opposite order. */
  readonly isAssumed?: boolean;
  /** Set if the order of the two versions comes from a user's assumption. */
  readonly given?: AssumedOrder;
}

/** An edge between events, with the step that it represents. */
interface Known {
  readonly from: number;
  readonly to: number;
  readonly step: ArgumentStep | null;
}

/** The order of two transactions that write the same keys, with its proof or the mark that it is hypothetical. */
interface WritersInOrder extends Pick<ArgumentStep, 'otherwise' | 'isAssumed'> {
  readonly first: number;
  readonly second: number;
}

/** Returns a cycle, or null if the proof would need more than one hypothesis at a time. */
export function argumentOf(
  relations: Relations,
  versions: Versions,
  { isSnapshot, order, sees }: OrderRules,
  assumed: readonly AssumedOrder[] = [],
): readonly ArgumentStep[] | null {
  const { nodes, columns, row } = relations;
  const { keys, keyStart, writer } = versions;
  // At levels that forbid only G-single, a cycle may have at most one rw edge.
  const antisMax = sees === 'known' ? 1 : Infinity;
  const held = sees === 'overwritten' ? heldByReaders(relations, versions, sees) : versions;
  const reads = (n: number): number => (isSnapshot ? 2 * n : n);
  const commits = (n: number): number => (isSnapshot ? 2 * n + 1 : n);
  const readersOf = ({ readerStart, reader }: Versions, version: number): readonly number[] => [
    ...new Set(reader.subarray(readerStart[version], readerStart[version + 1])),
  ];
  const writersOf = (key: number): readonly number[] =>
    Array.from(
      { length: (keyStart[key + 1] as number) - (keyStart[key] as number) },
      (_, i) => (keyStart[key] as number) + i,
    );

  const replaced = (
    version: number,
    next: number,
    why: Pick<ArgumentStep, 'otherwise' | 'isAssumed' | 'given'> = {},
  ) => {
    const [from, to] = [writer[version] as number, writer[next] as number];
    const written = from < 0 ? [] : [known(commits(from), reads(to), { from, to, kind: 'ww', version, next, ...why })];
    const read = readersOf(held, version)
      .filter((n) => n !== to)
      .map((n) => known(reads(n), commits(to), { from: n, to, kind: 'rw', version, next, ...why }));
    return [...written, ...read];
  };
  const inOrder = ({ first, second, ...why }: WritersInOrder): readonly Known[] =>
    Array.from({ length: keys }, (_, key) => writersOf(key)).flatMap((all) => {
      const [a, b] = [first, second].map((n) => all.find((version) => writer[version] === n));
      return a === undefined || b === undefined ? [] : replaced(a, b, why);
    });

  const all: Known[] = assumed.flatMap((given) => replaced(given.before, given.after, { given }));
  for (let n = 0; n < nodes; n++) {
    if (isSnapshot) all.push(known(reads(n), commits(n), null));
    const before = poBefore(relations, n);
    if (order === 'session' && before >= 0) {
      all.push(known(commits(before), reads(n), { from: before, to: n, kind: 'session' }));
    }
    for (let other = 0; order === 'real-time' && other < nodes; other++) {
      if (endOf(relations, other) === NEVER || !precedes(columns, row[other] as number, row[n] as number)) continue;
      all.push(known(commits(other), reads(n), { from: other, to: n, kind: 'real-time' }));
    }
  }
  const open = new Map<string, readonly [number, number]>();
  for (let key = 0; key < keys; key++) {
    const [initial = 0, ...written] = writersOf(key);
    for (const version of written) {
      const from = writer[version] as number;
      for (const to of readersOf(versions, version))
        all.push(known(commits(from), reads(to), { from, to, kind: 'wr', version }));
      all.push(...replaced(initial, version));
      for (const other of written) {
        const pair = [from, writer[other] as number] as const;
        if (pair[0] < pair[1]) open.set(pair.join(' '), pair);
      }
    }
  }

  for (;;) {
    const cycle = shortestCycle(all, antisMax);
    if (cycle !== null) return cycle;
    const forced = Array.from(open.values())
      .flatMap(([a, b]) => [[a, b] as const, [b, a] as const])
      .flatMap(([first, second]): readonly WritersInOrder[] => {
        const assumed = inOrder({ first: second, second: first, isAssumed: true });
        const otherwise = shortestCycle([...all, ...assumed], antisMax);
        return otherwise === null ? [] : [{ first, second, otherwise }];
      })
      .sort((a, b) => effort(a) - effort(b));
    const [next] = forced;
    if (next === undefined) return null;
    open.delete([Math.min(next.first, next.second), Math.max(next.first, next.second)].join(' '));
    all.push(...inOrder(next));
  }
}

/** Prefers short proofs, and dependencies over rw edges, because they are easier to follow. */
const effort = ({ otherwise = [] }: WritersInOrder): number =>
  otherwise.length + 100 * otherwise.filter(({ kind }) => kind === 'rw').length;

const known = (from: number, to: number, step: ArgumentStep | null): Known => ({ from, to, step });

/** The steps of a shortest cycle with at most `antisMax` rw edges, or null. */
function shortestCycle(edges: readonly Known[], antisMax: number): readonly ArgumentStep[] | null {
  const after = Map.groupBy(edges, ({ from }) => from);
  let best: readonly ArgumentStep[] | null = null;
  for (const start of after.keys()) {
    /** A path from `start`, linked backward from its last edge. */
    interface Way {
      readonly edge: Known;
      readonly before: Way | null;
      readonly antis: number;
    }
    /** By event: the fewest rw edges on a path to it. */
    const reached = new Map<number, number>();
    const stepsOf = (way: Way): readonly ArgumentStep[] => {
      const steps: ArgumentStep[] = [];
      for (let at: Way | null = way; at !== null; at = at.before) if (at.edge.step !== null) steps.push(at.edge.step);
      return steps.reverse();
    };
    const waysFrom = (event: number, before: Way | null): readonly Way[] =>
      (after.get(event) ?? []).flatMap((edge) => {
        const antis = antisMax === Infinity ? 0 : (before?.antis ?? 0) + (edge.step?.kind === 'rw' ? 1 : 0);
        if (antis > antisMax || antis >= (reached.get(edge.to) ?? Infinity)) return [];
        reached.set(edge.to, antis);
        return [{ edge, before, antis }];
      });
    const ways = [...waysFrom(start, null)];
    for (const way of ways) {
      if (way.edge.to !== start) {
        ways.push(...waysFrom(way.edge.to, way));
        continue;
      }
      const steps = stepsOf(way);
      if (best === null || steps.length < best.length) best = steps;
      break;
    }
  }
  return best;
}
