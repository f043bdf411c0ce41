/**
 * Finds a server that stays alive after a restart, but never serves, as a JVM does whose main thread has died. Further faults
 * would only take the majority down, and get the blame.
 */

import { harmsDisk } from '../../../nemesis/target/troubles.ts';
import type { NodeId } from '../../../systems/protocol.ts';
import type { Run } from '../execute/run.ts';
import { timeoutsOf } from '../plan/timeouts.ts';
import { describeException } from '../../core/logged-exceptions.ts';
import { describeFailure, type ProgramFailure } from '../../core/crash-output.ts';
import { startTimeout } from '../../cluster/timeouts.ts';
import type { Crash } from '../../../checkers/crashes.ts';
import { untilNodesAreBack } from '../../cluster/nodes-back.ts';

const pollMs = 250;
/** Without `startsWithinS`, a restart may take this long, or this many times as long as the first start. */
const restartLimit = { ms: 30_000, factor: 3 } as const;

function timeoutMsOf({ subject: { system }, notes, time }: Run): number {
  const usualMs = Math.max(restartLimit.ms, restartLimit.factor * notes.restarts.firstStartMs);
  const startMs = system.startsWithinS === undefined ? usualMs : 1000 * system.startsWithinS;
  return Math.max(startMs, timeoutsOf(system).failoverMs) + notes.replication.backoffMs(time.nowMs());
}

/** A node need not start on a disk that has failed, nor without its peers. */
function mustStart({ cluster, faults, notes }: Run, node: NodeId): boolean {
  const isHarmed = faults.target
    .records()
    .some((one) => harmsDisk(one) && one.node === node && !('trouble' in one && one.trouble.kind === 'slow'));
  const areAllUp = cluster.nodes.every((one) => cluster.faults.isUp?.(one) !== false);
  return !isHarmed && areAllUp && !notes.watched.hasFaults() && cluster.faults.areAllMembers?.() !== false;
}

async function isReady({ cluster }: Run, node: NodeId): Promise<boolean> {
  try {
    await cluster.callDefinition?.('ready', node);
    return true;
  } catch {
    return false;
  }
}

/** Resolves to false if the node has not come back in time. */
async function untilBack(run: Run, node: NodeId): Promise<boolean> {
  const { cluster, ending } = run;
  const { silentSinceMs, withStatus } = run.notes.restarts;
  const hasExpired = startTimeout(cluster.clock, timeoutMsOf(run));
  while (silentSinceMs.has(node) && mustStart(run, node) && !ending.signal.aborted) {
    const isLast = hasExpired();
    // A replay would lack the request, so a simulation makes it only for the verdict.
    const isBack = isLast
      ? await isReady(run, node)
      : !withStatus.has(node) && (cluster.listens?.(node) ?? (await isReady(run, node)));
    if (isBack) silentSinceMs.delete(node);
    else if (isLast) return false;
    else await cluster.clock.sleep(pollMs);
  }
  return true;
}

/** Records the failure as a crash, and ends the run. */
function failRestart(
  { notes, ending }: Run,
  crash: Pick<Crash, 'node' | 'atMs'>,
  program: ProgramFailure,
  waitedFromMs: number,
): void {
  notes.watched.crashes.push({ ...crash, message: describeFailure(program), program });
  notes.end.violationMs = waitedFromMs;
  ending.end();
}

/** A node has to become ready after a change of its version. The cluster polls it, so this sends nothing. */
async function checkVersionChanges(run: Run): Promise<void> {
  const { cluster, notes, time, ending } = run;
  const latest = new Map(notes.restarts.versionChanges.map((change) => [change.node, change]));
  for (const { node, to, atMs } of latest.values()) {
    const fromMs = time.nowMs();
    const hasExpired = startTimeout(cluster.clock, timeoutMsOf(run));
    const isDue = (): boolean =>
      cluster.faults.versions?.of(node) === to && mustStart(run, node) && !ending.signal.aborted;
    while ((await cluster.faults.versions?.serving(node)) === null && isDue()) {
      if (hasExpired()) {
        const problem = `it never became ready after its ${to === 'new' ? 'upgrade' : 'rollback'}`;
        failRestart(run, { node, atMs }, { problem, output: cluster.outputOf?.(node) ?? { last: [] } }, fromMs);
      } else await cluster.clock.sleep(pollMs);
    }
  }
}

/** Waits for the nodes that have changed their version, and for the silent nodes that have had an uncaught exception. One that does not come back has crashed, which ends the run. */
export async function checkFailedRestarts(run: Run): Promise<void> {
  const { notes, time } = run;
  for (const node of [...notes.restarts.silentSinceMs.keys()]) {
    const exception = notes.exceptions.sinceStart(node);
    const fromMs = time.nowMs();
    if (exception?.isUncaught !== true || (await untilBack(run, node))) continue;
    const output = { last: [], uncaught: describeException(exception) };
    const program = { problem: 'it never became ready after a restart', output };
    failRestart(run, { node, atMs: exception.atMs }, program, fromMs);
  }
  if (notes.restarts.versionChanges.length > 0) await checkVersionChanges(run);
}

/** The nodes that have had a status, but none in the time for recovery since their restart. */
function overdueNodes({ notes: { restarts }, subject, time }: Run): readonly NodeId[] {
  return [...restarts.silentSinceMs]
    .filter(
      ([node, atMs]) => restarts.withStatus.has(node) && time.nowMs() - atMs > timeoutsOf(subject.system).failoverMs,
    )
    .map(([node]) => node);
}

/** Whether another scenario may begin. Without an uncaught exception, the final checks decide about a silent node. */
export async function areNodesBack(run: Run): Promise<boolean> {
  await checkFailedRestarts(run);
  for (const node of overdueNodes(run)) if (!(await untilBack(run, node))) return false;
  await untilNodesAreBack(run.cluster, run.timeouts.failoverMs, run.ending.signal);
  return !run.ending.signal.aborted;
}

/** A clause about such a node, for the reasons of the final checks. Call it before the cluster is removed. */
export function describeSilentNode(run: Run): string | null {
  const node = overdueNodes(run).find((one) => mustStart(run, one));
  if (node === undefined) return null;
  const exception = run.notes.exceptions.sinceStart(node);
  const logged = exception === undefined ? '' : `, after which it logged ${describeException(exception)}`;
  return `${node} has reported no status since its restart${logged}`;
}
