/** The watchers that abort a run, apart from `violations.ts`. */

import { isPolled } from '../../../../checkers/crashes.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import { outOfMemory } from '../../../core/printed.ts';
import { isFatalCheck } from '../../watch/early-end.ts';
import type { Watcher } from '../../watch/watcher.ts';
import { isClaimed } from '../../resolve/claims.ts';
import type { Run } from '../run.ts';
import { crashHandler } from './after-crash.ts';
import { drawnPart } from '../../../store/plan.ts';

/** A campaign's run goes on for this long, so that it has the stack trace or the crash that follows a violation. */
const afterViolationMs = 1000;
const neverServedMs = 45_000;

/** The replay of an interrupted run ends where that run did. */
export function lastCallWatch({ plan, cluster, abort }: Run): Watcher | null {
  const { lastCallMs } = drawnPart(plan);
  if (lastCallMs === undefined) return null;
  // Slightly later, so that operations at exactly that time are still invoked.
  return { start: () => void cluster.clock.after(lastCallMs + 0.001, abort.request) };
}

/** Aborts at a crash, a broken invariant or a broken claim, if the rules of the run say so. */
export function nodeFailureAbort(run: Run): Watcher {
  const { plan, underTest, cluster, supports, rules, history, abort } = run;
  const { replication } = run.watchers;
  const survivesCrash = crashHandler(plan, underTest.system, cluster, history);
  const onViolation = supports.runPrograms ? rules.onServerViolation : rules.onViolation;
  const isFatal = (event: NodeEvent): boolean => {
    if (event.kind === 'crash') return event.name === outOfMemory || !survivesCrash(event.node);
    if (event.kind !== 'violation') return false;
    return onViolation === 'stop' || (isPolled(event) && isFatalCheck(run, 'invariants'));
  };
  const stopsAtDivergence = rules.onViolation === 'stop' && isClaimed(underTest.system, 'replicas-agree');
  return {
    onNodeEvent(event) {
      if (supports.runPrograms && replication.brokenTermClaims().some((claim) => isFatalCheck(run, claim)))
        abort.request();
      if (isFatal(event)) abort.request();
    },
    onStatus() {
      if (stopsAtDivergence && replication.digests.proven !== null) abort.request();
    },
  };
}

/** Aborts a run of a campaign soon after a failed assertion or a forbidden log line. */
export function invariantAbort(run: Run): Watcher | null {
  if (!isFatalCheck(run, 'invariants')) return null;
  return delayedAbort(run, () => run.watchers.failures.broken.length > 0);
}

/** Aborts the run soon after `isSuspect` first holds, unless the clients have finished by then. */
export function delayedAbort({ cluster, abort }: Run, isSuspect: () => boolean, isConfirmed = () => true): Watcher {
  const { after, aside = after } = cluster.clock;
  let cancel: (() => void) | undefined;
  return {
    poll() {
      if (cancel !== undefined || !isSuspect()) return;
      cancel = aside(afterViolationMs, () => {
        if (isConfirmed()) abort.request();
      });
    },
    stop: () => cancel?.(),
  };
}

/** Ends a test of servers in which no call has succeeded in the time that a recovery may take. Its faults would test nothing. */
export function neverServedAbort({ rules, supports, watchers, timeouts, time, abort, say }: Run): Watcher | null {
  if (!rules.checks.includes('stops-waiting') || !supports.runPrograms || !supports.observeService) return null;
  const limitMs = Math.max(neverServedMs, timeouts.grace.failover * timeouts.failoverMs);
  const { all } = watchers.service.table;
  return {
    poll() {
      if (all.served > 0 || all.failed === 0 || time.nowMs() < limitMs || abort.signal.aborted) return;
      say(`no call has succeeded in ${limitMs / 1000} s, so the run ends`);
      abort.request();
    },
  };
}

/** A run can have no verdict once a host of its cluster is out of reach. */
export function lostClusterWatch({ cluster, abort }: Run): Watcher | null {
  if (cluster.lost === undefined) return null;
  return {
    poll() {
      const error = cluster.lost?.() ?? null;
      if (error !== null) abort.fail(error);
    },
  };
}

/** Ends a test whose client has a bug, so that the user does not wait for a meaningless verdict. */
export function clientMistakeWatch({ cluster, rules, watchers, abort }: Run): Watcher | null {
  if (!rules.checksIncrementally) return null;
  return {
    poll() {
      // During a fault a method may throw at error responses, and work afterwards.
      const mistake = watchers.activeFaults.any() ? null : (cluster.clients?.mistakes?.early() ?? null);
      if (mistake !== null) abort.fail(mistake);
    },
  };
}
