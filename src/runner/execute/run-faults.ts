/**
 * The faults of a running test. The nemesis injects those that a plan schedules by kind; those that it lists one by one
 * bypass the nemesis. All stay within the system's fault budget, and each is recorded, so that the run can be replayed
 * from a list.
 */

import { effectSampler } from '../../../nemesis/effects/sampler.ts';
import { traitorsIn } from '../../../nemesis/faults/byzantine.ts';
import type { FaultKind } from '../../../nemesis/fault.ts';
import { memoryBudget } from '../../../nemesis/selection/memory.ts';
import { makeNemesis, type Nemesis } from '../../../nemesis/nemesis.ts';
import { begin, recordingTarget, type RecordingTarget } from '../../../nemesis/target/records.ts';
import { strikesOf } from '../../../nemesis/faults/strikes.ts';
import { nemesisTarget } from '../../../nemesis/target/target.ts';
import { isSiteHold, troubleName, type AnyTrouble, type FaultRecord } from '../../../nemesis/target/troubles.ts';
import type { NodeId, SystemFace } from '../../../systems/protocol.ts';
import { neededBy } from '../../../systems/server.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type ListedCourse, type RunPlan, isTimed, reactiveOf } from '../../store/plan.ts';
import { administered } from '../../workloads/protocol-client.ts';
import { MortalClients } from './interpreter.ts';
import type { CheckResult } from '../../../checkers/checks.ts';
import type { FaultControl } from '../../cluster/faults.ts';
import { messageOf } from '../../core/errors.ts';
import { isRemoval } from '../../../nemesis/scenarios/stage.ts';

export function runFaults(
  plan: RunPlan,
  { system, faults: kinds }: { readonly system: SystemFace; readonly faults: readonly FaultKind[] },
  cluster: Cluster,
  { startMs, nowMs }: { readonly startMs: () => number; readonly nowMs: () => number },
) {
  const { course, nodes, concurrency } = plan;
  const { schedule, lasting } = course.kind === 'drawn' ? course : { schedule: [], lasting: [] };
  const isMeasured = isTimed(course);
  const healMs: number[] = [];
  /** Tracks which nodes have lost their state. */
  const memory = memoryBudget(system.budget, nodes.length);
  /** The clients, which faults may kill. */
  const mortals = new MortalClients(concurrency);
  /** By kind of fault, the results that the history does not show. */
  const effects = new Map<string, CheckResult>();
  const recorded = recordingTarget(
    nemesisTarget(notingActions(administered(cluster), effects), memory, mortals),
    startMs,
    // The listed plan of a reactive test has to give the same run. Timed tests keep the times of earlier releases.
    { waits: !isMeasured || (reactiveOf(plan) !== undefined && cluster.faults.capabilities.real !== true) },
  );
  const target: RecordingTarget = {
    ...recorded,
    strikes: strikesOf(recorded, {
      selected: course.kind === 'drawn' ? [...(course.asked ?? []), ...schedule.map(({ kind }) => kind)] : [],
      nodes: cluster.nodes.filter((node) => !neededBy(system).includes(node)),
      system,
    }),
    clear(timeoutMs) {
      // Measured faults have each ended by themselves before this.
      if (isMeasured) healMs.push(nowMs());
      return recorded.clear(timeoutMs);
    },
  };
  // Only scenarios have faults that can't wait for a measurement.
  const isSampled = isMeasured && reactiveOf(plan) !== undefined;
  const sampler = isSampled ? effectSampler(target, cluster.faults, () => healMs.length > 0) : undefined;
  const nemesis = makeNemesis(target, kinds, reactiveOf(plan) === undefined ? schedule : [], {
    measures: isMeasured,
    nowMs,
    sampler,
  });
  let heals = 0;
  const invoke: Nemesis['invoke'] = async (operation) => {
    if (operation.f !== 'heal') return nemesis.invoke(operation);
    if (!isMeasured) healMs.push(nowMs());
    const completion = await nemesis.invoke(operation);
    if (heals++ === 0) for (const trouble of lasting) await begin(trouble, target);
    return completion;
  };
  return {
    target,
    sampler,
    mortals,
    memory,
    effects,
    healMs,
    nemesis: { ...nemesis, invoke },
    /** The faults injected so far, and the times of healing. */
    listed(): Pick<ListedCourse, 'faults' | 'healMs'> {
      const traitors = Object.entries(traitorsOf(plan)).map(([node, traitor]): FaultRecord => {
        return { kind: 'byzantine', node, traitor, atMs: 0, untilMs: null };
      });
      return { faults: [...traitors, ...target.records()], healMs };
    },
  };
}

/** An administrator's action may end long after its fault, which does not wait for it. */
function notingActions(control: FaultControl, effects: Map<string, CheckResult>): FaultControl {
  const { beginAction } = control;
  if (beginAction === undefined) return control;
  return {
    ...control,
    beginAction(node, name) {
      const action = beginAction(node, name);
      action.started.then(
        () => effects.set(name, { status: 'passed' }),
        (error: unknown) => {
          if (!effects.has(name))
            effects.set(name, { status: 'not-checked', reason: `it was refused: ${messageOf(error)}` });
        },
      );
      return action;
    },
  };
}

export const longestRemovalMs = (faults: readonly FaultRecord[]): number =>
  faults
    .filter((fault) => isRemoval(troubleName(fault)))
    .reduce((most, { atMs, untilMs }) => Math.max(most, Math.round((untilMs ?? atMs) - atMs)), 0);

/** A hold that has ended without stopping a call, or whose site was not reached. */
export const isIdleHold = (record: FaultRecord): boolean =>
  isSiteHold(record)
    ? !('reachedMs' in record)
    : (record as AnyTrouble).kind === 'hold' && record.untilMs !== null && !('before' in record);

/** The Byzantine behaviour of each Byzantine node. */
export function traitorsOf({ course }: RunPlan): Readonly<Record<NodeId, string>> {
  if (course.kind === 'steps') return {};
  if (course.kind === 'drawn') return traitorsIn(course.schedule);
  return Object.fromEntries(
    course.faults.flatMap((fault) => (fault.kind === 'byzantine' ? [[fault.node, fault.traitor]] : [])),
  );
}
