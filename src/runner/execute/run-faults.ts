/**
 * The faults of a running test. The nemesis injects those that a plan schedules by kind; those that it lists one by one
 * bypass the nemesis. All stay within the system's fault budget, and each is recorded, so that the run can be replayed
 * from a list.
 */

import { effectSampler, type Sampler } from '../../../nemesis/effects/sampler.ts';
import { memoryBudget, type MemoryBudget } from '../../../nemesis/selection/memory.ts';
import { makeNemesis, type Nemesis } from '../../../nemesis/nemesis.ts';
import { begin, recordingTarget, type RecordingTarget } from '../../../nemesis/target/records.ts';
import { interruptionsOf } from '../../../nemesis/faults/interruptions.ts';
import { nemesisTarget } from '../../../nemesis/target/target.ts';
import { primitiveFaultName, type FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import type { SystemFace } from '../../definitions/protocol.ts';
import { isServerSystem, neededBy } from '../../definitions/server.ts';
import type { Cluster, NodeEvent } from '../../cluster/cluster.ts';
import { type ListedSchedule, type RunPlan, reactiveOf } from '../../store/plan.ts';
import { administered } from '../../workloads/protocol-client.ts';
import type { InjectedFaults } from '../check/finished-run.ts';
import type { RunSetup, RunTime } from '../watch/run-setup.ts';
import { ClientFaults } from './interpreter.ts';
import { passedInRun, type CheckResult } from '../../../checkers/checks.ts';
import type { FaultControl } from '../../cluster/faults.ts';
import { messageOf } from '../../core/errors.ts';
import { isRemoval } from '../../../nemesis/scenarios/context.ts';
import { baseName, faultStep } from '../../history/nemesis-record.ts';
import { traitorsOf } from '../plan/planned-faults.ts';
import { CommandWatch } from '../watch/commands.ts';
import { crashLimit } from '../../../nemesis/selection/crash-limit.ts';
import { isViolation } from '../../definitions/fault-commands.ts';
import { roleGroups } from '../../definitions/groups.ts';
import { untilNodesAreBack } from '../../cluster/node-starts.ts';
import { timeoutsOf } from '../plan/timeouts.ts';
import { withFaultEvents, type FaultListener } from '../../../nemesis/activities/fault-events.ts';
import { nodeCallsWatch, type NodeCallsWatch } from '../watch/node-calls.ts';

export interface RunFaults extends InjectedFaults {
  /** Injects the faults that the plan schedules by kind. */
  readonly nemesis: Nemesis;
  /** Kills and silences clients. */
  readonly clientFaults: ClientFaults;
  /** Tracks which nodes have lost their state. */
  readonly memory: MemoryBudget;
  /** Measures the effects of the faults of scenarios. Undefined in other runs. */
  readonly sampler: Sampler | undefined;
  readonly effects: Map<string, CheckResult>;
  /** When all faults were healed, in ms since the test started. */
  readonly healMs: readonly number[];
  /** Measures the faults with `actsAs`. */
  readonly nodeCalls: NodeCallsWatch | null;
  /** Each is told when a fault begins or ends. */
  readonly listeners: FaultListener[];
  /** A run may surround the start of each fault that takes nodes out with calls of its own. */
  readonly removals: { around?: <Result>(kind: string, begin: () => Promise<Result>) => Promise<Result> };
  /** For a fault that is injected without the nemesis. Observers tell overlapping faults apart by their ids. */
  newId(): number;
  /** The faults injected so far, and the times of healing. */
  listed(): Pick<ListedSchedule, 'faults' | 'healMs'>;
}

/** Beyond the ids of the nemesis and of listed faults, which count from 0. */
const firstUnplannedId = 1_000_000;

/** `onViolation` gets the violations that the commands of the user's faults report. */
export function runFaults(run: RunSetup, onViolation: (event: NodeEvent) => void): RunFaults {
  const { plan, cluster, time } = run;
  const { system, faults: kinds } = run.underTest;
  const { course } = plan;
  const { schedule, lasting } = course.kind === 'drawn' ? course : { schedule: [], lasting: [] };
  const isMeasured = plan.rules.measuresFaults;
  const isReactive = reactiveOf(plan) !== undefined;
  const nodeCalls = nodeCallsWatch(run);
  const { target: plain, ...state } = faultTarget(plan, system, cluster, time);
  const target = nodeCalls === null ? plain : { ...plain, callsAt: nodeCalls.callsAt };
  const { healMs } = state;
  state.commands.onViolation = (name, node, detail) =>
    onViolation({ kind: 'violation', name, node, detail, at: cluster.clock.now() });
  // Only scenarios have faults that can't wait for a measurement.
  const sampler = isMeasured && isReactive ? effectSampler(target, cluster.faults, () => healMs.length > 0) : undefined;
  const nemesis = makeNemesis(target, kinds, isReactive ? [] : schedule, {
    measures: isMeasured,
    nowMs: time.nowMs,
    sampler,
  });
  let healings = 0;
  let nextId = firstUnplannedId;
  const removals: RunFaults['removals'] = {};
  /** The faults that last through the liveness phase begin after the first healing. */
  const invoke: Nemesis['invoke'] = async (operation) => {
    const { verb, kind = '' } = faultStep(operation.f) ?? {};
    if (verb === 'start' && removals.around && isRemoval(baseName(kind)))
      return removals.around(baseName(kind), () => nemesis.invoke(operation));
    if (operation.f !== 'heal') return nemesis.invoke(operation);
    if (!isMeasured) healMs.push(time.nowMs());
    const completion = await nemesis.invoke(operation);
    if (healings++ > 0 || lasting.length === 0) return completion;
    if (cluster.faults.isBack !== undefined) await untilNodesAreBack(cluster, timeoutsOf(system).failoverMs);
    for (const fault of lasting) await begin(fault, target);
    return completion;
  };
  return {
    ...state,
    target,
    sampler,
    nodeCalls,
    removals,
    nemesis: { ...nemesis, invoke },
    newId: () => nextId++,
    listed() {
      const byzantine = Object.entries(traitorsOf(plan)).map(([node, traitor]): FaultRecord => {
        return { kind: 'byzantine', node, traitor, atMs: 0, untilMs: null };
      });
      return { faults: [...byzantine, ...target.records()], healMs };
    },
  };
}

/** What every fault goes through: it is recorded, merged with the other active ones, and then applied to the cluster. */
function faultTarget(plan: RunPlan, system: SystemFace, cluster: Cluster, { startMs, nowMs }: RunTime) {
  const { course, nodes, concurrency } = plan;
  const isMeasured = plan.rules.measuresFaults;
  const healMs: number[] = [];
  const memory = memoryBudget(system.budget, nodes.length);
  const clientFaults = new ClientFaults(concurrency);
  const effects = new Map<string, CheckResult>();
  const commands = new CommandWatch(nowMs);

  const listeners: FaultListener[] = [];
  const control = withFaultEvents(withActionResults(administered(cluster), effects, commands), listeners);
  const merging = nemesisTarget(
    control,
    withCrashLimit(memory, plan, system, cluster),
    clientFaults,
    system.maxClockSkewMs,
  );
  // The listed plan of a reactive test has to give the same run.
  const waits = !isMeasured || (reactiveOf(plan) !== undefined && cluster.faults.capabilities.real !== true);
  const recording = recordingTarget(merging, startMs, { waits });
  const target: RecordingTarget = {
    ...recording,
    watchCommand: (name, node, result) => commands.watch(name, node, result),
    // The faults with which another, such as an upgrade, may interrupt its own work.
    strikes: interruptionsOf(recording, {
      selected: course.kind === 'drawn' ? [...(course.asked ?? []), ...course.schedule.map(({ kind }) => kind)] : [],
      nodes: cluster.nodes.filter((node) => !neededBy(system).includes(node)),
      system,
    }),
    clear(timeoutMs) {
      // Measured faults have each ended by themselves before this.
      if (isMeasured) healMs.push(nowMs());
      return recording.clear(timeoutMs);
    },
  };
  return { target, clientFaults, memory, effects, commands, healMs, listeners };
}

function withCrashLimit(memory: MemoryBudget, plan: RunPlan, system: SystemFace, cluster: Cluster): MemoryBudget {
  const { isBack } = cluster.faults;
  if (isBack === undefined || !isServerSystem(system)) return memory;
  const own = roleGroups(system, plan).filter(({ nodes }) => !nodes.some((node) => neededBy(system).includes(node)));
  const limit = crashLimit(system, own, isBack);
  cluster.onEvent(({ kind, node }) => (kind === 'start' ? limit.onStart(node) : undefined));
  return { ...memory, spend: (nodes) => memory.spend(limit.spend(nodes)) };
}

/** An administrator's action may end long after its fault, which does not wait for it. */
function withActionResults(
  control: FaultControl,
  effects: Map<string, CheckResult>,
  commands: CommandWatch,
): FaultControl {
  const { beginAction } = control;
  if (beginAction === undefined) return control;
  return {
    ...control,
    beginAction(node, name) {
      const action = beginAction(node, name);
      commands.watch(name, node, action.started);
      action.started.then(
        () => effects.set(name, passedInRun),
        (error: unknown) => {
          if (isViolation(error)) effects.set(name, passedInRun);
          else if (!effects.has(name))
            effects.set(name, { status: 'not-checked', reason: `it was refused: ${messageOf(error)}` });
        },
      );
      return action;
    },
  };
}

export const longestRemovalMs = (faults: readonly FaultRecord[]): number =>
  faults
    .filter((fault) => isRemoval(primitiveFaultName(fault)))
    .reduce((most, { atMs, untilMs }) => Math.max(most, Math.round((untilMs ?? atMs) - atMs)), 0);
