/** Trouble that servers have without faults is a warning, or a failure if the definition lists it in `failsOn`. */

import { nemesisRecord } from '../../history/nemesis-record.ts';
import { notApplicable, notChecked, type Verdict } from '../../../checkers/verdict.ts';
import {
  failsOnNeedsMs,
  callsBeforeFaults,
  slowdown,
  unexpectedErrors,
  type RealMachine,
} from '../../../checkers/without-faults.ts';
import { sentence } from '../../../reports/format/values.ts';
import { failsOnNames, type FailsOnName } from '../../definitions/server.ts';
import { starvationIn } from '../../cluster/starvation/samples.ts';
import { testsWorkload } from '../../core/tests-workload.ts';
import type { Operation } from '../../history/operation.ts';
import type { FinishedRun } from './finished-run.ts';
import type { Results } from './results.ts';
import { measuredRun } from './starvation.ts';
import { withStatements } from './statements.ts';
import { firstWhere } from '../../core/arrays.ts';

function machineOf(run: FinishedRun): RealMachine {
  if (run.cluster.kind === 'sim') return null;
  const { samples, limitMs } = measuredRun(run);
  return {
    starvedNs(fromNs, toNs) {
      // Each call of the run asks, and the samples follow each other.
      const [fromMs, toMs] = [fromNs / 1e6, toNs / 1e6];
      const first = firstWhere(0, samples.length, (i) => (samples[i]?.toMs ?? 0) > fromMs);
      const end = firstWhere(first, samples.length, (i) => (samples[i]?.fromMs ?? 0) >= toMs);
      return first === end ? 0 : starvationIn(samples.slice(first, end), fromMs, toMs).starvedMs * 1e6;
    },
    recoveryNs: limitMs * 1e6,
  };
}

function warningOf(name: FailsOnName, { reason = '' }: Verdict): Verdict {
  const summary = sentence(reason);
  const ifExpected =
    name === 'unexpected-errors'
      ? ' If the error is normal and the operation had no effect, let the client throw Refused.'
      : '';
  return {
    valid: true,
    summary,
    warning: `${summary}${ifExpected} "failsOn: ['${name}']" in the definition makes this a failure.`,
    checks: [{ kind: 'checker', name, isRequired: false, status: 'failed', reason }],
  };
}

export const addChecksWithoutFaults = (results: Results, run: FinishedRun): void =>
  results.addAll(verdictsWithoutFaults(run));

/** A check that the definition does not list has a verdict only if it warns. */
function verdictsWithoutFaults(run: FinishedRun): Readonly<Record<string, Verdict>> {
  const { underTest, rules, cluster, history, statements, watchers } = run;
  const { system, workload } = underTest;
  if (system.systemKind !== 'servers' || !rules.checks.includes('without-faults')) return {};
  const { failsOn = [], promises } = system;
  if (workload.name === testsWorkload)
    return Object.fromEntries(failsOn.map((name) => [name, notChecked('test commands record no single requests')]));
  const calls = callsBeforeFaults(history, (watchers.failures.crashes[0]?.atMs ?? Infinity) * 1e6);
  const isUnexpected = ({ f, error }: Operation): boolean =>
    error !== undefined &&
    cluster.clients?.thrownErrors?.has(error) === true &&
    promises?.operations[f]?.mayFail !== true;
  const machine = machineOf(run);
  // The user's time limit or faults may leave too little time, and so may a busy machine.
  const calmNs = Math.min(run.time.nowMs() * 1e6, nemesisRecord(history).faults[0]?.fromNs ?? Infinity);
  const hadTime = calmNs >= failsOnNeedsMs * 1e6 && (machine?.starvedNs(0, calmNs) ?? 0) === 0;
  const verdicts: Record<string, Verdict> = {};
  for (const name of failsOnNames) {
    const verdict = name === 'slowdown' ? slowdown(calls, machine) : unexpectedErrors(calls, isUnexpected, machine);
    // The errors of a service with `operations` have a stricter checker already.
    const mayWarn = name === 'slowdown' || promises === undefined;
    if (failsOn.includes(name))
      verdicts[name] =
        verdict.isChecked === false && !hadTime
          ? notApplicable(verdict.reason ?? '')
          : withStatements(verdict, statements);
    else if (verdict.valid === false && mayWarn) verdicts[name] = warningOf(name, verdict);
  }
  return verdicts;
}
