/**
 * Executes a plan on any cluster: starts the nodes, runs clients and faults, heals everything, removes the cluster, and
 * checks the history. Every run of a test or campaign goes through here. Callers record or display it through hooks.
 */

import { everyRun } from '../../../checkers/every-run.ts';
import { hungCalls, neverReturns } from '../../../checkers/hung-calls.ts';
import { noResponse, serverErrors } from '../../../checkers/server-errors.ts';
import { judge, notChecked, type Checker, type Verdict } from '../../../checkers/verdict.ts';
import { count } from '../../../reports/format/values.ts';
import { isModelFree } from '../../../systems/operations/promises.ts';
import type { NodeId } from '../../../systems/protocol.ts';
import { defaultRecoveryS } from '../../../systems/server.ts';
import type { Definition } from '../../../systems/definition.ts';
import type { Cluster, ClusterKind } from '../../cluster/cluster.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { testsWorkload } from '../../core/tests-workload.ts';
import { healingOf } from '../../history/nemesis-record.ts';
import type { History, Operation } from '../../history/operation.ts';
import { isTimed, type RunPlan } from '../../store/plan.ts';
import { callText } from '../../workloads/service/call-text.ts';
import { parseInvocation } from '../../workloads/service/calls.ts';
import { cameTrue } from '../../workloads/service/statements.ts';
import { ownWorkload } from '../../workloads/service/workload.ts';
import { courseOf, operationRecords } from './course.ts';
import type { Subject } from '../resolve/extensions.ts';
import { failureOf, failuresOf, leadingWith, type RunFailure } from '../check/failures.ts';
import { recordHeldSites } from './held-sites.ts';
import { interpret, type InterpretOptions } from './interpreter.ts';
import { noteUnsupported, withUnsupported } from '../replay/native-programs.ts';
import type { Judged } from '../check/races/judge-run.ts';
import { checkReplicas } from '../check/replication/replicas.ts';
import { prepare, type Run } from './run.ts';
import type { RunHooks } from './run-events.ts';
import { isIdleHold, longestRemovalMs } from './run-faults.ts';
import { clusterOf } from '../resolve/select-cluster.ts';
import { serverInvariants } from '../check/server-invariants.ts';
import { startCluster } from './start-cluster.ts';
import { runTrials } from './trials/run-trials.ts';
import { checkInvariants } from '../check/reexecution.ts';
import { isAmong, type ProgressFailure } from '../check/liveness.ts';
import { healedWithinMs } from './recovery.ts';
import { claimVerdicts } from '../check/replication/verdicts.ts';
import { checksOf } from '../check/run-checks.ts';
import { needsVersion5 } from '../../../nemesis/target/troubles.ts';
import { mayBeUnavailable, stoppedNodes, withLastHarm } from '../check/bad-disk.ts';
import { finalReadsVerdict } from './final-phase.ts';
import { faultsByRole } from '../check/role-faults.ts';

export type Outcome = ReturnType<typeof outcomeOf>;

const tickMs = 100;
/** How often the history is checked during the run. */
const lookMs = 500;
/** Failure kinds that are based on unsuccessful operations, not on a wrong result. */
export const isStall = (kind: string): boolean =>
  ['no-progress', 'stuck'].includes(kind) || kind.startsWith(noResponse) || kind.startsWith(neverReturns);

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
  try {
    await cluster.drive(() => runPhases(run));
  } finally {
    // Events from the nodes' shutdown belong to the run.
    await cluster.stop();
    run.notes.finish();
  }
  const broke = cluster.lost?.() ?? run.ending.broke();
  if (broke !== null) throw broke;
  const ranMs = Math.round(performance.now() - began);
  const modelFree = await withoutModel(run);
  run.emit({
    kind: 'phase',
    phase: 'check',
    detail: count(run.notes.log.history.filter(isInvocation).length, 'operation'),
  });
  const outcome = outcomeOf(run, ranMs, modelFree, await reexecuted(run));
  // A client that only throws makes no progress, however well the system works.
  const isStalled = outcome.failures.length > 0 && outcome.failures.every(({ kind }) => isStall(kind));
  const mistake = isStalled ? (cluster.clients?.mistakes?.stalling() ?? null) : null;
  if (mistake !== null) throw mistake;
  return outcome;
}

