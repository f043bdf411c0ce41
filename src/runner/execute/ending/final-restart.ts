/**
 * Restarts the nodes after the final checks, and reads again. A node that serves from its memory hides wrong files. The
 * crashes and reads are recorded like any others, so a listed plan has them, and shrinking can remove them.
 */

import type { Verdict } from '../../../../checkers/verdict.ts';
import { begin } from '../../../../nemesis/target/records.ts';
import type { NodeId } from '../../../../systems/protocol.ts';
import { untilNodesAreBack } from '../../../cluster/nodes-back.ts';
import { startTimeout } from '../../../cluster/timeouts.ts';
import { finalRestartShape } from '../../../history/nemesis-record.ts';
import type { Generator } from '../../../workloads/generator/generator.ts';
import { eachThread, lift } from '../../../workloads/generator/index.ts';
import { isUndeclared } from '../../../workloads/declared.ts';
import { retryReads } from '../../../workloads/read-retries.ts';
import type { WorkloadOptions } from '../../../workloads/workload.ts';
import { checkFailedRestarts } from '../../check/service/restarts.ts';
import { missingReads } from '../../check/final-reads.ts';
import { checkReplicas, statusAgreement } from '../../check/replication/replicas.ts';
import { restartSteps, wantsFinalRestart, whyNoRestart, type RestartStep } from '../../check/restart-scope.ts';
import { faultRecorder } from '../fault-records.ts';
import type { Run } from '../run.ts';
import { beginFinalPhase, finalRetries, hasFailed, type finalCalls } from './final-phase.ts';
import { untilJudged } from './recovery.ts';

/** Separates the steps, so that their times determine their order in a replay. */
export const stepPauseMs = 1;
/** The pause between two steps of a rolling restart, which is repeated while a replica lags. */
const catchUpMs = 1000;
const alreadyFailed = 'an earlier check did not pass';

interface RestartOptions {
  /** Runs a generator on the clients, to its end. */
  readonly call: (generator: Generator | null) => Promise<void>;
  readonly options: WorkloadOptions;
  /** What the final reads were. */
  readonly finalCalls: () => ReturnType<typeof finalCalls>;
}

/** Resolves to whether it has restarted the nodes. The end of the run then compares the replicas for the second time. */
export async function finalRestart(run: Run, { call, options, ...earlier }: RestartOptions): Promise<boolean> {
  const { notes, ending, faults, plan } = run;
  if (!wantsFinalRestart(run) || ending.signal.aborted) return false;
  const { reads, isRepeatable } = earlier.finalCalls();
  const obstacle =
    whyNoRestart(run) ??
    (reads.length + missingReads(run).reads.length === 0 && !isRepeatable ? withoutReads(run) : null) ??
    (hasFailed(run) || !(await areNodesHealthy(run)) ? alreadyFailed : null);
  notes.end.restart.obstacle = obstacle ?? 'another node had not come back';
  if (obstacle !== null) return false;

  const probe = reads.slice(0, 1);
  for (const step of restartSteps(run))
    await restartAll(run, step, () => call(retryReads(untilJudged(run, options), probe)));
  // The first call of each client may only find that its connection is gone.
  if (run.can.runPrograms) await call(eachThread(lift(probe)));
  const lost = plan.nodes.filter((node) => faults.target.state(node).status === 'lost');
  notes.end.finalPhaseIndex = notes.log.history.length;
  await call(
    isRepeatable
      ? beginFinalPhase(run, { ...options, lost, isAfterRestart: true }, [...notes.watched.keys])
      : lift(reads),
  );
  await call(finalRetries(run, options));
  return true;
}

const withoutReads = ({ notes: { end, log }, subject: { workload } }: Run): string =>
  isUndeclared(workload) && (end.finalPhaseIndex ?? Infinity) < log.history.length
    ? 'no final call of the workload may be repeated; "isFinalRead" allows that'
    : 'the workload has no final reads to repeat';

/** The checks that end every run. */
async function checkNodes(run: Run): Promise<Verdict> {
  await checkFailedRestarts(run, 0, true);
  return checkReplicas(run);
}

/** If those checks fail, the run counts as having ended before them, as its list does. */
async function areNodesHealthy(run: Run): Promise<boolean> {
  const { cluster, time, ending } = run;
  const { end } = run.notes;
  const before = { atMs: cluster.clock.now(), hash: cluster.runsServers === true ? null : cluster.hash() };
  await cluster.clock.sleep(stepPauseMs);
  const comparedAtMs = time.nowMs();
  end.replicas = await checkNodes(run);
  if (end.replicas.valid !== false && !ending.signal.aborted) {
    end.comparedAtMs = comparedAtMs;
    return true;
  }
  time.stop(before.atMs);
  end.hash = before.hash;
  return false;
}

/** Sends the requests of that comparison in a listed run. Its result is known: otherwise no restart would have followed. */
export function replayComparison(run: Run, atMs: number): void {
  if (run.cluster.kind === 'sim') run.cluster.clock.after(atMs, () => void checkNodes(run).catch(run.ending.fail));
}

/** Restarts as many nodes at once as it may, since a peer that stays up could repair the others. */
async function restartAll(run: Run, step: RestartStep, untilServed: () => Promise<void>): Promise<void> {
  const { cluster, faults, timeouts } = run;
  const { signal } = run.ending;
  const restarted = run.notes.end.restart.nodes;
  await untilNodesAreBack(cluster, timeouts.failoverMs, signal);
  for (;;) {
    const left = step.nodes.filter((node) => !restarted.includes(node));
    if (left.length > 0 && restarted.length > 0) await untilCaughtUp(run);
    const nodes = signal.aborted ? [] : faults.target.mayKill(step.isRolling ? left.slice(0, 1) : left);
    if (nodes.length === 0) return;
    await restart(run, step, nodes);
    restarted.push(...nodes);
    await checkFailedRestarts(run);
    await untilNodesAreBack(cluster, timeouts.failoverMs, signal);
    await untilServed();
  }
}

async function untilCaughtUp(run: Run): Promise<void> {
  const { clock } = run.cluster;
  const hasExpired = startTimeout(clock, run.timeouts.failoverMs);
  const agree = statusAgreement(run);
  do await clock.sleep(catchUpMs);
  while (!agree() && !hasExpired() && !run.ending.signal.aborted);
}

async function restart(run: Run, { crash }: RestartStep, nodes: readonly NodeId[]): Promise<void> {
  const { cluster, faults, notes } = run;
  const { kind, ...how } = crash;
  const record = faultRecorder(run);
  const head = { id: notes.newFaultId(), kind, shape: finalRestartShape };
  // A replay would lack the requests of a measurement, so the cluster's events are the evidence.
  const running = new Set(nodes);
  cluster.onEvent((event) => {
    if (event.kind === 'exit') running.delete(event.node);
  });
  await cluster.clock.sleep(stepPauseMs);
  record(`start-${kind}`, { ...head, done: { nodes, ...how } });
  const releases = await Promise.all(nodes.map((node) => begin({ ...crash, node }, faults.target)));
  await cluster.clock.sleep(stepPauseMs);
  await Promise.all(releases.map((release) => release()));
  const evidence =
    running.size === 0
      ? { effect: 'observed', detail: `${nodes.join(', ')} exited` }
      : { effect: 'unknown', detail: `no exit of ${[...running].join(', ')} was seen` };
  record(`stop-${kind}`, { ...head, evidence });
  await cluster.clock.sleep(stepPauseMs);
}
