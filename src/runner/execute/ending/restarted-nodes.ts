/**
 * A node that was restarted has to become ready. One that stays alive without serving, as a JVM does whose main thread has died,
 * counts as crashed and ends the run: further faults would only take the majority down, and get the blame.
 */

import { breaksDisk } from '../../../../nemesis/target/primitive-faults.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { definitionAt } from '../../../definitions/roles.ts';
import { untilNodesAreBack } from '../../../cluster/node-starts.ts';
import { deadlineIn } from '../../../cluster/timeouts.ts';
import { describeFailure } from '../../../core/crash-output.ts';
import { describeException } from '../../../core/logged-exceptions.ts';
import { livenessChecks } from '../../check/check-run.ts';
import { neverReady } from '../../check/limit-advice.ts';
import type { Run } from '../run.ts';
import { invalidityCheck } from './invalid-run.ts';

const pollMs = 250;
/** The least time for a restart that has had an uncaught exception, or has changed the version. */
const suspectStartMs = 30_000;

/** A node need not start on a disk that has failed, nor without its peers. */
function mustStart({ cluster, faults, watchers, abort }: Run, node: NodeId): boolean {
  const isHarmed = faults.target.records().some((one) => breaksDisk(one) && one.node === node);
  const areAllUp = cluster.nodes.every((one) => cluster.faults.isUp?.(one) !== false);
  return (
    !isHarmed &&
    areAllUp &&
    !watchers.activeFaults.any() &&
    cluster.faults.areAllMembers?.() !== false &&
    !abort.signal.aborted
  );
}

export const isReady = async ({ cluster }: Run, node: NodeId): Promise<boolean> =>
  (await cluster.starts?.isReady(node)) ?? true;

/** Resolves to false if the node has not come back in time. */
async function untilBack(
  run: Run,
  node: NodeId,
  isBack: (isLast: boolean) => Promise<boolean>,
  leastMs?: number,
): Promise<boolean> {
  const { cluster, watchers, timeouts, time } = run;
  const limitMs = Math.max(watchers.service.restarts.limitMs(leastMs), timeouts.failoverMs);
  const deadline = deadlineIn(cluster.clock, limitMs + watchers.service.timeline.backoffMs(time.nowMs()));
  const isInvalid = invalidityCheck(run, neverReady, run.end.isComplete ? livenessChecks : []);
  try {
    while (mustStart(run, node)) {
      const isLast = cluster.clock.now() >= deadline();
      if (await isBack(isLast)) break;
      if (isLast) return false;
      run.end.awaited = { node, untilMs: deadline() - time.startMs() };
      if (isInvalid()) stopWaiting(run, node);
      await cluster.clock.sleep(pollMs);
    }
    return true;
  } finally {
    run.end.awaited = null;
  }
}

function stopWaiting({ say, abort }: Run, node: NodeId): void {
  say(`the run is invalid already, so it ends without waiting for ${node} to become ready`);
  abort.request();
}

function failRestart(
  { watchers, end, abort, cluster }: Run,
  node: NodeId,
  after: string,
  atMs: number,
  waitedFromMs: number,
): void {
  const exception = watchers.exceptions.sinceStart(node);
  const output = exception?.isUncaught
    ? { last: [], uncaught: describeException(exception) }
    : cluster.outputOf?.(node);
  const program = { problem: `${neverReady} after ${after}`, output: output ?? { last: [] } };
  watchers.failures.addCrash({
    node,
    atMs: exception?.isUncaught ? exception.atMs : atMs,
    message: describeFailure(program),
    program,
  });
  end.violationMs = waitedFromMs;
  abort.request();
}

