/** Counts the operations of each kind by outcome (jepsen.checker/stats). */

import { count, number } from '../src/history/format.ts';
import { passOn, readsCompact, type Checker, type Verdict } from './verdict.ts';
import type { CompactHistory } from '../src/history/compact-history.ts';
import { completionType, outcomes } from '../src/history/columns.ts';

/** `info` counts operations that never completed, too. */
export interface Counts {
  readonly count: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
}

export interface StatsVerdict extends Verdict, Counts {
  readonly byF: Readonly<Record<string, Counts>>;
}

/** Unknown if there were no client operations, or if some `f` never succeeded: then it was not tested. */
export function stats(): Checker<StatsVerdict> {
  return {
    name: 'stats',
    description: 'kinds of operation that never succeeded; also counts operations by outcome',
    check: readsCompact(check),
    summary({ count: all, ok, info }) {
      const unsure = info === 0 ? '' : `, and ${number(info)} of unknown outcome`;
      return `${number(ok)} of ${count(all, 'operation')} were ok${unsure}.`;
    },
  };
}

function check(history: CompactHistory): StatsVerdict {
  const { names, f, outcome, count: calls } = history.callColumns();
  const kinds = Object.keys(outcomes).length;
  const totals = new Int32Array(names.length * kinds);
  for (let row = 0; row < calls; row++) (totals[(f[row] as number) * kinds + (outcome[row] as number)] as number)++;
  const countsIn = (part: Int32Array): Counts => {
    const counts = { count: 0, ok: 0, fail: 0, info: 0 };
    for (const [at, times] of part.entries()) {
      counts.count += times;
      counts[completionType(at % kinds)] += times;
    }
    return counts;
  };
  const all = countsIn(totals);
  const byF = names.map((name, i) => [name, countsIn(totals.subarray(i * kinds, (i + 1) * kinds))] as const);
  const fruitless = byF.filter(([, { ok }]) => ok === 0).map(([name]) => name);
  const evidence = { ...all, byF: Object.fromEntries(byF) };
  if (all.count === 0) return { valid: 'unknown', reason: 'there were no operations', ...evidence };
  if (fruitless.length === 0) return { ...passOn(all.count, 'operation'), ...evidence };
  return {
    valid: 'unknown',
    reason: `no ${fruitless.join(' and no ')} ever succeeded`,
    advice:
      'Look at the errors that the checker "exceptions" lists. If the system does not offer the operation, choose another --workload.',
    ...evidence,
  };
}
