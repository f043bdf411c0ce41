/**
 * Executes a plan on any cluster: starts the nodes, runs clients and faults, heals everything, removes the cluster, and
 * checks the history. Every run of a test or campaign goes through here. Callers record or display it through hooks.
 */

import { takesCompact } from '../../../checkers/verdict.ts';
import type { NodeId } from '../../../systems/protocol.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { loadOptionsOf, type RunPlan } from '../../store/plan.ts';
import { cameTrue } from '../../workloads/service/statements.ts';
import { courseOf } from './course.ts';
import { describeCutoff } from '../check/cutoff.ts';
import { mayBeCutOff } from './cutoff.ts';
import type { Subject } from '../resolve/extensions.ts';
import { recordHeldSites } from './held-sites.ts';
import { beginHighRate } from './high-rate.ts';
import { interpret, type InterpretOptions } from './interpreter.ts';
import { checkReplicas } from '../check/replication/replicas.ts';
import { prepare, type Run } from './run.ts';
import type { RunHooks } from './run-events.ts';
import { longestRemovalMs } from './run-faults.ts';
import { clusterOf } from '../build/create-cluster.ts';
import { startCluster } from './start-cluster.ts';
import { pendingWork, withTicks } from './ticks.ts';
import { runTrials } from './trials/run-trials.ts';
import { stoppedNodes } from '../check/bad-disk.ts';
import { faultsByRole } from '../check/role-faults.ts';
import { checkRun, type CheckedRun, type Confirmation } from '../check/check-run.ts';
import { checkFailedRestarts } from '../check/service/restarts.ts';
import { hasFatalHistory, isFatalCheck } from '../check/early-end.ts';
import { observedViolations } from '../check/observed.ts';
import { listedPlan } from './listed-plan.ts';

export type Outcome = ReturnType<typeof outcomeOf>;

/** How often the history is checked during the run. */
const checkEveryMs = 500;
/** A campaign's run goes on for this long, so that it has the stack trace or the crash that follows a violation. */
const afterViolationMs = 1000;

/**
 * `cluster` must be the plan's, and not yet started; it is always removed. Rejects if the run itself breaks, and with a
 * UsageError if the plan names an unknown consistency model.
 */
export async function executePlan(
  plan: RunPlan,
  subject: Subject,
  cluster: Cluster,
  hooks: RunHooks = {},
): Promise<Outcome> {
  const began = performance.now();
  const run = prepare(plan, subject, cluster, hooks);
  const start = { isDone: false };
  try {
    await cluster.drive(async () => {
      await startCluster(run);
      start.isDone = true;
      await runPhases(run);
    });
  } finally {
    // Events from the nodes' shutdown belong to the run.
    await cluster.stop();
    run.notes.finish();
    // A node that can't start at all shows a mistake in the set-up, and no violation.
    if (start.isDone) recordViolations(run);
  }
  const error = cluster.lost?.() ?? run.ending.broke();
  if (error !== null) throw error;
  const ranMs = Math.round(performance.now() - began);
  const confirm = async (other: RunPlan): Promise<Confirmation> =>
    executePlan(other, subject, await clusterOf(other, subject, { runId: 'confirm', directory: null }));
  return outcomeOf(run, ranMs, await checkRun(run, { listed: () => listedPlan(run), confirm }));
}

/** From the first operation to the last, on a cluster that has started. */
async function runPhases(run: Run): Promise<void> {
  const { plan, cluster, hooks, time, emit, ending, notes } = run;
  emit({ kind: 'phase', phase: 'run' });
  time.start();
  notes.start();
  notes.pairs?.start();
  recordHeldSites(run);
  // Slightly later, so that operations at exactly that time are still invoked.
  const { lastCallMs } = plan.course.kind === 'drawn' ? plan.course : {};
  if (lastCallMs !== undefined) cluster.clock.after(lastCallMs + 0.001, ending.end);
  const endHighRate = beginHighRate(run);
  hooks.onStart?.();
  const monitoring = monitor(run);
  try {
    await withTicks(
      run,
      () => pendingWork(run),
      () => operate(run),
    );
  } finally {
    monitoring.stop();
  }
  time.stop();
  notes.end.isComplete = !ending.signal.aborted;
  notes.replication.stop();
  notes.pairs?.finish();
  notes.service.operations.judge();
  recordViolations(run);
  if (endHighRate !== null) await endHighRate();
  // Schedules of protocols that were stored without this check keep their hashes.
  if (cluster.runsServers !== true) notes.end.hash ??= cluster.hash();
  await withTicks(
    run,
    () => 'all nodes to restart',
    () => checkFailedRestarts(run),
  );
  if (hooks.replicas !== 'skip' && notes.end.replicas.valid !== false) {
    const verdict = await withTicks(
      run,
      () => 'the replicas to agree',
      () => checkReplicas(run),
    );
    // The final restart may have repaired what the comparison before it has warned of.
    if (verdict.valid === false || notes.end.replicas.warning === undefined) notes.end.replicas = verdict;
  }
  recordViolations(run);
  if (run.demands.isLess) notes.end.stopped = await stoppedNodes(run);
  notes.lastLines.end(
    Math.min(cluster.clock.now() - time.startMs(), notes.service.progress?.unservedAtMs() ?? Infinity),
  );
  if (cluster.checkRestarts !== undefined && !notes.watched.hasFaults()) await cluster.checkRestarts(ending.signal);
  await cluster.settle?.();
  notes.exceptions.stop();
  run.faults.commands.stop();
}