/** Whether it is a violation if the node stays silent after its restart at `sinceMs`. */
function mustBeReady(run: Run, node: NodeId, sinceMs: number): boolean {
  const { plan, underTest, supports, watchers, time } = run;
  const { timeline, majority, progress } = watchers.service;
  const isPromised = supports.observeService && underTest.system.everyNodeRecovers !== false;
  const isOwnNode = timeline.nodes.includes(node);
  // The model checker may end with a restart.
  const hadNoTime = plan.course.kind === 'steps';
  const isUnderLastingFault = timeline.lastingKind() !== undefined;
  // Each of these is a failure already, and would explain the silence.
  const isClusterDown = majority?.hasStalled() === true || (progress?.failure(time.nowMs()) ?? null) !== null;
  const hasCrash = watchers.failures.crashes.length > 0;
  const isExcused =
    hadNoTime || isUnderLastingFault || isClusterDown || hasCrash || servesInOtherRole(run, node, sinceMs);
  return isPromised && isOwnNode && !isExcused;
}

/** A function `ready` may accept only the role that its node had at first. */
function servesInOtherRole({ underTest, watchers, cluster }: Run, node: NodeId, sinceMs: number): boolean {
  const { table, restarts } = watchers.service;
  const isJudgedByReady = 'ready' in definitionAt(underTest.system, node) && !restarts.withStatus.has(node);
  return (
    isJudgedByReady && cluster.listens?.(node) !== false && table.nodes.get(node)?.hasServedSince(sinceMs) === true
  );
}

/**
 * Waits for the nodes that have been silent for `silentMs` since their restart, have had an uncaught exception, or have changed
 * their version. Resolves to whether all are back.
 */
export async function checkFailedRestarts(run: Run, silentMs = 0, isFinal = run.end.isComplete): Promise<boolean> {
  const { cluster, watchers, time } = run;
  const { silentSinceMs, withStatus, versions } = watchers.service.restarts;
  const hasDied = (node: NodeId): boolean => watchers.exceptions.sinceStart(node)?.isUncaught === true;
  const fromMs = time.nowMs();
  const wasUnready = new Set<NodeId>();
  const responds = async (node: NodeId, isLast: boolean): Promise<boolean> => {
    if (!silentSinceMs.has(node)) return true;
    // A replay would lack the request, so a simulation makes it only for the verdict, or after its last operation.
    const mayAsk = isLast || (isFinal && !hasDied(node)) || (cluster.listens === undefined && !withStatus.has(node));
    if (!mayAsk) return !withStatus.has(node) && cluster.listens?.(node) === true;
    if (!(await isReady(run, node))) wasUnready.add(node);
    // A node that is ready at the first request may have been so for long.
    else if (wasUnready.has(node)) watchers.service.restarts.onReady(node, cluster.clock.now() - time.startMs());
    else silentSinceMs.delete(node);
    return !silentSinceMs.has(node);
  };
  for (const node of [...silentSinceMs.keys()].filter(hasDied))
    if (!(await untilBack(run, node, (isLast) => responds(node, isLast), suspectStartMs)))
      failRestart(run, node, 'a restart', fromMs, fromMs);
  for (const [node, { to, atMs }] of versions) {
    // The cluster polls such a node itself.
    const isBack = async () =>
      (await cluster.faults.versions?.serving(node)) !== null || cluster.faults.versions?.of(node) !== to;
    if (!(await untilBack(run, node, isBack, suspectStartMs)))
      failRestart(run, node, to === 'new' ? 'its upgrade' : 'its rollback', atMs, fromMs);
  }
  for (const [node, atMs] of silentSinceMs) {
    const isDue = (): boolean => mustBeReady(run, node, atMs);
    // No scenario begins without a node that had a status, even if that is no violation.
    const isBack = async (isLast: boolean) =>
      !(isDue() || (silentMs > 0 && withStatus.has(node))) || responds(node, isLast);
    if ((silentMs > 0 && fromMs - atMs <= silentMs) || (await untilBack(run, node, isBack))) continue;
    if (isDue()) failRestart(run, node, 'a restart', atMs, fromMs);
    return false;
  }
  return !run.abort.signal.aborted;
}

/** Whether another scenario may begin. */
export async function areNodesBack(run: Run): Promise<boolean> {
  if (!(await checkFailedRestarts(run, run.timeouts.failoverMs))) return false;
  await untilNodesAreBack(run.cluster, run.timeouts.failoverMs, run.abort.signal);
  return !run.abort.signal.aborted;
}
