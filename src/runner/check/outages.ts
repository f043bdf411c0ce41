/** Tells the faults that met a working system from those that only met an outage, and so tested nothing. */

import { firstWhere } from '../../core/arrays.ts';
import type { Run } from '../execute/run.ts';
import { trialsOf } from '../../store/plan.ts';

/** An outage must have lasted this long when the fault begins. */
const leadNs = 3e9;

/** Whether no call has succeeded from shortly before `fromNs` until `toNs`, although clients tried. */
export function isInOutage({ can, plan, subject, notes }: Run, fromNs: number, toNs: number): boolean {
  // Trials make calls only now and then.
  if (!can.observeService || trialsOf(plan) !== undefined || fromNs < leadNs) return false;
  const { history } = notes.log;
  const { background = [] } = subject.workload;
  const indexAt = (ns: number): number => firstWhere(0, history.length, (i) => (history[i]?.time ?? 0) >= ns);
  const calls = history
    .slice(indexAt(fromNs - leadNs), indexAt(toNs))
    .filter(({ process, f }) => process !== 'nemesis' && !background.includes(f));
  return calls.length > 0 && !calls.some(({ type }) => type === 'ok');
}