interface TimedVerdicts {
  readonly verdicts: Readonly<Record<string, Verdict>>;
  readonly tookMs: Readonly<Record<string, number>>;
}

/** The verdict on the invariants of a protocol on a real cluster; empty for other runs. */
async function reexecuted({ subject: { system }, cluster, time }: Run): Promise<TimedVerdicts> {
  const began = performance.now();
  const invariants = await checkInvariants({ system, cluster, startMs: time.startMs() });
  if (invariants === null) return { verdicts: {}, tookMs: {} };
  return { verdicts: { invariants }, tookMs: { invariants: Math.round(performance.now() - began) } };
}

/** What shrinking needs of a run that has confirmed a failure. */
export interface Confirmation {
  readonly failures: readonly RunFailure[];
  readonly verdicts: Readonly<Record<string, Verdict>>;
  readonly history: History;
  readonly listed: () => RunPlan;
  readonly trialStartsMs: number[];
}

/** Null unless the service is its own specification. */
async function withoutModel(run: Run): Promise<Judged<Confirmation> | null> {
  const { subject, hooks } = run;
  const { system, workload } = subject;
  const isOwn = isModelFree(system.promises) && ownWorkload(system) === workload;
  if (!isOwn || hooks.races === 'skip') return null;
  const { judgeWithoutModel } = await import('../check/races/judge-run.ts');
  return judgeWithoutModel(
    run,
    () => listedPlan(run),
    async (plan): Promise<Confirmation> =>
      executePlan(plan, subject, await clusterOf(plan, subject, { runId: 'confirm', directory: null })),
  );
}

/** From the start of the nodes to the last operation. */
async function runPhases(run: Run): Promise<void> {
  const { plan, cluster, hooks, time, emit, ending, notes } = run;
  await startCluster(run);
  emit({ kind: 'phase', phase: 'run' });
  time.start();
  notes.start();
  recordHeldSites(run);
  // Slightly later, so that operations at exactly that time are still invoked.
  const { lastCallMs } = plan.course.kind === 'drawn' ? plan.course : {};
  if (lastCallMs !== undefined) cluster.clock.after(lastCallMs + 0.001, ending.end);
  hooks.onStart?.();
  const looks = monitor(run);
  try {
    await operate(run);
  } finally {
    looks.stop();
  }
  time.stop();
  notes.replication.stop();
  // Schedules of protocols that were stored without this check keep their hashes.
  if (cluster.runsServers !== true) notes.end.hash = cluster.hash();
  if (hooks.replicas !== 'skip') notes.end.replicas = await checkReplicas(run);
  if (run.demands.isLess) notes.end.stopped = await stoppedNodes(run);
  notes.lastLines.end(Math.min(cluster.clock.now() - time.startMs(), notes.progress?.unservedAtMs() ?? Infinity));
  if (cluster.checkRestarts !== undefined && !notes.watched.hasFaults()) await cluster.checkRestarts(ending.signal);
  await cluster.settle?.();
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
      const own = { ...cluster, connect: (to: NodeId) => cluster.connect(to, `process ${process}`) };
      return { node, client: subject.workload.open(own, node, process) };
    },
    nemesis: {
      invoke(operation) {
        if (operation.f === 'heal') emit({ kind: 'phase', phase: 'heal' });
        return faults.nemesis.invoke(operation);
      },
    },
    mortals: faults.mortals,
    seed,
    record: notes.log,
    log: run.say,
    signal: ending.signal,
  };
  const { course } = plan;
  if (course.kind === 'drawn' && course.trials !== undefined) return runTrials(run, course.trials, course.mix, options);
  return interpret({ ...options, startMs: run.time.startMs(), generator: courseOf(run) });
}

