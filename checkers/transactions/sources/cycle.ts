/**
 * Finds a forbidden cycle in a small problem without a valid order, to explain it. Every choice of sources fails, so it
 * takes the most plausible one. Then it orders the versions whose opposite order would close a forbidden cycle, until
 * the known edges form one.
 */

import { ALWAYS, type Problem } from './problem.ts';
import { mayBeStale } from './replay-order.ts';
import type { Transaction } from './row-history.ts';
import type { Rules } from './rules.ts';

/** An edge between transactions. The kinds are those of `../levels.ts`. */
export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly kind: 'wr' | 'rw' | 'ww' | 'session' | 'real-time';
  /** The read of a wr or rw edge, the version that was read or overwritten, and the version that overwrote it. */
  readonly read?: number;
  readonly version?: number;
  readonly next?: number;
  /** Why the two versions are in this order: the opposite order closes this cycle. */
  readonly otherwise?: readonly Edge[];
}

/** Null if the proof needs more than one hypothesis at a time, or if `isOver`. */
export function forbiddenCycle(problem: Problem, rules: Rules, isOver: () => boolean): readonly Edge[] | null {
  const { read, version, transactions } = problem;
  const writerOf = (v: number): number => version.writer[v] as number;
  const reads = [...read.key.keys()].filter((r) => read.guard[r] === ALWAYS);
  const sources = new Map(reads.map((r) => [r, plausibleSource(problem, r)]));
  const isSource = new Set(Array.from(sources.values(), writerOf));
  const happened = (t: number): boolean => transactions[t]?.outcome === 'ok' || isSource.has(t);

  const overwriting = (a: number, next: number, why: Pick<Edge, 'otherwise'> = {}): readonly Edge[] => {
    const common = { to: writerOf(next), version: a, next, ...why };
    const readers = reads.filter(
      (r) => sources.get(r) === a && !problem.accepts(r, next) && !mayBeStale(problem, rules, r),
    );
    const edges = readers.map((r): Edge => ({ ...common, kind: 'rw', from: read.reader[r] as number, read: r }));
    if (writerOf(a) >= 0) edges.push({ ...common, kind: 'ww', from: writerOf(a) });
    return edges.filter(({ from, to }) => from !== to);
  };
  const known: Edge[] = [];
  for (const [r, v] of sources) {
    // The reads of read uncommitted are those whose transaction overwrote what it read.
    const kind = rules.sees === 'nothing' ? 'ww' : 'wr';
    if (writerOf(v) >= 0) known.push({ kind, from: writerOf(v), to: read.reader[r] as number, read: r, version: v });
  }
  transactions.forEach((one, from) => {
    transactions.forEach((other, to) => {
      if (rules.order === 'none' || one.completed > other.invoked || !happened(to)) return;
      if (one.process === other.process) known.push({ kind: 'session', from, to });
      else if (rules.order === 'real-time' && one.completed < other.earliestStart)
        known.push({ kind: 'real-time', from, to });
    });
  });
  let open: (readonly [number, number])[] = [];
  for (const [initial = 0, ...all] of problem.versionsOf) {
    const written = all.filter((v) => happened(writerOf(v)));
    for (const a of written) {
      known.push(...overwriting(initial, a));
      for (const b of written) if (writerOf(a) !== writerOf(b)) open.push([a, b]);
    }
  }
  for (;;) {
    const cycle = shortestCycle(problem, rules, known, known);
    if (cycle !== null || isOver()) return cycle;
    const forced = open.flatMap(([a, b]) => {
      const assumed = overwriting(b, a);
      const otherwise = shortestCycle(problem, rules, [...known, ...assumed], assumed);
      return otherwise === null ? [] : [{ a, b, otherwise }];
    });
    const [next] = forced.sort((one, other) => effort(one.otherwise) - effort(other.otherwise));
    if (next === undefined) return null;
    const { a, b, otherwise } = next;
    open = open.filter((pair) => !pair.includes(a) || !pair.includes(b));
    known.push(...overwriting(a, b, { otherwise }));
  }
}

/** Prefers short proofs, and dependencies over rw edges, because they are easier to follow. */
const effort = (cycle: readonly Edge[]): number =>
  cycle.length + 100 * cycle.filter(({ kind }) => kind === 'rw').length;

/** The last candidate that was complete before the read's transaction began, or else the first. */
function plausibleSource(problem: Problem, r: number): number {
  const { read, version, transactions } = problem;
  const { invoked } = transactions[read.reader[r] as number] as Transaction;
  const endOf = (v: number): number => transactions[version.writer[v] as number]?.completed ?? -1;
  const candidates = problem.candidates(r).toSorted((a, b) => endOf(a) - endOf(b));
  return candidates.findLast((v) => endOf(v) < invoked) ?? (candidates[0] as number);
}

/** A shortest forbidden cycle through one of the edges in `through`. */
function shortestCycle(
  problem: Problem,
  rules: Rules,
  edges: readonly Edge[],
  through: readonly Edge[],
): readonly Edge[] | null {
  const after = Map.groupBy(edges, ({ from }) => from);
  let best: readonly Edge[] | null = null;
  for (const first of through) {
    const paths = [[first]];
    const reached = new Set<string>();
    for (const path of paths) {
      const last = path.at(-1) as Edge;
      if (last.to === first.from) {
        if (!isForbidden(problem, rules, path)) continue;
        if (best === null || path.length < best.length) best = path;
        break;
      }
      for (const edge of after.get(last.to) ?? []) {
        const longer = [...path, edge];
        // Paths to one transaction are equivalent if they agree in what the levels distinguish.
        const state = `${edge.to} ${edge.kind} ${Math.min(2, longer.filter(isAnti).length)} ${longer.some(({ kind }) => kind === 'ww')}`;
        if (edge.to !== first.from && (reached.has(state) || path.some(({ to }) => to === edge.to))) continue;
        if (rules.sees === 'snapshot' && isAnti(last) && isAnti(edge)) continue;
        reached.add(state);
        paths.push(longer);
      }
    }
  }
  return best;
}

const isAnti = ({ kind }: Edge): boolean => kind === 'rw';

function isForbidden(problem: Problem, { sees }: Rules, cycle: readonly Edge[]): boolean {
  const { read, version } = problem;
  const [anti, ...more] = cycle.filter(isAnti);
  if (anti === undefined || sees === 'serial' || sees === 'items') return true;
  if (sees === 'snapshot') return !cycle.some((edge, i) => isAnti(edge) && isAnti(cycle.at(i - 1) as Edge));
  if (more.length > 0 || sees === 'committed') return false;
  // The other edges make the missed version visible.
  const path = cycle.filter((edge) => edge !== anti);
  if (sees === 'known') return true;
  if (sees === 'causal') return path.every(({ kind }) => kind !== 'ww');
  const [edge] = path;
  if (edge === undefined || path.length > 1) return false;
  const [missing = -1, seen = -1] = [anti.read, edge.read];
  if (sees === 'earlier reads')
    return edge.kind === 'wr' && (read.place[seen] as number) < (read.place[missing] as number);
  if (sees === 'overwritten')
    return edge.kind === 'ww' && !problem.isUnmatched(missing) && version.key[edge.version ?? -1] === read.key[missing];
  return sees === 'reads and writes' || edge.kind !== 'ww';
}
