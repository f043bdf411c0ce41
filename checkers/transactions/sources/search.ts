/**
 * Decides one isolation level when the sources of reads are unknown. It prunes, and then alternates between replaying a
 * candidate order, which adds a clause for each mistake, and solving the clauses. So a valid verdict always rests on a
 * replay without mistakes.
 */

import type { Deadline } from '../../budget.ts';
import { orderSolver } from './order-solver.ts';
import { cycleAfter, precedence, predecessors, sorted } from './precedence.ts';
import { ALWAYS, type Problem } from './problem.ts';
import { prune } from './prune.ts';
import { mayBeStale, orderReplay } from './replay-order.ts';
import { visibilityReplay } from './replay-visibility.ts';
import type { Transaction } from './row-history.ts';
import { needsOnlyOrder, type Rules } from './rules.ts';
import { sourceChoices } from './source-choices.ts';
import { visibilityBytes } from './visibility.ts';

export type Searched =
  | { readonly valid: true }
  /** The contradiction showed at these transactions and keys. It may need others too. */
  | { readonly valid: false; readonly near: readonly Transaction[]; readonly keys: readonly string[] }
  | { readonly valid: 'unknown'; readonly raise: '--time-budget' | '--memory-budget' };

export interface Limits extends Deadline {
  readonly bytesMax: number;
  /** A limit that does not depend on the machine, in checks of a read or clause. */
  readonly workMax?: number;
}

/** The search reads the clock after this much work. */
const workBetween = 2000;

export function search(
  problem: Problem,
  rules: Rules,
  { now, deadline, bytesMax, workMax = Infinity }: Limits,
): Searched {
  const { read, version } = problem;
  const refuted = (near: readonly number[], keys: readonly number[] = []): Searched => ({
    valid: false,
    near: [...new Set(near)].flatMap((t) => problem.transactions[t] ?? []),
    keys: Array.from(new Set(keys), (key) => problem.keys[key] as string),
  });
  const bytesLeft = bytesMax - problem.bytes() - visibilityBytes(problem, rules);
  if (bytesLeft < 0) return { valid: 'unknown', raise: '--memory-budget' };
  const { events, edges: given } = precedence(problem, rules);
  const accepts = acceptedByAll(problem, rules);
  const torn = read.key.findIndex(
    (_, r) => read.guard[r] === ALWAYS && !problem.accepted(r).some((v) => accepts(r, v)),
  );
  if (torn >= 0) return refuted([read.reader[torn] as number], [read.key[torn] as number]);
  let edges = given;
  let candidates = (r: number): readonly number[] => problem.candidates(r).filter((v) => accepts(r, v));
  if ((rules.sees === 'serial' || rules.sees === 'snapshot') && rules.order !== 'none') {
    const pruned = prune(problem, rules, events, given, accepts, () => now() >= deadline);
    if (pruned.kind === 'stopped') return { valid: 'unknown', raise: '--time-budget' };
    if (pruned.kind === 'none') return refuted(pruned.near);
    ({ edges, candidates } = pruned);
  }
  const first = sorted(events, edges);
  if (first.length < events.count) return refuted(cycleAfter(events, edges, first).map(events.transactionOf));

  const solver = orderSolver(first, predecessors(events.count, edges));
  let [work, looked, isOver] = [0, 0, false];
  const stop = (more: number): boolean => {
    work += more;
    if (work - looked >= workBetween) {
      looked = work;
      isOver ||= work > workMax || now() >= deadline || solver.bytes() > bytesLeft;
    }
    return isOver;
  };
  const choices = sourceChoices(problem, events, solver, candidates);
  const isValid = needsOnlyOrder(rules)
    ? orderReplay(problem, rules, events, solver, choices, () => (isOver ||= solver.bytes() > bytesLeft))
    : visibilityReplay(problem, rules, events, solver, choices, accepts, stop);
  while (!isValid()) {
    const result = stop(read.key.length + version.key.length) ? 'stopped' : solver.solve(stop);
    if (result === 'solved') continue;
    if (result === 'stopped')
      return { valid: 'unknown', raise: solver.bytes() > bytesLeft ? '--memory-budget' : '--time-budget' };
    // The evidence is reads, and versions as `~version`.
    const evidence = [...result.shownBy];
    return refuted(
      evidence.map((at) => (at < 0 ? version.writer[~at] : read.reader[at]) as number),
      evidence.map((at) => (at < 0 ? version.key[~at] : read.key[at]) as number),
    );
  }
  return { valid: true };
}

/** At most levels, all reads of a key in one transaction have the same source, which each of them has to accept. */
function acceptedByAll(problem: Problem, rules: Rules): (read: number, version: number) => boolean {
  const { key, guard, reader } = problem.read;
  /** By read: the next of a ring of such reads. */
  const next = Int32Array.from(key, (_, r) => r);
  const last = new Int32Array(problem.keys.length).fill(-1);
  const isRepeatable = !['committed', 'earlier reads', 'overwritten'].includes(rules.sees);
  for (let r = 0; isRepeatable && r < key.length; r++) {
    if (guard[r] !== ALWAYS || mayBeStale(problem, rules, r)) continue;
    const before = last[key[r] as number] as number;
    if (reader[before] === reader[r]) [next[r], next[before]] = [next[before] as number, r];
    last[key[r] as number] = r;
  }
  return (r, v) => {
    for (let other = next[r] as number; other !== r; other = next[other] as number)
      if (!problem.accepts(other, v)) return false;
    return problem.accepts(r, v);
  };
}
