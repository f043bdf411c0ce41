/** Turns the course of a plan (its schedule of operations and faults) into a generator. */

import { perform } from '../../../nemesis/target/records.ts';
import { shareOf } from '../../../nemesis/selection/shares.ts';
import { isSiteHold } from '../../../nemesis/target/troubles.ts';
import { NoAnswer } from '../../cluster/cluster.ts';
import { stepMs, type RequestStep } from '../../cluster/steps.ts';
import { RunError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { any, clients, lift, nemesis as onNemesis, phases, scheduled, sleep } from '../../workloads/generator/index.ts';
import type { Generator } from '../../workloads/generator/generator.ts';
import { gated } from '../../workloads/generator/gate.ts';
import { baseName, beginsHealing, faultStep, lostNodes } from '../../history/nemesis-record.ts';
import {
  loadOptionsOf,
  plannedFaults,
  type DrawnCourse,
  type ListedCourse,
  type OperationRecord,
  type StepsCourse,
} from '../../store/plan.ts';
import { completionOf } from '../../workloads/completion.ts';
import { atTimesOf, callable, loadOf } from './load.ts';
import { settingsFor } from '../resolve/demands.ts';
import type { WorkloadOptions } from '../../workloads/workload.ts';
import { progressEndMs } from '../check/service/progress.ts';
import { choosesCalls } from './ending/caller.ts';
import { afterFinalReads } from './ending/final-checks.ts';
import { asksServers, learnWhoServes } from './ending/first-calls.ts';
import { SteadyCaller } from './ending/steady-caller.ts';
import { inBackground, steadyEnding } from './ending/steady-ending.ts';
import { EvidenceKeys, mayHideLoss } from './evidence-keys.ts';
import type { InterpretOptions } from './interpreter.ts';
import type { Recorder } from './recorder.ts';
import type { Run } from './run.ts';
import { playUnderSteadyLoad } from './scenarios/play.ts';
import { unmeasured } from '../../history/nemesis-record.ts';
import { faultRecorder, faultValue } from './fault-records.ts';
import { replayComparison, stepPauseMs } from './ending/final-restart.ts';
import { beginFinalPhase, finalRetries } from './ending/final-phase.ts';
import { readBack } from './scenarios/read-back.ts';
import { traitorsOf } from '../plan/planned-faults.ts';
import { recoveryMs } from '../resolve/recovery-time.ts';
import { withConflictingUpdates } from '../../workloads/contention.ts';
import { withFinalConflicts } from '../../workloads/final-conflicts.ts';

const healTimeoutMs = 15_000;
/** The share of reads of the other clients, when some only read. */
const readsOfWriters = 0.2;

/** What the interpreter runs: a generator, and perhaps further calls when that has ended. */
export type Course = Pick<InterpretOptions, 'generator' | 'beforeTeardown'>;

export function courseOf(run: Run): Course {
  const { course } = run.plan;
  switch (course.kind) {
    case 'drawn':
      return drawnCourse(run, course);
    case 'listed':
      return { generator: listedCourse(run, course) };
    case 'steps':
      return { generator: stepsCourse(run, course) };
  }
}

const heal = { f: 'heal', value: null };

export function optionsOf(
  { plan, subject: { system }, cluster, can, demands, notes, rules, timeouts }: Run,
  mix: DrawnCourse['mix'],
): WorkloadOptions {
  const { isConvergence, isLess, settling } = demands;
  const { seed, concurrency, nodes } = plan;
  const hostile = shareOf(Object.keys(traitorsOf(plan)), nodes, system.budget?.power?.(nodes.length));
  const promised = { isConvergence, isLess: isLess && can.runPrograms, ...settling };
  const tests = cluster.tests && {
    tests: cluster.tests.commands,
    isHealed: () => notes.log.history.nemesis.some(beginsHealing),
  };
  const failover = { isServer: can.runPrograms, recoversWithinS: system.recoversWithinS ?? 0 };
  const onWait = (tookS: number, defaultS: number): void => {
    const times = { tookMs: 1000 * tookS, defaultMs: 1000 * defaultS };
    notes.service.slow.add({ field: 'settlesWithinS', what: 'The final reads had to wait', ...times });
  };
  return {
    seed,
    concurrency,
    nodes,
    mix,
    hostile,
    settings: settingsFor(system, plan.settings),
    valueOffset: loadOptionsOf(plan)?.valueOffset,
    drainsGroups: rules.checks.includes('service'),
    methods: cluster.clients?.methods,
    ...promised,
    ...failover,
    ...(timeouts.grace.settling > 1 && { settlingGrace: { factor: timeouts.grace.settling, onWait } }),
    ...tests,
  };
}

/** The final reads. They are generated lazily, for the keys used by then. */
export const finalReads = (run: Run, options: WorkloadOptions): Generator =>
  clients(
    lift(({ free, threads }, ordinal) => {
      const { log, watched } = run.notes;
      if (ordinal === 0) return beginFinalPhase(run, { ...options, lost: lostNodes(log.history) }, [...watched.keys]);
      // While reads are in flight, each completion brings another call.
      return ordinal === 1 && free.length === threads.length ? finalRetries(run, options) : null;
    }),
  );

/** A random run: clients and faults; healing, first of all but the lasting faults, then of those too; and the ending. */
function drawnCourse(run: Run, course: DrawnCourse): Course {
  const { plan, faults, scenarios } = run;
  const options = scenarios === null ? optionsOf(run, course.mix) : withReaders(run, course.mix);
  const reads = readBack(run, options);
  const all = reads.withoutRetired(loadOf(run, options));
  const load = callable(run, all);
  const overlapping = course.hasConflictingUpdates === true ? withConflicts(run, course, load) : load;
  const evidence = new EvidenceKeys(run);
  const operations = withEndingKeys(run, course, overlapping, evidence);
  const caller = new SteadyCaller(run, scenarios === null ? operations : reads.within(operations), course.rate);
  // A campaign makes up for its misses by the number of its faults.
  if (course.timeLimitS !== undefined && run.can.runPrograms && choosesCalls(run))
    faults.removals.around = (kind, begin) => evidence.writeAround(caller, kind, begin);
  const { healAtMs, gate, hasLastingFaults } = steadyEnding(run, course, caller);
  // A kill that waits for a trigger delays later faults, which must not outlast the fault period.
  const mayBeLate = (plan.simulator.process?.killWaitMs ?? 0) > 0;
  const isCutOff = (): boolean => run.cutoff.record !== null;
  const timedFaults = (): Generator =>
    unless(() => isCutOff() || (mayBeLate && run.time.nowMs() >= healAtMs), faults.nemesis.generator(healAtMs));
  // The timed faults of a campaign may be meant for the first election.
  const isAskedFirst = course.timeLimitS !== undefined && asksServers(run);
  const broken =
    scenarios !== null
      ? [sleepUntil(playUnderSteadyLoad(run, scenarios, course, reads, caller))]
      : isAskedFirst
        ? [sleepUntil(inBackground(run, () => learnWhoServes(run, caller, healAtMs / 4))), timedFaults()]
        : [timedFaults()];
  const calls = gated(gate, caller.generator());
  const isEverQuiet = course.schedule.some(({ kind }) => kind === 'quiet');
  const gatedCalls = isEverQuiet ? gated(() => (faults.clientFaults.isQuiet() ? 'shut' : 'open'), calls) : calls;
  return {
    generator: phases(
      any(clients(gatedCalls), onNemesis(phases(...broken, healing(run, healAtMs)))),
      // The second healing ends the faults that last through the liveness phase.
      ...(hasLastingFaults ? [onNemesis(lift([heal]))] : []),
      finalReads(run, options),
    ),
    beforeTeardown: (follow) =>
      afterFinalReads(run, {
        follow,
        options: optionsOf(run, course.mix),
        withCaller(work) {
          const isDone = inBackground(run, () => caller.alone(() => work(caller)));
          return follow(clients(unless(isDone, caller.generator())));
        },
      }),
  };
}

/** Heals at `atMs`, or as soon as the run is cut short. */
function healing({ cutoff }: Run, atMs: number): Generator {
  const planned = scheduled([{ atMs, template: heal }]);
  const self: Generator = {
    next(context) {
      const step = (cutoff.record === null ? planned : lift([heal])).next(context);
      return step.kind === 'pending' ? { kind: 'pending', rest: self } : step;
    },
    update: () => self,
  };
  return self;
}

/**
 * Gives each node a client that only reads, unless the mix says otherwise. A client that writes soon blocks at a deposed
 * leader, or leaves it, and so never sees its stale data.
 */
function withReaders(run: Run, mix: DrawnCourse['mix']): WorkloadOptions {
  const { concurrency, nodes } = run.plan;
  const options = optionsOf(run, mix);
  const isMixed = options.mix?.readers !== undefined || options.mix?.reads !== undefined;
  if (isMixed || concurrency < 2 * nodes.length || run.subject.workload.mixes?.includes('readers') !== true)
    return options;
  return { ...options, mix: { ...mix, reads: readsOfWriters }, firstReader: concurrency - nodes.length };
}

function withConflicts({ plan, subject, notes }: Run, course: DrawnCourse, operations: Generator): Generator {
  const { contention } = subject.workload;
  if (contention === undefined) return operations;
  const { history } = notes.log;
  let seen = 0;
  let lastIndex = -1;
  let partitions = 0;
  const faults = () => {
    for (const { type, f, index } of history.nemesis.slice(seen)) {
      const { verb, kind = '' } = faultStep(f) ?? {};
      if (verb === 'start') lastIndex = type === 'invoke' ? Infinity : index;
      if (f === 'heal') partitions = 0;
      else if (type !== 'invoke' && baseName(kind) === 'partition') partitions += verb === 'start' ? 1 : -1;
    }
    seen = history.nemesis.length;
    return { lastIndex, isPartitioned: partitions > 0 };
  };
  const pairsDifferentKeys = course.pairsDifferentKeys === true;
  return withConflictingUpdates({ contention, pairsDifferentKeys, nodes: plan.nodes.length, faults }, operations);
}

/** Ends keys with conflicting updates, or leaves them alone after a fault. */
function withEndingKeys(run: Run, course: DrawnCourse, operations: Generator, { isRetired }: EvidenceKeys): Generator {
  const { plan, subject, demands, scenarios, rules } = run;
  const { finalConflicts } = subject.workload;
  // The phases of an upgrade retire keys by their names.
  if (finalConflicts === undefined || scenarios?.hasVersionPhases === true) return operations;
  // Without a conflict, a key says little about convergence.
  if (demands.isConvergence)
    return course.hasFinalConflicts ? withFinalConflicts(finalConflicts, plan.nodes.length, operations) : operations;
  if (!rules.checks.includes('asks-nodes') || !mayHideLoss(run) || plannedFaults(plan).length === 0) return operations;
  return withFinalConflicts({ updates: [] }, plan.nodes.length, operations, isRetired);
}

/** Keeps a thread busy until `isOver` returns true. */
function sleepUntil(isOver: () => boolean): Generator {
  // Made once, because `lift` checks each template.
  const pause = sleep(0.05);
  return lift(() => (isOver() ? null : pause));
}

/** The generator's operations until `isOver` returns true. */
export const unless = (isOver: () => boolean, inner: Generator): Generator =>
  gated(() => (isOver() ? 'over' : 'open'), inner);

/** A recorded run: the listed operations and faults, followed by time for the system to react. */
function listedCourse(run: Run, course: ListedCourse): Generator {
  const { plan, faults } = run;
  const { target } = faults;
  const { clock } = target;
  const { fail } = run.ending;
  const recordFault = faultRecorder(run);
  const note: Parameters<typeof perform>[3] = ({ record, index, begins }) => {
    // `recordHeldSites` records those when they are reached.
    if (!isSiteHold(record))
      recordFault(`${begins ? 'start' : 'stop'}-${record.kind}`, faultValue(run, record, index, begins));
  };
  perform(course.faults, target, clock, note, fail);
  for (const atMs of course.healMs) {
    clock.after(atMs, () => {
      recordFault('heal', { ended: [], started: [], silent: [], errors: [] });
      target.clear(healTimeoutMs).catch(fail);
    });
  }
  const endMs = Math.max(0, plan.progress === null ? 0 : progressEndMs(plan.progress), ...course.healMs);
  const records = course.operations.toSorted((a, b) => a.atMs - b.atMs);
  const operations =
    course.generated === undefined
      ? listedOperations(records)
      : atTimesOf(records, callable(run, loadOf(run, optionsOf(run, course.generated.mix))));
  const lastFaultMs = course.faults.reduce((last, { atMs, untilMs }) => Math.max(last, untilMs ?? atMs), 0);
  if (course.comparedAtMs !== undefined) replayComparison(run, course.comparedAtMs);
  if (course.settles === undefined) {
    if (!run.rules.checks.includes('final-restart')) return clients(any(operations, until(endMs)));
    // No call follows a final restart from which a node does not return.
    const held = course.faults.flatMap((fault) => ('node' in fault && fault.untilMs === null ? fault.node : []));
    const haveStarted = () => target.nodes.every((node) => held.includes(node) || target.state(node).status !== 'dead');
    return phases(
      clients(any(operations, until(Math.max(endMs, lastFaultMs + stepPauseMs)))),
      onNemesis(sleepUntil(haveStarted)),
    );
  }
  // The recovery time of a long random run.
  const calmS = Math.max(recoveryMs(Infinity), run.timeouts.declaredRecoveryMs) / 1000;
  return phases(
    clients(any(operations, until(Math.max(endMs, lastFaultMs)))),
    onNemesis(phases(lift([heal]), sleep(calmS))),
    finalReads(run, optionsOf(run, {})),
  );
}

/** Emits each operation at its time, or as soon afterwards as its thread is free. `operations` is sorted by time. */
function listedOperations(operations: readonly OperationRecord[]): Generator {
  const self: Generator = {
    next({ free, time, processOf }) {
      if (operations.length === 0) return { kind: 'done' };
      const place = free.length === 0 ? -1 : operations.findIndex(({ thread }) => free.includes(thread));
      const next = operations[place];
      if (next === undefined) return { kind: 'pending', rest: self };
      const { thread, atMs, ...what } = next;
      const earliest = Math.max(time, Math.round(atMs * 1e6));
      return {
        kind: 'operation',
        operation: { type: 'invoke', process: processOf(thread), time: earliest, ...what },
        rest: listedOperations(operations.toSpliced(place, 1)),
      };
    },
    update: () => self,
  };
  return self;
}

/** Converts a history to listed operations. A record names its node only if that is not the thread's default node. */
export function operationRecords(
  { history, newSessions }: Pick<Recorder, 'history' | 'newSessions'>,
  { concurrency, nodes }: Run['plan'],
): readonly OperationRecord[] {
  const records: OperationRecord[] = [];
  for (const { index, type, process, time, f, key, value, node } of history) {
    if (type !== 'invoke' || process === 'nemesis') continue;
    const thread = process % concurrency;
    const away = node === nodes[thread % nodes.length] ? undefined : node;
    const isNewSession = newSessions.has(index) ? (true as const) : undefined;
    records.push(omitUndefined({ atMs: time / 1e6, thread, f, key, value, node: away, isNewSession }));
  }
  return records;
}

/** Yields no client operation, but lasts until `atMs`. */
const until = (atMs: number): Generator => scheduled([{ atMs, template: { type: 'log', f: 'log', value: 'the end' } }]);

/** A run of explicit steps, from `clew explore`. Each request has its own client, which sends it once to one node. */
function stepsCourse(run: Run, { steps }: StepsCourse): Generator {
  const { cluster, plan, time } = run;
  const { log } = run.notes;
  const { fail } = run.ending;
  const recordFault = faultRecorder(run);
  const endMs = (steps.length + 2) * stepMs;
  let asked = 0;
  const ask = async ({ node, client, request }: RequestStep): Promise<void> => {
    const { f, key, value = null } = request;
    const nowNs = (): number => Math.round(time.nowMs() * 1e6);
    const invocation = { process: asked++, f, ...(key === undefined ? {} : { key }), value };
    const begun = log.invoke({ type: 'invoke', ...invocation, time: nowNs() }, nowNs(), node);
    try {
      const response = await cluster.connect(node, client).request(request, 2 * endMs);
      log.complete(begun, completionOf(request, response), nowNs());
    } catch (thrown) {
      if (!(thrown instanceof NoAnswer)) throw thrown;
      log.complete(begun, { type: thrown.sent ? 'info' : 'fail', value, error: thrown.message }, nowNs());
    }
  };
  if (cluster.play === undefined) throw new RunError(`the ${cluster.kind} cluster can't replay a list of steps`);
  const played = cluster.play(steps, {
    ask: (step) => void ask(step).catch(fail),
    crash(node, begins) {
      const what = { id: plan.nodes.indexOf(node), kind: 'kill', shape: 'step' };
      if (begins) recordFault('start-kill', { ...what, done: { nodes: [node] } });
      else recordFault('stop-kill', { ...what, evidence: unmeasured });
    },
    missed: run.say,
  });
  played.catch(fail);
  return clients(until(endMs));
}