/** Reports progress, and checks the history as it grows. */
function monitor({ plan, cluster, hooks, notes, time, ending, failsFast }: Run): { readonly stop: () => void } {
  const { watched, live } = notes;
  const { after, aside = after } = cluster.clock;
  let isOver = false;
  const every = (ms: number, look: () => void): void => {
    if (isOver) return;
    look();
    aside(ms, () => every(ms, look));
  };
  if (hooks.observer !== undefined) every(tickMs, () => watched.tick(time.nowMs() / 1000));
  if (live !== null) {
    every(lookMs, () => {
      if (live.look(time.nowMs() / 1000) && failsFast) ending.end();
    });
  }
  if (cluster.lost !== undefined) {
    every(lookMs, () => {
      const lost = cluster.lost?.() ?? null;
      if (lost !== null) ending.fail(lost);
    });
  }
  const mistakes = cluster.clients?.mistakes;
  if (mistakes !== undefined && isTimed(plan.course)) {
    every(lookMs, () => {
      // During a fault a method may throw at error responses, and work afterwards.
      const mistake = watched.hasFaults() ? null : mistakes.early();
      if (mistake !== null) ending.fail(mistake);
    });
  }
  return { stop: () => (isOver = true) };
}

/** A client invocation, which the terminal and the report count as one operation. */
const isInvocation = ({ type, process }: Operation): boolean => type === 'invoke' && process !== 'nemesis';

/** The plan with every operation and fault listed as it happened. */
function listedPlan({ plan, faults, notes, time }: Run): RunPlan {
  if (plan.course.kind !== 'drawn') return plan;
  const operations = operationRecords(notes.log.history, plan);
  const { faults: all, healMs: healed } = faults.listed();
  const progress = notes.progress?.phase() ?? null;
  // A list ends with its last operation or healing. That may be before the crash that stopped a test, or the end of an outage.
  const endsEarly =
    healed.length === 0 && progress === null && (isTimed(plan.course) || notes.replication.hasMajorityStalled());
  const healMs = endsEarly ? [Math.floor(time.nowMs()) + 1] : healed;
  const course = { kind: 'listed', operations, faults: all.filter((one) => !isIdleHold(one)), healMs } as const;
  const isVersion5 = (plan.startFault ?? plan.badDisk) !== undefined || all.some(needsVersion5);
  const version = isVersion5 ? 5 : plan.version >= 5 ? 4 : plan.version;
  // Otherwise the list would end at the first violation, and the run did not.
  const goesOn = isTimed(plan.course) && plan.failFast === undefined && { failFast: false };
  return { ...plan, ...goesOn, version, progress, course };
}

function outcomeOf(run: Run, ranMs: number, modelFree: Judged<Confirmation> | null, invariants: TimedVerdicts) {
  const { cluster, time, faults, notes } = run;
  const { history } = notes.log;
  const { tookMs, ...judged } = judgeRun(run, { ...invariants.verdicts, ...modelFree?.verdicts });
  return {
    ...judged,
    /** Wall-clock times: `run` covers everything before the checkers. */
    tookMs: { run: ranMs, ...invariants.tookMs, ...tookMs },
    /** The start of the test, on the cluster's clock. */
    startMs: time.startMs(),
    history,
    listed: () => listedPlan(run),
    ...omitUndefined({ compared: modelFree?.compared, confirmed: modelFree?.confirmed }),
    /** The faults as they were injected. */
    injected: () => faults.listed().faults,
    /** The longest time for which a fault took a node out. Null where a status shows the failovers. */
    longestOutageMs: run.can.outlastTimeouts ? longestRemovalMs(faults.listed().faults) : null,
    /** When each trial began, in ms; empty unless the run consists of trials. */
    trialStartsMs: notes.trials.startsMs,
    /** The scenarios and extra steps that the run has begun. */
    played: notes.played,
    elections: notes.replication.elections,
    /** What the nodes printed before the end of the final checks, or of a liveness phase without progress. */
    lastLines: notes.lastLines.lines,
    /** Null unless those were trials at sites. */
    sites: notes.trials.sites,
    /** The hash of all events of a deterministic run; null otherwise. */
    hash: notes.end.hash ?? cluster.hash(),
    /** Null unless native Linux programs were simulated. */
    native: cluster.native?.() ?? null,
    /** From the test's start to its end, on the cluster's clock. */
    lastedMs: time.nowMs(),
    /** How often each probe was reached. */
    coverage: Object.fromEntries([...notes.coverage, ...satisfiedSometimes(run)].sort(([a], [b]) => (a < b ? -1 : 1))),
    /** The situations that the cluster has been in; null if they were not counted. */
    situations: notes.replication.coverage(),
    roles: faultsByRole(run),
    /** The numeric probe values, for the system's figures. */
    figures: notes.figures,
  };
}

