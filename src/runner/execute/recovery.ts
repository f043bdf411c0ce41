/** Detects when servers have recovered from the faults, so that a run need not wait for all of `recoversWithinS`. */

import { faultStep, lostNodes } from '../../history/nemesis-record.ts';
import type { Operation } from '../../history/operation.ts';
import { isAmong } from '../check/liveness.ts';
import type { Run } from './run.ts';
import { overrunMs } from '../../../nemesis/scenarios/waits.ts';
import { stretched } from '../../cluster/timeouts.ts';

/**
 * Returns whether the run may go on to its final reads: there was no fault, or since healing the clients of every node
 * have had a success, and so has an update.
 *
 * Successes show recovery only where results must be current. A lagging replica, or a queue that has yet to redeliver a
 * message, also responds; such systems get the whole time after a fault.
 */
function recoveryWatch({ plan, subject, demands, notes }: Run): () => boolean {
  const { history } = notes.log;
  const { updates = [], background = [] } = subject.workload;
  const isVisible = demands.checkers.some(({ holdsIf }) => holdsIf === 'linearizable');
  const waiting = new Set(plan.nodes.slice(0, plan.concurrency));
  /** Invocations since healing. */
  const invoked = new Map<Operation['process'], Operation>();
  let isUpdated = updates.length === 0;
  let hadFaults = false;
  let isHealed = false;
  let seen = 0;

  const observe = (operation: Operation): void => {
    const { type, process, f } = operation;
    if (process === 'nemesis') {
      hadFaults ||= faultStep(f) !== null;
      if (f !== 'heal' || type === 'invoke') return;
      isHealed = true;
      for (const node of lostNodes(history)) waiting.delete(node);
    } else if (type === 'invoke') {
      if (isHealed) invoked.set(process, operation);
    } else if (type === 'ok' && !background.includes(f)) {
      const invocation = invoked.get(process);
      if (invocation === undefined) return;
      waiting.delete(invocation.node ?? '');
      isUpdated ||= isAmong(updates, invocation);
    }
  };
  return () => {
    for (const operation of history.slice(seen)) observe(operation);
    seen = history.length;
    return isHealed && (!hadFaults || (isVisible && waiting.size === 0 && isUpdated));
  };
}

const firstCallWithinMs = 1000;

/**
 * Returns whether the time to recover is over. It counts from the actual healing, since on a slow system faults outlast
 * their period. While updates fail, it lasts until that outage can be judged.
 */
export function recoveryPeriod(run: Run): () => boolean {
  const { afterHealingMs, declaredRecoveryMs } = run.timeouts;
  const { log, replication } = run.notes;
  const { view } = replication;
  const hasRecovered = recoveryWatch(run);
  let healing: Operation | undefined;
  let seen = 0;
  return () => {
    healing ??= log.history
      .slice(seen)
      .find(({ process, f, type }) => process === 'nemesis' && f === 'heal' && type !== 'invoke');
    seen = log.history.length;
    if (healing === undefined) return false;
    const nowMs = run.time.nowMs();
    const healedMs = healing.time / 1e6;
    // After a healing beyond the time limit, as a slow shutdown causes, clients are not idle: they have had no turn yet.
    const hasHadTime = nowMs >= healedMs + firstCallWithinMs;
    const limitMs = stretched(run.cluster.clock, afterHealingMs, run.time.startMs() + healedMs);
    const waitMs = limitMs + replication.backoffMs(healedMs) + overrunMs;
    if (nowMs >= healedMs + waitMs || hasRecovered()) return true;
    return (
      nowMs >= healedMs + declaredRecoveryMs && (view.isServing(healedMs) || (hasHadTime && view.isIdle(healedMs)))
    );
  };
}

/**
 * Returns whether all clients have made new calls for `forMs` since the healing. `everyCallReturns` needs such calls:
 * one that a fault has met may be excused, and it blocks its client for longer than the time to recover.
 */
export function callsAfterHealing({ notes: { log }, time }: Run, forMs: number): () => boolean {
  const blocked = new Set<Operation['process']>();
  let isHealed = false;
  let seen = 0;
  let sinceMs = 0;
  return () => {
    for (const { process, f, type, time: ns } of log.history.slice(seen)) {
      if (!isHealed || blocked.size > 0) sinceMs = ns / 1e6;
      if (process === 'nemesis') isHealed ||= f === 'heal' && type !== 'invoke';
      else if (type !== 'invoke') blocked.delete(process);
      else if (!isHealed) blocked.add(process);
    }
    seen = log.history.length;
    return isHealed && blocked.size === 0 && time.nowMs() >= sinceMs + forMs;
  };
}
