/**
 * The state of a run in progress: the components assembled before it starts, and the records that grow while it runs.
 */

import { isPolled, type BrokenInvariant, type Crash } from '../../../checkers/crashes.ts';
import { notChecked, type Verdict } from '../../../checkers/verdict.ts';
import type { Cluster, NodeEvent } from '../../cluster/cluster.ts';
import type { Clock } from '../../cluster/clock.ts';
import { sometimesPrefix } from '../../cluster/servers/assertions.ts';
import { RunError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { fieldsOf, type Fields } from '../../core/json.ts';
import { groupRestartProbe, isLeading, restartProbe } from '../../core/roles.ts';
import { beginsHealing, faultStep } from '../../history/nemesis-record.ts';
import type { Operation } from '../../history/operation.ts';
import type { RunPlan } from '../../store/plan.ts';
import { outOfMemory } from '../../core/printed.ts';
import { crashHandler } from './after-crash.ts';
import { CutoffState } from './cutoff.ts';
import { demandsOf } from '../resolve/demands.ts';
import type { Subject } from '../resolve/extensions.ts';
import { lastLinesWatch } from './last-lines.ts';
import { liveCheck } from './live-check.ts';
import { serviceWatch } from '../check/service/watch.ts';
import { recorder } from './recorder.ts';
import { silentObserver, type RunHooks, type RunEvent, type LiveViolation } from './run-events.ts';
import { runFaults } from './run-faults.ts';
import { replicationWatch } from '../check/replication/watch.ts';
import type { SiteCoverage } from '../../store/observations.ts';
import { isClaimed } from '../resolve/claims.ts';
import { keysOf } from '../../workloads/reads.ts';
import { abilitiesOfPlan } from '../resolve/abilities.ts';
import type { ScenarioPeriod } from '../../store/run.ts';
import { scenariosOf } from '../plan/read-scenarios.ts';
import { neededBy } from '../../../systems/server.ts';
import { ExceptionWatch } from '../check/logged-exceptions.ts';
import type { DigestWatch } from '../check/replication/digests.ts';
import type { RestartWatch } from '../check/service/restart-watch.ts';
import { rulesOf } from '../plan/rules.ts';
import { timeoutsOf } from '../plan/timeouts.ts';
import { crashOf } from '../check/crash-classes.ts';
import { isFatalCheck } from '../check/early-end.ts';
import { pairsWatch } from '../check/replication/pairs.ts';

/** Beyond the ids of the nemesis and of listed faults, which count from 0. */
const firstUnplannedFaultId = 1_000_000;

const defaultBudgetMs = 20_000;

type Parts = ReturnType<typeof partsOf>;
export type Run = ReturnType<typeof prepare>;

/** Assembles a run without starting anything. */
export function prepare(plan: RunPlan, subject: Subject, cluster: Cluster, hooks: RunHooks) {
  const parts = partsOf(plan, subject, cluster, hooks);
  return { ...parts, notes: collectRecords(parts) };
}

function partsOf(plan: RunPlan, subject: Subject, cluster: Cluster, hooks: RunHooks) {
  const time = stopwatch(cluster.clock);
  const can = abilitiesOfPlan(plan, subject);
  const rules = rulesOf(plan);
  const emit = (event: RunEvent): void => hooks.observer?.onEvent(event);
  return {
    plan,
    subject,
    cluster,
    can,
    rules,
    timeouts: timeoutsOf(subject.system, rules.checks.includes('extended-defaults')),
    scenarios: scenariosOf(plan, can),
    hooks,
    time,
    emit,
    say: (text: string): void => emit({ kind: 'message', level: 'info', text }),
    demands: demandsOf(plan, subject, hooks.checkBudgetMs ?? defaultBudgetMs, cluster.tests),
    ending: endingOf(hooks.signal, () => cluster.clock.now() - time.startMs()),
    cutoff: new CutoffState(),
    faults: runFaults(plan, subject, cluster, time),
  };
}

/** The clock of a run, which starts when all nodes are ready. */
function stopwatch(clock: Clock) {
  let startMs: number | null = null;
  let endMs: number | null = null;
  return {
    start: () => (startMs = clock.now()),
    /** Only the first call has an effect. `atMs` is on the cluster's clock. */
    stop: (atMs = clock.now()) => (endMs ??= atMs),
    /** On the cluster's clock; 0 until the test starts. */
    startMs: () => startMs ?? 0,
    /** From the test's start to now, or to its end; 0 until it starts. */
    nowMs: () => (startMs === null ? 0 : (endMs ?? clock.now()) - startMs),
  };
}

/** Ends a run early: `end` on request, `fail` when the run itself breaks. */
interface Ending {
  readonly signal: AbortSignal;
  readonly end: () => void;
  /** When the run was ended, since the test started; Infinity if it was not. */
  readonly atMs: () => number;
  readonly fail: (error: unknown) => void;
  readonly broke: () => Error | null;
}

function endingOf(asked: AbortSignal | undefined, nowMs: () => number): Ending {
  const enough = new AbortController();
  let atMs: number | undefined;
  const end = (): void => {
    atMs ??= nowMs();
    enough.abort();
  };
  if (asked?.aborted === true) end();
  asked?.addEventListener('abort', end, { once: true, signal: enough.signal });
  let broke: Error | null = null;
  return {
    signal: enough.signal,
    end,
    atMs: () => atMs ?? Infinity,
    fail(error: unknown) {
      broke ??= error instanceof Error ? error : new RunError(String(error));
      end();
    },
    broke: () => broke,
  };
}

/** Collects the history, node events, and the violations found so far. */
function collectRecords(run: Parts) {
  const { plan, subject, cluster, hooks, time, ending, rules, faults } = run;
  const isServers = run.can.runPrograms;
  const watched = watchRun(hooks, cluster);
  /** Null if the history is checked only at the end. */
  const live = liveCheck(run);
  /** How often each probe was reached. */
  const coverage = new Map<string, number>();
  /** For each metric's probe, a histogram of the reported values. */
  const figures = new Map(subject.system.figures.map(({ probe }) => [probe, new Map<number, number>()]));
  const replication = replicationWatch(plan, subject, faults.target, run.can);
  const pairs = hooks.countsPairs === true ? pairsWatch(run, replication.tiers) : null;
  const service = serviceWatch(run, replication, () => watched.crashes.length > 0);
  const { progress } = service;
  const hasStalled = (): boolean => service.hasStalled() || (progress?.failure(time.nowMs()) ?? null) !== null;
  const log = recorder((operation) => {
    replication.onOperation(operation);
    pairs?.onOperation(operation);
    watched.onOperation(operation);
    service.onOperation(operation);
    live?.record(operation);
    hooks.onOperation?.(operation);
    if (operation.process === 'nemesis' && hooks.onStall !== undefined && hasStalled()) hooks.onStall(time.nowMs());
    if (beginsHealing(operation)) subject.workload.onHealing?.(cluster, plan.seed);
  });
  const lastLines = lastLinesWatch();
  const servers = serverWatches(run, replication.digests, service.restarts);
  const survivesCrash = crashHandler(plan, subject.system, cluster, log.history);
  const onViolation = isServers ? rules.onServerViolation : rules.onViolation;
  const onNodeEvent = (event: NodeEvent): void => {
    const { kind, name, node, detail } = event;
    if (kind === 'violation' && isServers && plan.without?.includes('invariants') === true && !isPolled(event)) return;
    const atMs = event.at - time.startMs();
    if (kind === 'probe') {
      // An assertion that was reached, and has not come true, is listed with a count of 0.
      const isPending = detail === false && name.startsWith(sometimesPrefix);
      coverage.set(name, (coverage.get(name) ?? 0) + (isPending ? 0 : 1));
      const numbers = figures.get(name);
      if (typeof detail === 'number') numbers?.set(detail, (numbers.get(detail) ?? 0) + 1);
      faults.memory.onProbe(node, name, detail);
    }
    if (kind === 'log') {
      // A stall may end with the healing that follows its phase.
      const stalledMs = progress?.unservedAtMs() ?? Infinity;
      if (atMs > stalledMs) lastLines.end(stalledMs);
      lastLines.add(node, name, atMs);
    }
    watched.onNodeEvent(event, atMs);
    if (isServers) servers.onNodeEvent(event, atMs);
    replication.onNodeEvent(event, atMs);
    service.onNodeEvent(event, atMs);
    hooks.onEvent?.(event, atMs);
    if (isServers && replication.brokenTermClaims().some((claim) => isFatalCheck(run, claim))) ending.end();
    if (kind === 'violation' && isPolled(event) && isFatalCheck(run, 'invariants')) ending.end();
    if (kind === 'crash' && name === outOfMemory) ending.end();
    else if (kind === 'crash' ? !survivesCrash(node) : kind === 'violation' && onViolation === 'stop') ending.end();
  };
  faults.commands.onViolation = (name, node, detail) =>
    onNodeEvent({ kind: 'violation', name, node, detail, at: cluster.clock.now() });
  let early: NodeEvent[] | null = [];
  cluster.onEvent((event) => {
    if (early === null) onNodeEvent(event);
    else early.push(event);
  });
  /** At the start of the test, records the earlier node events, with negative times. */
  const start = (): void => {
    const before = early ?? [];
    early = null;
    for (const event of before) onNodeEvent(event);
    cluster.onStatus?.(servers.onStatus);
  };
  /** If the nodes could not start, what they printed still goes to the trace and to `--logs`. */
  const finish = (): void => {
    if (early === null) return;
    time.start();
    start();
  };
  /** When each trial began, in a run of trials. */
  const trials = { startsMs: [] as number[], sites: null as SiteCoverage | null };
  const played: { readonly name: string; readonly atMs: number }[] = [];
  const scenarios: ScenarioPeriod[] = [];
  let faultId = firstUnplannedFaultId;
  return {
    /** For a fault that is injected without the nemesis. Observers tell overlapping faults apart by their ids. */
    newFaultId: (): number => faultId++,
    end: finalRecords(),
    exceptions: servers.exceptions,
    scenarios,
    trials,
    played,
    /** The names of those that the plan and the system allow. */
    playable: [] as string[],
    log,
    lastLines,
    watched,
    replication,
    pairs,
    service,
    live,
    coverage,
    figures,
    start,
    finish,
  };
}

/** The hash at the last operation, and what follows it: the comparison of the replicas, and who has stopped on a bad disk. */
function finalRecords() {
  return {
    hash: null as string | null,
    /** The clients have made all their calls: no interrupt or violation has ended the run before. */
    isComplete: false,
    /** Where the final reads begin in the history. */
    finalPhaseIndex: null as number | null,
    /** When the first of those phases began. */
    finalPhaseMs: null as number | null,
    replicas: notChecked('the run ended before the replicas were compared'),
    /** When that comparison began, if the final restart has followed it. */
    comparedAtMs: null as number | null,
    /** The nodes that the final restart has hit, and why it has not hit others. */
    restart: { nodes: [] as string[], obstacle: 'the run ended before it' },
    stopped: [] as readonly string[],
    /** A listed plan has to last until this time, at which a violation showed without any operation. */
    violationMs: null as number | null,
    /** See `rateVerdict`. */
    rate: null as Verdict | null,
  };
}

/** Observes the logs and statuses of servers. */
function serverWatches(
  { subject: { system }, cluster, time, ending, rules, faults }: Parts,
  digests: DigestWatch,
  restarts: RestartWatch,
) {
  const exceptions = new ExceptionWatch(cluster.nodes.filter((node) => !neededBy(system).includes(node)));
  return {
    exceptions,
    onNodeEvent(event: NodeEvent, atMs: number): void {
      exceptions.onNodeEvent(event, atMs);
      const { kind, name, node, detail } = event;
      if (kind === 'probe' && name === groupRestartProbe)
        faults.commands.add('restartGroup', node, typeof detail === 'string' ? detail : null);
    },
    onStatus: (node: string, status: Fields): void => {
      restarts.onStatus(node, cluster.clock.now() - time.startMs());
      // A node with a bad disk may have wrong data, as long as it does not serve it.
      if (cluster.faults.mayStop?.(node) === true) return;
      digests.onStatus(node, status, cluster.clock.now() - time.startMs());
      if (digests.proven !== null && rules.onViolation === 'stop' && isClaimed(system, 'replicas-agree')) ending.end();
    },
  };
}

const rateWindowS = 1;
const logLinesMax = 12;

/** Tracks a run: counts for the progress line, the leader, active faults, and crashes. */
function watchRun({ observer = silentObserver, place = { number: 1, total: 1 } }: RunHooks, cluster: Cluster) {
  const counts = { ok: 0, fail: 0, info: 0 };
  /** Keys that clients used, in the order of their first use. */
  const keys = new Set<string>();
  const crashes: Crash[] = [];
  /** The latest lines that the machines have printed. */
  const lastLogs: NodeEvent[] = [];
  const broken: BrokenInvariant[] = [];
  const restarts: Record<string, number> = {};
  /** The nodes that have reported whether their invariant holds. */
  const asked = new Set<string>();
  const faults = new Map<unknown, string>();
  const terms = new Map<string, number>();
  const leading = new Set<string>();
  let hasLeaders = false;
  const samples: { readonly timeS: number; readonly done: number }[] = [];

  const onNemesis = (operation: Operation): void => {
    if (operation.type === 'invoke') return;
    if (operation.f === 'heal') faults.clear();
    const step = faultStep(operation.f);
    if (step === null) return;
    const { verb: action, kind } = step;
    const id = fieldsOf(operation.value)['id'] ?? kind;
    if (action === 'start') faults.set(id, kind);
    else faults.delete(id);
    observer.onEvent({ kind: 'fault', action, fault: kind, text: JSON.stringify(operation.value) });
  };

  return {
    keys,
    crashes,
    lastLogs,
    broken,
    restarts,
    asked,
    hasFaults: (): boolean => faults.size > 0,
    onOperation(operation: Operation): void {
      if (operation.process === 'nemesis') {
        onNemesis(operation);
      } else if (operation.type === 'invoke') {
        for (const key of keysOf(operation)) keys.add(key);
      } else {
        counts[operation.type]++;
      }
    },
    /** `atMs` since the test started. */
    onNodeEvent(event: NodeEvent, atMs: number): void {
      const { node, kind, name, detail } = event;
      const { subclass, subject } = event;
      if (kind === 'crash') {
        const native = cluster.native?.();
        const stack = {
          subclass: native?.crashStack?.(node, event.at),
          frames: native?.crashFrames?.(node, event.at),
        };
        crashes.push({ ...crashOf(event, atMs), ...omitUndefined(stack) });
      }
      if (kind === 'violation')
        broken.push({
          name,
          node,
          atMs,
          message: typeof detail === 'string' ? detail : name,
          ...omitUndefined({ subclass, subject }),
        });
      if (kind === 'log' && lastLogs.push(event) > logLinesMax) lastLogs.shift();
      if (kind === 'exit') leading.delete(node);
      if (kind !== 'probe') return;
      if (name === 'invariant' && detail === null) asked.delete(node);
      else if (name === 'invariant') asked.add(node);
      if (name === restartProbe) restarts[node] = (restarts[node] ?? 0) + 1;
      if (name === 'term') terms.set(node, Number(detail));
      if (name === 'role') {
        if (isLeading(detail)) leading.add(node);
        else leading.delete(node);
        hasLeaders ||= isLeading(detail);
      }
    },
    /** Sends a progress tick to the observer, `timeS` seconds after the test started. */
    tick(timeS: number, waitingFor?: string, violation?: LiveViolation): void {
      const done = counts.ok + counts.fail + counts.info;
      samples.push({ timeS, done });
      while (samples.length > 1 && timeS - (samples[0]?.timeS ?? 0) > rateWindowS) samples.shift();
      const oldest = samples[0] ?? { timeS: 0, done: 0 };
      const leaders = [...leading].sort((a, b) => (terms.get(b) ?? 0) - (terms.get(a) ?? 0));
      observer.onEvent({
        kind: 'tick',
        timeS,
        ...counts,
        rate: timeS > oldest.timeS ? (done - oldest.done) / (timeS - oldest.timeS) : 0,
        faults: [...new Set(faults.values())],
        ...(hasLeaders ? { leader: leaders[0] ?? null } : {}),
        ...omitUndefined({ waitingFor, violation }),
        done: place.number - 1,
        total: place.total,
      });
    },
  };
}