/** The `sometimes` statements of a service that came true in this run. */
function satisfiedSometimes({ subject: { system }, notes }: Run): readonly (readonly [string, number])[] {
  const promises = system.promises;
  return promises === undefined ? [] : cameTrue(promises, notes.log.history).map((sentence) => [sentence, 1]);
}

/** Runs all checkers on a finished run. */
function judgeRun(run: Run, earlier: Readonly<Record<string, Verdict>> = {}) {
  const { plan, subject, cluster, hooks, demands, time, ending, notes } = run;
  const { system } = subject;
  const { watched, progress, log } = notes;
  const { history } = log;
  /** Such a crash explains a stall, which is then no failure of its own. */
  const hasCrashedLate = watched.crashes.some(({ atMs }) => atMs >= (progress?.phase()?.fromMs ?? Infinity));
  /** The liveness failure, if the plan checks liveness. Null if there was progress, or too little evidence. */
  const stuck =
    ending.signal.aborted || hasCrashedLate || mayBeUnavailable(run) ? null : (progress?.failure(time.nowMs()) ?? null);
  const isServer = run.can.runPrograms;
  const { isPlaced, atLeast, budgetMs, settling } = demands;
  const messages = cluster.messages?.();
  const invariants = serverInvariants(run);
  const hasAssertions = isServer && watched.broken.length + invariants.assertions.length > 0;
  const checkers = everyRun(demands.checkers, {
    crashes: watched.crashes,
    broken: hasInvariants(system, cluster.kind) || hasAssertions ? watched.broken : null,
    servers: isServer
      ? {
          invariants,
          runsTests: subject.workload.name === testsWorkload,
          restarts: watched.restarts,
          ...omitUndefined({ availability: system.availability?.(plan.settings) }),
        }
      : null,
    measured: isTimed(plan.course)
      ? {
          faults: plan.course.asked ?? [],
          updates: { limitMs: healedWithinMs(system), isUpdate: (one) => isAmong(subject.workload.updates ?? [], one) },
          background: subject.workload.background,
          endsEarly: healingOf(history) === undefined,
          ...(messages === undefined ? {} : { traffic: { messages, timeLimitS: plan.course.timeLimitS } }),
        }
      : null,
    consistency: isPlaced ? { atLeast, timeBudgetMs: budgetMs, stoppedNodes: notes.end.stopped, ...settling } : null,
  });
  const verdicts: Record<string, Verdict> = { ...earlier };
  const tookMs: Record<string, number> = {};
  const check = (checker: Checker): void => {
    const began = performance.now();
    verdicts[checker.name] = judge(checker, history);
    tookMs[checker.name] = Math.round(performance.now() - began);
  };
  checkers.forEach(check);
  if (plan.progress !== null) verdicts['progress'] = progressVerdict(run, stuck, hasCrashedLate);
  errorCheckers(run).forEach(check);
  Object.assign(verdicts, claimVerdicts(run, verdicts['progress']));
  // These say whether the checkers had enough to judge. If so, they are only listed among the checks.
  const coverage = omitUndefined({
    'final-reads': finalReadsVerdict(run) ?? undefined,
    'operations-served': notes.end.operations ?? undefined,
  });
  for (const [name, verdict] of Object.entries(coverage)) if (verdict.valid !== true) verdicts[name] = verdict;
  if (hooks.signal?.aborted === true) verdicts['interrupted'] = interrupted;
  noteUnsupported(verdicts, cluster.native?.());
  const checked = Object.fromEntries(Object.entries(verdicts).filter(([, { isChecked }]) => isChecked !== false));
  const ordered = plan.found === undefined ? checked : leadingWith(plan.found.failure, checked);
  const failures = Object.entries(ordered).flatMap(([name, verdict]) => {
    if (verdict.valid !== false) return [];
    if (name === 'progress' && stuck !== null) return [{ ...failureOf(name, verdict), kind: stuck.kind }];
    // If the run of a protocol ends at its first violation, the others of the same checker have the same cause.
    return isServer || !run.failsFast ? failuresOf(name, verdict) : [failureOf(name, verdict)];
  });
  const undecided = Object.values(checked).find(({ valid }) => valid === 'unknown');
  return {
    /** Of the checkers that had something to judge. */
    verdicts: ordered,
    checks: checksOf(run, { ...verdicts, ...coverage }),
    /** One for each class, the most informative first; empty if all checks passed. */
    failures: failures.map((one) => ({
      ...one,
      reason: withUnsupported(withLastHarm(run, one.reason), cluster.native?.()),
    })),
    /** Why the verdict is unknown; null if it is known. */
    unknown: failures.length > 0 || undecided === undefined ? null : (undecided.reason ?? 'a checker could not decide'),
    /** By checker, ms of real time. */
    tookMs,
  };
}

