/** Names the field of the definition behind each violation of a time limit, and a node that kept exiting meanwhile. */

import { neverReturns } from '../../../checkers/hung-calls.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import { defaultRecoveryS } from '../../definitions/server.ts';
import type { FinishedRun } from './finished-run.ts';
import type { LimitField } from '../plan/timeouts.ts';
import { findingsIn } from './final-state.ts';
import type { Results } from './results.ts';

/** The start of the problem of a node that counts as crashed because it has not come back. */
export const neverReady = 'it never became ready';

const outageChecks = ['progress', 'majority-progress', 'operations-served'];

const movedHost =
  'Check that each address in --hosts still leads to its server after a fault, which that of a pod or of a forwarded port does not.';

/** Whether the final reads lasted as long as the shortest of their timeouts. */
function hasWaitedInVain({ history, end, time, timeouts, underTest }: FinishedRun): boolean {
  const firstNs = history.at(end.finalPhaseIndex ?? history.length)?.time ?? Infinity;
  const limitS = underTest.system.settlesWithinS ?? timeouts.grace.settling * defaultRecoveryS;
  return time.nowMs() - firstNs / 1e6 >= 1000 * limitS;
}

/** Null if the violation is none of a limit. */
function fieldOf(run: FinishedRun, check: string, verdict: Verdict): LimitField | null {
  const { watchers } = run;
  if (outageChecks.includes(check)) return 'recoversWithinS';
  if (check === 'replicas-agree') return watchers.replication.digests.proven === null ? 'settlesWithinS' : null;
  if (check === 'crashes')
    return watchers.failures.crashes[0]?.program?.problem.startsWith(neverReady) === true ? 'startsWithinS' : null;
  const [first] = findingsIn(verdict);
  if (first?.kind.startsWith(neverReturns) === true) return 'recoversWithinS';
  return first?.needsFinalState === true && hasWaitedInVain(run) ? 'settlesWithinS' : null;
}

export const addLimitAdvice = (results: Results, run: FinishedRun): void =>
  results.annotate((verdict, check) => aboutLimit(run, check, verdict));

function aboutLimit(run: FinishedRun, check: string, verdict: Verdict): Pick<Verdict, 'reason' | 'advice'> {
  const { system } = run.underTest;
  if (system.systemKind !== 'servers') return {};
  const { restarts } = run.watchers.service;
  const isOutage = outageChecks.includes(check) || check === 'availability';
  const loop = isOutage ? restarts.describeExitLoop(verdict.atMs ?? run.time.nowMs()) : null;
  const reason = loop === null ? {} : { reason: `${verdict.reason ?? ''}; ${loop}` };
  const field = verdict.valid === false && verdict.advice === undefined ? fieldOf(run, check, verdict) : null;
  if (field === null) return reason;
  const stated = system[field];
  const limit =
    stated === undefined
      ? `If the system only needs more time, set "${field}" in the definition.`
      : `The time limit comes from "${field}: ${stated}" in the definition. If the system may take longer, raise that.`;
  const isOfOneNode = check === 'operations-served' && verdict.stuckNodes !== undefined;
  const standby = isOfOneNode && system.everyNodeRecovers === undefined && system.everyNodeUpdates !== true;
  const causes = [
    ...(run.cluster.kind === 'existing' ? [movedHost] : []),
    limit,
    ...(standby ? ['If a node may stay on standby, set "everyNodeRecovers: false".'] : []),
  ];
  return { ...reason, advice: causes.join(' ') };
}
