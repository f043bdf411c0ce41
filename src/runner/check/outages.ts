/** Relates outages to faults: when an outage began, and which faults only met an outage and so tested nothing. */

import { firstWhere } from '../../core/arrays.ts';
import type { Run } from '../execute/run.ts';
import { trialsOf } from '../../store/plan.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import type { Operation } from '../../history/operation.ts';

/** An outage must have lasted this long when the fault begins. */
const leadNs = 3e9;

/** Whether no call has succeeded from shortly before `fromNs` until `toNs`, although clients tried. */
export function isInOutage({ can, plan, subject, notes }: Run, fromNs: number, toNs: number): boolean {
  // Trials make calls only now and then.
  if (!can.observeService || trialsOf(plan) !== undefined || fromNs < leadNs) return false;
  const { history } = notes.log;
  const { background = [] } = subject.workload;
  const indexAt = (ns: number): number => firstWhere(0, history.length, (i) => (history.at(i)?.time ?? 0) >= ns);
  const calls = history
    .slice(indexAt(fromNs - leadNs), indexAt(toNs))
    .filter(({ process, f }) => process !== 'nemesis' && !background.includes(f));
  return calls.length > 0 && !calls.some(({ type }) => type === 'ok');
}

/** Undefined unless updates had been failing for a while at `atNs`. */
function outageStart({ notes }: Run, atNs: number): Verdict['outageStart'] {
  const pending = new Map<Operation['process'], Operation>();
  /** The calls that have not succeeded. Reads count, since they replace the updates after some crashes. */
  const unserved = new Set<Operation>();
  let lastServed: Operation | undefined;
  for (const operation of notes.log.history) {
    const { process, type, time } = operation;
    if (time >= atNs) break;
    const invocation = pending.get(process);
    if (type === 'invoke' && process !== 'nemesis') {
      pending.set(process, operation);
      unserved.add(operation);
    } else if (type === 'ok' && invocation !== undefined) {
      unserved.delete(invocation);
      if (notes.replication.view.isUpdate(invocation) && invocation.index > (lastServed?.index ?? -1))
        lastServed = invocation;
    }
  }
  const { index = -1, time = 0, node } = lastServed ?? {};
  const later = [...unserved].filter((one) => one.index > index);
  // A standby refuses updates all the time.
  const firstFailed = later.find((one) => one.node === node) ?? later[0];
  if (firstFailed === undefined || atNs - time < leadNs) return undefined;
  return { fromMs: time / 1e6, toMs: firstFailed.time / 1e6 };
}

/** The verdicts that report an outage, each with its `outageStart`. */
export function withOutageStarts(
  run: Run,
  verdicts: Readonly<Record<string, Verdict>>,
): Readonly<Record<string, Verdict>> {
  const entries = ['majority-progress', 'progress', 'availability'].flatMap((name) => {
    const verdict = verdicts[name];
    if (
      verdict === undefined ||
      verdict.isChecked === false ||
      (verdict.valid === true && verdict.warning === undefined)
    )
      return [];
    const atMs = verdict.atMs ?? run.notes.progress?.unservedAtMs() ?? Infinity;
    const start = outageStart(run, Math.floor(1e6 * Math.min(atMs, run.time.nowMs())));
    return start === undefined ? [] : [[name, { ...verdict, outageStart: start }] as const];
  });
  return Object.fromEntries(entries);
}
