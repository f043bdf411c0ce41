/**
 * Replays the solver's order for the levels at which a read returns the last committed version, and adds a clause
 * against each mistake in it. If it adds none, the order is valid.
 */

import type { OrderSolver } from './order-solver.ts';
import type { Events } from './precedence.ts';
import type { Problem } from './problem.ts';
import type { Rules } from './rules.ts';
import type { SourceChoices } from './source-choices.ts';

/** Whether a read may return any earlier version. */
export const mayBeStale = (problem: Problem, { sees }: Rules, read: number): boolean =>
  sees === 'nothing' || (sees === 'items' && problem.isUnmatched(read));

/**
 * Returns a function that replays the current order, and says whether it is valid. After a mistake it ends early if
 * `isOverBudget`, since each wrong read may add a variable for every write of its value.
 */
export function orderReplay(
  problem: Problem,
  rules: Rules,
  { starts, commits, transactionOf }: Events,
  solver: OrderSolver,
  { isOn, unlessOn, sourceOf, unlessSource }: SourceChoices,
  isOverBudget: () => boolean,
): () => boolean {
  const { read, version, readStart, versionStart } = problem;
  const { place, before } = solver;
  /** By key: its last version so far. By version: the one that replaced it, or -1. */
  const current = new Int32Array(problem.keys.length);
  const next = new Int32Array(version.key.length);
  const isInstalled = new Uint8Array(version.key.length);

  const checkRead = (r: number, start: number): boolean => {
    const last = current[read.key[r] as number] as number;
    if (problem.accepts(r, last) || !isOn(read.guard[r] as number)) return true;
    const isStale = mayBeStale(problem, rules, r);
    if (isStale && problem.accepted(r).some((v) => isInstalled[v] === 1)) return true;
    const source = sourceOf(r);
    if (source < 0 || isStale) return false;
    const writer = version.writer[source] as number;
    for (const between of new Set([next[source] as number, last])) {
      if (isInstalled[source] === 0) break;
      const other = commits(version.writer[between] as number);
      const earlier = writer < 0 ? [] : [before(other, starts(writer))];
      const unless = [...unlessSource(r, source), ...unlessOn(version.guard[between] as number)];
      solver.require([...unless, before(start, other), ...earlier], [r]);
    }
    return false;
  };
  /** First committer wins: two writers of a key do not overlap. */
  const checkWrite = (v: number, last: number): boolean => {
    const [t, other] = [version.writer[v] as number, version.writer[last] as number];
    if (other < 0 || (place[commits(other)] as number) < (place[starts(t)] as number)) return true;
    const unless = [...unlessOn(version.guard[v] as number), ...unlessOn(version.guard[last] as number)];
    solver.require([...unless, before(commits(other), starts(t)), before(commits(t), starts(other))], [~v, ~last]);
    return false;
  };

  return () => {
    let isValid = true;
    for (let key = 0; key < current.length; key++) current[key] = key;
    isInstalled.fill(0).fill(1, 0, current.length);
    for (const event of solver.order()) {
      const t = transactionOf(event);
      if (t < 0) continue;
      if (!isValid && isOverBudget()) return false;
      if (event === starts(t)) {
        for (let r = readStart[t] as number; r < (readStart[t + 1] as number); r++)
          if (!checkRead(r, event)) isValid = false;
      }
      if (event !== commits(t)) continue;
      for (let v = versionStart[t] as number; v < (versionStart[t + 1] as number); v++) {
        if (!isOn(version.guard[v] as number)) continue;
        const key = version.key[v] as number;
        const last = current[key] as number;
        if (rules.sees === 'snapshot' && !checkWrite(v, last)) isValid = false;
        next[last] = current[key] = v;
        isInstalled[v] = 1;
      }
    }
    return isValid;
  };
}