/** Runs the plan's clients and nemesis. */
function operate(run: Run): Promise<void> {
  const { plan, subject, cluster, emit, ending, faults, notes } = run;
  const { nodes, concurrency, seed } = plan;
  const options: Omit<InterpretOptions, 'generator'> = {
    clock: cluster.clock,
    concurrency,
    open(thread, process) {
      const node = nodes[thread % nodes.length] ?? '';
      const clientView = { ...cluster, connect: (to: NodeId) => cluster.connect(to, `process ${process}`) };
      return { node, client: subject.workload.open(clientView, node, process) };
    },
    nemesis: {
      invoke(operation) {
        if (operation.f === 'heal') emit({ kind: 'phase', phase: 'heal' });
        return faults.nemesis.invoke(operation);
      },
    },
    clientFaults: faults.clientFaults,
    seed,
    record: notes.log,
    log: run.say,
    signal: ending.signal,
  };
  const { course } = plan;
  if (course.kind === 'drawn' && course.trials !== undefined) return runTrials(run, course.trials, course.mix, options);
  return interpret({ ...options, startMs: run.time.startMs(), ...courseOf(run) });
}

/** Has the new violations of a test stored. Returns the checks that have failed so far, apart from the checkers of its history. */
function recordViolations(run: Run): readonly string[] {
  const { rules, notes, time } = run;
  if (notes.live === null || !rules.checksIncrementally) return [];
  const violations = observedViolations(run);
  notes.live.observe(violations, time.nowMs() / 1000);
  return Object.keys(violations);
}

/** Checks the history as it grows. */
function monitor(run: Run): { readonly stop: () => void } {
  const { rules, cluster, notes, time, ending } = run;
  const { watched, live } = notes;
  const { after, aside = after } = cluster.clock;
  let isOver = false;
  const every = (ms: number, action: () => void): void => {
    if (isOver) return;
    action();
    aside(ms, () => every(ms, action));
  };
  /** Ends the run soon after `isSuspect` first holds, unless the clients have finished by then. */
  const endAfter = (isSuspect: () => boolean, isConfirmed = () => true): void => {
    if (isOver) return;
    if (!isSuspect()) aside(checkEveryMs, () => endAfter(isSuspect, isConfirmed));
    else
      aside(afterViolationMs, () => {
        if (!isOver && isConfirmed()) ending.end();
      });
  };
  if (isFatalCheck(run, 'invariants')) endAfter(() => watched.broken.length > 0);
  if (live !== null && !rules.checksIncrementally) {
    // The full checkers give the verdict. If they disagreed, a run that was cut short would pass.
    endAfter(
      () => live.look(time.nowMs() / 1000),
      () => hasFatalHistory(run, notes.log.history),
    );
  } else if (live !== null) {
    every(checkEveryMs, () => {
      // Crashes and invariants have rules of their own, which apply at their events.
      const isViolated = recordViolations(run).some((check) => !['crashes', 'invariants'].includes(check));
      if ((live.look(time.nowMs() / 1000) || isViolated) && rules.onViolation === 'stop') ending.end();
    });
  }
  const lookAtLimits = cutoffWatch(run);
  if (lookAtLimits !== null) every(checkEveryMs, lookAtLimits);
  if (cluster.lost !== undefined) {
    every(checkEveryMs, () => {
      const lost = cluster.lost?.() ?? null;
      if (lost !== null) ending.fail(lost);
    });
  }
  const mistakes = cluster.clients?.mistakes;
  if (mistakes !== undefined && rules.checksIncrementally) {
    every(checkEveryMs, () => {
      // During a fault a method may throw at error responses, and work afterwards.
      const mistake = watched.hasFaults() ? null : mistakes.early();
      if (mistake !== null) ending.fail(mistake);
    });
  }
  return { stop: () => (isOver = true) };
}

