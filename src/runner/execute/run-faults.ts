/** Sets up the nemesis of a run. Its faults stay within the system's budget, and each is recorded, so that the run can be replayed from a list. */

import { effectSampler } from '../../../nemesis/effects/sampler.ts';
import { memoryBudget, type MemoryBudget } from '../../../nemesis/selection/memory.ts';
import { Nemesis, type NemesisOptions } from '../../../nemesis/nemesis.ts';
import { recordingTarget, type RecordingTarget } from '../../../nemesis/target/records.ts';
import { interruptionsOf } from '../../../nemesis/faults/interruptions.ts';
import { nemesisTarget } from '../../../nemesis/target/target.ts';
import { primitiveFaultName, type FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import type { SystemFace } from '../../definitions/protocol.ts';
import { isServerSystem, neededBy } from '../../definitions/server.ts';
import type { Cluster, NodeEvent } from '../../cluster/cluster.ts';
import { type ListedSchedule, type RunPlan, drawnPart, scheduledFaults } from '../../store/plan.ts';
import { administered } from '../../workloads/protocol-client.ts';
import type { InjectedFaults } from '../check/finished-run.ts';
import type { RunSetup } from '../watch/run-setup.ts';
import type { Recorder } from './recorder.ts';
import type { ClientControl } from '../../../nemesis/fault.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { passedInRun, type CheckResult } from '../../../checkers/checks.ts';
import type { FaultControl } from '../../cluster/faults.ts';
import { messageOf } from '../../core/errors.ts';
import { isRemoval } from '../../../nemesis/scenarios/context.ts';
import { traitorsOf } from '../plan/planned-faults.ts';
import { CommandWatch } from '../watch/commands.ts';
import { crashLimit } from '../../../nemesis/selection/crash-limit.ts';
import { isViolation } from '../../definitions/fault-commands.ts';
import { roleGroups } from '../../definitions/groups.ts';
import { withFaultEvents, type FaultListener } from '../../../nemesis/activities/fault-events.ts';
import { nodeCallsWatch, type NodeCallsWatch } from '../watch/node-calls.ts';

export interface RunFaults extends InjectedFaults {
  readonly nemesis: Nemesis;
  /** Tracks which nodes have lost their state. */
  readonly memory: MemoryBudget;
  readonly effects: Map<string, CheckResult>;
  /** When all faults were healed, in ms since the test started. */
  readonly healMs: number[];
  /** Measures the faults with `actsAs`. */
  readonly nodeCalls: NodeCallsWatch | null;
  /** Each is told when a fault begins or ends. */
  readonly listeners: FaultListener[];
  /** The faults injected so far, and the times of healing. */
  listed(): Pick<ListedSchedule, 'faults' | 'healMs'>;
}

interface Parts {
  readonly clients: ClientControl;
  readonly recorder: Recorder;
  readonly signal: AbortSignal;
  /** Gets the violations that the commands of the user's faults report. */
  readonly onViolation: (event: NodeEvent) => void;
}

export function runFaults(run: RunSetup, { clients, recorder, signal, onViolation }: Parts): RunFaults {
  const { plan, underTest, cluster, rules, scenarios, time } = run;
  const { nowMs } = time;
  const state: FaultState = {
    healMs: [],
    memory: memoryBudget(underTest.system.budget, plan.nodes.length),
    effects: new Map(),
    commands: new CommandWatch(nowMs),
    listeners: [],
    nodeCalls: nodeCallsWatch(run),
  };
  const { healMs, commands } = state;
  commands.onViolation = (name, node, detail) =>
    onViolation({ kind: 'violation', name, node, detail, at: cluster.clock.now() });
  const target = faultTarget(run, state, clients);
  const measures = rules.measuresFaults;
  // Only scenarios have faults that can't wait for a measurement.
  const sampler =
    measures && scenarios !== null ? effectSampler(target, cluster.faults, () => healMs.length > 0) : undefined;
  const record = nemesisRecorder(recorder, nowMs);
  return {
    ...state,
    target,
    nemesis: new Nemesis({ target, kinds: underTest.faults, measures, sampler, nowMs, record, signal }),
    listed() {
      const byzantine = Object.entries(traitorsOf(plan)).map(([node, traitor]): FaultRecord => {
        return { kind: 'byzantine', node, traitor, atMs: 0, untilMs: null };
      });
      return { faults: [...byzantine, ...target.records()], healMs };
    },
  };
}

/** Writes all operations of the nemesis. */
const nemesisRecorder =
  (recorder: Recorder, nowMs: () => number): NemesisOptions['record'] =>
  (f, invoked) => {
    const nowNs = (): number => Math.round(nowMs() * 1e6);
    const invocation = recorder.invoke(
      { type: 'invoke', process: 'nemesis', f, value: invoked, time: nowNs() },
      nowNs(),
    );
    return (value, error) =>
      void recorder.complete(invocation, { type: 'info', value, ...omitUndefined({ error }) }, nowNs());
  };

type FaultState = Omit<RunFaults, 'nemesis' | 'target' | 'listed'>;

/** What every fault goes through: it is recorded, merged with the other active ones, and then applied to the cluster. */
function faultTarget(
  { plan, underTest, cluster, time }: RunSetup,
  state: FaultState,
  clients: ClientControl,
): RecordingTarget {
  const { system } = underTest;
  const { healMs, memory, effects, commands, listeners, nodeCalls } = state;
  const control = withFaultEvents(withActionResults(administered(cluster), effects, commands), listeners);
  const merging = nemesisTarget(control, withCrashLimit(memory, plan, system, cluster), clients, system.maxClockSkewMs);
  const recording = recordingTarget(merging, time.startMs);
  return {
    ...recording,
    ...(nodeCalls && { callsAt: nodeCalls.callsAt }),
    watchCommand: (name, node, result) => commands.watch(name, node, result),
    // The faults with which another, such as an upgrade, may interrupt its own work.
    strikes: interruptionsOf(recording, {
      selected: [...(drawnPart(plan).asked ?? []), ...scheduledFaults(plan).map(({ kind }) => kind)],
      nodes: cluster.nodes.filter((node) => !neededBy(system).includes(node)),
      system,
    }),
    clear(timeoutMs) {
      healMs.push(time.nowMs());
      return recording.clear(timeoutMs);
    },
  };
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
