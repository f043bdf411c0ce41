/** The first part of the ending: clients go on after the healing until they are served, or until an outage can be judged. */

import { overrunMs } from '../../../../nemesis/scenarios/waits.ts';
import { stretched } from '../../../cluster/timeouts.ts';
import { lostNodes } from '../../../history/nemesis-record.ts';
import type { WorkloadOptions } from '../../../workloads/workload.ts';
import { mayBeUnavailable } from '../../check/bad-disk.ts';
import { checkFailedRestarts, isReady } from './restarted-nodes.ts';
import type { Run } from '../run.ts';
import { choosesCalls, serversOf, type ClientLoad } from '../clients/requests.ts';
import { replicaReads } from './replica-reads.ts';
import { retryUnserved, sampleUnreliableNodes } from './retries.ts';

const firstCallWithinMs = 1000;
/** The load runs for this long between two comparisons of the nodes, or two requests to one that is starting. */
const pollEveryMs = 1000;

export const isLinearizable = ({ requirements }: Run): boolean =>
  requirements.checkers.some(({ holdsIf }) => holdsIf === 'linearizable');

/** Servers that Clew can ask need not serve yet, since some may be standbys. */
function isServing(run: Run, healedMs: number): boolean {
  const { plan, underTest, watchers } = run;
  const { table, timeline } = watchers.service;
  const lost = lostNodes(timeline.healings);
  const haveServed = (node: string) => lost.includes(node) || table.nodes.get(node)?.hasServedSince(healedMs);
  const areNodesServing =
    choosesCalls(run) && run.supports.runPrograms
      ? table.all.hasServedSince(healedMs)
      : plan.nodes.slice(0, plan.concurrency).every(haveServed);
  return (
    areNodesServing &&
    (!underTest.workload.updates?.length ||
      [...table.updatesByKind.values()].some((row) => row.hasServedSince(healedMs)))
  );
}

/** Undefined until the faults have been healed. On a slow system they outlast their period. */
export const healedAtMs = ({ watchers }: Run): number | undefined => {
  const [healing] = watchers.service.timeline.healings;
  return healing && healing.time / 1e6;
};

/**
 * Successes show recovery only where results must be current. A lagging replica, or a queue that has yet to redeliver a
 * message, also responds; such systems get the whole time after a fault.
 */
export function isRecoveryOver(run: Run): boolean {
  const { afterHealingMs, declaredRecoveryMs, grace } = run.timeouts;
  const { service, replication } = run.watchers;
  const healedMs = healedAtMs(run);
  if (healedMs === undefined) return false;
  if (!service.timeline.hadFaults || (isLinearizable(run) && isServing(run, healedMs))) return true;
  const nowMs = run.time.nowMs();
  const limitMs = stretched(run.cluster.clock, grace.afterHealing * afterHealingMs, run.time.startMs() + healedMs);
  const fromMs = Math.max(healedMs + service.backoffMs(healedMs), service.startedAtMs());
  if (nowMs >= fromMs + limitMs + overrunMs) return true;
  // After a healing beyond the time limit, as a slow shutdown causes, clients are not idle: they have had no turn yet.
  const isIdle = nowMs >= healedMs + firstCallWithinMs && replication.view.isIdle(healedMs);
  return nowMs >= healedMs + declaredRecoveryMs && (replication.view.isServing(healedMs) || isIdle);
}

/** Waits for `isRecoveryOver`, unless reads at every node show earlier that no replica lags. */
export async function untilRecovered(run: Run, load: ClientLoad): Promise<void> {
  const nodesAgree = replicaReads(run, load);
  while (!isRecoveryOver(run) && !load.hasEnded()) {
    if (isServing(run, healedAtMs(run) ?? Infinity) && (await nodesAgree())) return;
    const dueMs = run.time.nowMs() + pollEveryMs;
    await load.until(() => isRecoveryOver(run) || run.time.nowMs() >= dueMs);
  }
  if (!run.watchers.service.table.all.hasServedSince(healedAtMs(run) ?? 0)) await untilStarted(run, load);
}