function progressVerdict(run: Run, stuck: ProgressFailure | null, hasCrashedLate: boolean): Verdict {
  const { ending } = run;
  const { progress } = run.notes;
  if (stuck === null) {
    if (hasCrashedLate) return notChecked('a node crashed after healing');
    if (ending.signal.aborted || progress?.phase() === null) return notChecked('the run ended early');
    if (progress?.hasServed() === true) return { valid: true };
    return notChecked(
      mayBeUnavailable(run) ? 'a node with a bad disk has stopped' : 'clients made too few calls after healing',
    );
  }
  const { kind, reason, operation, subclass } = stuck;
  const { steps, others, stuckNodes } = stuck.kind === 'no-progress' ? stuck : { steps: [], others: [] };
  // The evidence for a stall is the last operation that got no result.
  const findings = operation === undefined ? {} : { findings: [{ kind, reason, operation, others, steps }] };
  return { valid: false, reason, ...omitUndefined({ subclass, stuckNodes }), ...findings };
}

/** Checks the errors and timeouts of servers. Schedules before version 3 keep the verdicts that they were stored with. */
function errorCheckers({ plan, subject: { system }, can, cluster, notes }: Run): readonly Checker[] {
  if (!can.runPrograms || plan.version < 3) return [];
  const operations = system.promises?.operations;
  const mayFail = Object.keys(operations ?? {}).filter((name) => operations?.[name]?.mayFail === true);
  // The history does not record the lasting faults of the liveness phase.
  const lasts = plan.course.kind === 'drawn' && plan.course.lasting.length > 0;
  const untilMs = lasts ? (plan.progress?.fromMs ?? 0) : Infinity;
  const describe = ({ f, value }: Operation): string =>
    operations === undefined ? f : callText(f, parseInvocation(value).args);
  const errors = serverErrors({
    mayFail,
    disturbedAtMs: Math.min(notes.watched.crashes[0]?.atMs ?? Infinity, untilMs),
    onlyTimeouts: isModelFree(system.promises),
    isSingleNode: plan.nodes.length === 1,
    isTimeVirtual: cluster.kind === 'sim',
    describe,
  });
  const withinMs = 2000 * (system.recoversWithinS ?? defaultRecoveryS);
  return [
    ...(operations === undefined ? [] : [errors]),
    ...(system.everyCallReturns === true ? [hungCalls({ withinMs, mayFail, untilMs, describe })] : []),
  ];
}

/** Whether invariants were checked during the run. Those of a protocol on a real cluster are checked after it. */
const hasInvariants = (system: Definition, cluster: ClusterKind): boolean =>
  system.invariant !== undefined || (cluster === 'sim' && system.invariants.length > 0);

/** The verdict for the part of an interrupted run that did not happen. */
const interrupted: Verdict = { valid: 'unknown', reason: 'the run was interrupted before its end' };