/** Returns a function that cuts the run short when that is due; null if it never is. */
function cutoffWatch(run: Run): (() => void) | null {
  const { plan, subject, cluster, hooks, cutoff, faults, notes, time, emit } = run;
  const recorded = plan.course.kind === 'drawn' ? plan.course.cutoff : undefined;
  // The replay of a simulated run comes as close to the limit as the run did, and must not end a moment sooner.
  const shortage = recorded !== undefined && cluster.kind === 'sim' ? undefined : hooks.shortage;
  if (!mayBeCutOff(plan) || (recorded ?? shortage) === undefined) return null;
  const needsObjects = subject.workload.picture !== undefined || !run.demands.checkers.every(takesCompact);
  return () => {
    if (cutoff.record !== null || faults.healMs.length > 0) return;
    const nowMs = time.nowMs();
    const calls = notes.log.history.callCount;
    const isDue = recorded !== undefined && nowMs >= recorded.atMs;
    const resource = isDue ? recorded.resource : (shortage?.({ nowMs, calls, needsObjects }) ?? null);
    if (resource === null) return;
    const record = { atMs: nowMs, resource };
    cutoff.begin(record, calls);
    emit({ kind: 'message', level: 'warning', text: describeCutoff(record) });
  };
}

function outcomeOf(run: Run, ranMs: number, checked: CheckedRun) {
  const { cluster, time, faults, notes } = run;
  const { history } = notes.log;
  return {
    ...checked,
    /** Wall-clock times: `run` covers everything before the checkers. */
    tookMs: { run: ranMs, ...checked.tookMs },
    /** The start of the test, on the cluster's clock. */
    startMs: time.startMs(),
    compactHistory: history,
    /** Made on demand. Code that long runs reach reads `compactHistory`, and does not spread the outcome. */
    get history() {
      return history.toArray();
    },
    listed: () => listedPlan(run),
    /** The options of the workload's generator, and when its calls gave way to the final phase. */
    load: { options: loadOptionsOf(run.plan), endMs: notes.end.finalPhaseMs ?? Infinity },
    /** Null unless the run was cut short at a limit of memory or disk. */
    cutoff: run.cutoff.record,
    end: { historyLength: history.length, isComplete: notes.end.isComplete, stoppedNodes: notes.end.stopped },
    /** The faults as they were injected. */
    injected: () => faults.listed().faults,
    /** The longest time for which a fault took a node out. Null where a status shows the failovers. */
    longestOutageMs: run.can.outlastTimeouts ? longestRemovalMs(faults.listed().faults) : null,
    /** When each trial began, in ms; empty unless the run consists of trials. */
    trialStartsMs: notes.trials.startsMs,
    /** The scenarios and extra steps that the run has begun. */
    played: notes.played,
    scenarios: notes.scenarios,
    polledRoles: cluster
      .polledRoles?.()
      .map((one) => ({ ...one, fromMs: one.fromMs - time.startMs(), toMs: one.toMs - time.startMs() })),
    playable: notes.playable,
    elections: notes.replication.elections,
    /** What the nodes printed before the end of the final checks, or of a liveness phase without progress. */
    lastLines: notes.lastLines.lines,
    /** Null unless those were trials at sites. */
    sites: notes.trials.sites,
    /** The hash of all events of a deterministic run; null otherwise. */
    hash: notes.end.hash ?? cluster.hash(),
    /** Null unless native Linux programs were simulated. */
    native: cluster.native?.() ?? null,
    /** See `Cluster.nameRestoredMs`; since the test's start. */
    nameRestoredMs: (cluster.nameRestoredMs?.() ?? Infinity) - time.startMs(),
    /** From the test's start to its end, on the cluster's clock. */
    lastedMs: time.nowMs(),
    /** How often each probe was reached. */
    coverage: Object.fromEntries([...notes.coverage, ...satisfiedSometimes(run)].sort(([a], [b]) => (a < b ? -1 : 1))),
    /** The situations that the cluster has been in; null if they were not counted. */
    situations: notes.replication.coverage(),
    /** Null unless `countsPairs` was set, and the system is a cluster. */
    pairs: notes.pairs?.finish() ?? null,
    roles: faultsByRole(run),
    /** The numeric probe values, for the system's figures. */
    figures: notes.figures,
  };
}

/** The `sometimes` statements of a service that came true in this run. */
function satisfiedSometimes({ subject: { system }, notes }: Run): readonly (readonly [string, number])[] {
  const promises = system.promises;
  return promises === undefined ? [] : cameTrue(promises, notes.log.history.toArray()).map((sentence) => [sentence, 1]);
}
