/** Executes a plan on any cluster. Every run of a test or campaign goes through here. Callers record or display it through hooks. */

import { count } from '../../../reports/format/values.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { messageOf } from '../../core/errors.ts';
import type { RunPlan } from '../../store/plan.ts';
import { clusterOf } from '../build/create-cluster.ts';
import { checkRun, type CheckedRun } from '../check/check-run.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';
import { createRun } from './create-run.ts';
import { stoppedNodes, checkReplicas } from './ending/compare-replicas.ts';
import { makeFinalReads } from './ending/final-phase.ts';
import { finalRestart } from './ending/final-restart.ts';
import { updateAfterRestart, updateFailedKeys } from './ending/final-updates.ts';
import { heal } from './ending/heal.ts';
import { checkFailedRestarts } from './ending/restarted-nodes.ts';
import { listedPlan } from './listed-plan.ts';
import type { RunHooks } from './run-events.ts';
import type { Run } from './run.ts';
import { listedSchedule } from './schedules/listed.ts';
import type { Schedule } from './schedules/schedule.ts';
import { steadySchedule } from './schedules/steady.ts';
import { trialsSchedule } from './schedules/trials.ts';
import { reportFailedStart, startCluster } from './start-cluster.ts';
import { outcomeOf, type Outcome } from './outcome.ts';
import { pendingWork, withTicks } from './ticks.ts';
import { recordViolations } from './watchers/violations.ts';

/**
 * `cluster` must be the plan's, and not yet started; it is always removed. Rejects if the run itself breaks, and with a
 * UsageError if the plan names an unknown consistency model.
 */
export async function executePlan(
  plan: RunPlan,
  underTest: SystemUnderTest,
  cluster: Cluster,
  hooks: RunHooks = {},
): Promise<Outcome> {
  const began = performance.now();
  const run = createRun(plan, underTest, cluster, hooks);
  try {
    await cluster.drive(async () => {
      // 1. Start the nodes.
      await startCluster(run);
      await withClients(run, async () => {
        const schedule = scheduleOf(run);
        const { load, lasting } = schedule;
        // 2. Inject the faults under the load, heal them, let the system recover, and make the final reads.
        if ((await load.during(() => schedule.injectFaults())) !== true) return;
        if (lasting !== null) await load.during(() => heal(run, lasting));
        if (!(await schedule.recover())) return;
        const reads = await makeFinalReads(run, schedule.finalPhase());
        // 3. Look for damage that the final reads can't show.
        await updateFailedKeys(run, load, reads);
        if (await finalRestart(run, reads)) await updateAfterRestart(run, load, reads);
      });
      await withTicks(run, 'all nodes to restart', () => checkFailedRestarts(run));
      await compareReplicas(run);
      await collectEvidence(run);
      await tearDownWorkload(run);
    });
  } finally {
    // 4. Remove the cluster, whatever has happened.
    await removeCluster(run);
  }
  const error = cluster.lost?.() ?? run.abort.error();
  if (error !== null) throw error;
  // 5. Judge the history, and what the watchers have seen.
  const ranMs = Math.round(performance.now() - began);
  return outcomeOf(run, ranMs, await check(run));
}

function scheduleOf(run: Run): Schedule {
  const { course } = run.plan;
  if (course.kind !== 'drawn') return listedSchedule(run, course);
  return course.nemesis === 'trials' ? trialsSchedule(run, course.trials, course.mix) : steadySchedule(run, course);
}

/** Starts the clock and the watchers, and opens the clients. When `work` has ended, no more operations are recorded. */
async function withClients(run: Run, work: () => Promise<void>): Promise<void> {
  const { cluster, clients, time, feed, end, abort } = run;
  run.emit({ kind: 'phase', phase: 'run' });
  time.start();
  feed.start();
  const stopPolling = feed.startPolling();
  try {
    await withTicks(run, pendingWork, () => clients.use(() => work().catch(abort.fail)));
  } finally {
    stopPolling();
  }
  time.stop();
  end.isComplete = !abort.signal.aborted;
  await feed.stop('last-operation');
  // The hash of a protocol's run ends with its history, so a run that skips the later checks has the same.
  if (cluster.runsServers !== true) end.hash ??= cluster.hash();
}

/** Waits until the replicas have the same data, unless they have differed before the final restart. */
async function compareReplicas(run: Run): Promise<void> {
  const { hooks, end } = run;
  if (hooks.replicas !== 'skip' && end.replicas.valid !== false) {
    const verdict = await withTicks(run, 'the replicas to agree', () => checkReplicas(run));
    // The final restart may have repaired what the comparison before it has warned of.
    if (verdict.valid === false || end.replicas.warning === undefined) end.replicas = verdict;
  }
  recordViolations(run);
  if (run.requirements.isWeakerModel) end.stopped = await stoppedNodes(run);
  await run.feed.stop('comparison');
}

/** Waits for the late crashes, log lines and assertions of the nodes. */
async function collectEvidence({ cluster, watchers, abort, feed }: Run): Promise<void> {
  if (!watchers.activeFaults.any()) await cluster.checkRestarts?.(abort.signal);
  await cluster.settle?.();
  await feed.stop('removal');
}

/** The verdict does not depend on it, so its error is only a warning. */
async function tearDownWorkload({ cluster, hooks, watchers, emit }: Run): Promise<void> {
  // Under a fault it might hang, and after Ctrl-C the user is waiting.
  if (watchers.activeFaults.any() || hooks.signal?.aborted === true) return;
  await cluster.tearDown?.().catch((thrown: unknown) => {
    emit({ kind: 'message', level: 'warning', text: `the teardown of the workload failed: ${messageOf(thrown)}` });
  });
}

async function removeCluster(run: Run): Promise<void> {
  // Events from the nodes' shutdown belong to the run.
  await run.cluster.stop();
  // A node that can't start at all shows a mistake in the set-up, and no violation.
  if (run.feed.hasStarted) recordViolations(run);
  else reportFailedStart(run);
}

function check(run: Run): Promise<CheckedRun> {
  const { underTest, history } = run;
  return checkRun(run, {
    listed: () => listedPlan(run),
    confirm: async (plan) =>
      executePlan(plan, underTest, await clusterOf(plan, underTest, { runId: 'confirm', directory: null })),
    onChecking: () => run.emit({ kind: 'phase', phase: 'check', detail: count(history.callCount, 'operation') }),
  });
}