/**
 * A node that misses the definition's `startsWithinS` has failed, so the time for its unserved calls need not follow.
 * Clients go on while it starts.
 */
export async function checkPromisedStarts(run: Run, load: ClientLoad): Promise<void> {
  const { restarts, table } = run.watchers.service;
  if (run.underTest.system.startsWithinS === undefined || !run.rules.checks.includes('stops-waiting')) return;
  if ([...restarts.silentSinceMs].every(([node, atMs]) => table.nodes.get(node)?.hasServedSince(atMs))) return;
  let isChecked = false;
  await Promise.all([checkFailedRestarts(run).then(() => (isChecked = true)), load.until(() => isChecked)]);
}

/** Only `ready` shows that a server without a status is still starting. Its time to recover begins afterwards. */
async function untilStarted(run: Run, load: ClientLoad): Promise<void> {
  const { watchers, underTest, time, timeouts } = run;
  const { restarts, table } = watchers.service;
  if (underTest.system.startsWithinS !== undefined || watchers.service.hasStalled()) return;
  for (const [node, sinceMs] of [...restarts.silentSinceMs]) {
    const mayStart = (): boolean =>
      !restarts.withStatus.has(node) &&
      restarts.silentSinceMs.has(node) &&
      watchers.exceptions.sinceStart(node)?.isUncaught !== true &&
      time.nowMs() < sinceMs + restarts.limitMs() &&
      !load.hasEnded();
    const loadFor = (ms: number): Promise<void> => {
      const fromMs = time.nowMs();
      return load.until(() => table.all.hasServedSince(fromMs) || time.nowMs() >= fromMs + ms);
    };
    const hasServed = (): boolean => table.all.hasServedSince(sinceMs);
    while (mayStart() && !hasServed() && !(await isReady(run, node))) {
      restarts.unready.add(node);
      await loadFor(pollEveryMs);
    }
    if (!restarts.unready.delete(node) || !mayStart()) continue;
    restarts.onReady(node, time.nowMs());
    await loadFor(timeouts.grace.afterHealing * timeouts.afterHealingMs);
  }
}

/**
 * Returns whether all clients have made new calls for `forMs` since the healing. `everyCallReturns` needs such calls:
 * one that a fault has met may be excused, and it blocks its client for longer than the time to recover.
 */
export function callsAfterHealing({ watchers: { service }, time }: Run, forMs: number): () => boolean {
  let sinceMs: number | undefined;
  return () => {
    const [healing] = service.timeline.healings;
    if (healing === undefined || [...service.table.pending.values()].some(({ call }) => call.index < healing.index))
      return false;
    return time.nowMs() >= (sinceMs ??= time.nowMs()) + forMs;
  };
}

/** Nothing more is owed, or an outage has been judged already. */
export const isServiceDecided = (run: Run): boolean =>
  mayBeUnavailable(run) ||
  run.watchers.service.hasStalled() ||
  (run.watchers.service.progress?.failure(run.time.nowMs()) ?? null) !== null;

/** Ends as soon as everything that is owed has been served. */
export async function untilAllServed(run: Run, load: ClientLoad): Promise<void> {
  if (isServiceDecided(run)) return;
  await retryUnserved(run, load, { isFinal: true });
  if (!isServiceDecided(run) && serversOf(run).length > 0) await sampleUnreliableNodes(run, load);
}

/** With these options, failed reads are retried until their outage can be judged. */
export function untilDecided({ watchers: { service }, time }: Run, options: WorkloadOptions): WorkloadOptions {
  const faultFree = service.faultFree();
  if (faultFree?.isStrict !== true || !faultFree.isDue || service.hasStalled()) return options;
  // The last retry has to begin after the limit.
  return {
    ...options,
    recoversWithinS: (Math.max(0, faultFree.fromMs - time.nowMs()) + faultFree.limitMs) / 1000 + 10,
  };
}
