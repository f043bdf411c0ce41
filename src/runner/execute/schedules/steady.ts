/** The schedule of a test, and of a campaign's run without trials: a steady load of operations, with faults beside it. */

import { any, clients, lift, nemesis as onNemesis, phases, scheduled } from '../../../workloads/generator/index.ts';
import type { Generator } from '../../../workloads/generator/generator.ts';
import { gated } from '../../../workloads/generator/gate.ts';
import { baseName, faultStep } from '../../../history/nemesis-record.ts';
import { plannedFaults, type DrawnSchedule } from '../../../store/plan.ts';
import { finalReads } from '../ending/final-phase.ts';
import { callable, loadOf } from '../load.ts';
import type { WorkloadOptions } from '../../../workloads/workload.ts';
import { choosesCalls } from '../ending/caller.ts';
import { asksServers, learnWhoServes } from '../ending/first-calls.ts';
import { SteadyCaller } from '../ending/steady-caller.ts';
import { inBackground, steadyEnding } from '../ending/steady-ending.ts';
import { EvidenceKeys, mayHideLoss } from '../evidence-keys.ts';
import type { Run } from '../run.ts';
import { playUnderSteadyLoad } from '../scenarios/play.ts';
import { readBack, type ReadBack } from '../scenarios/read-back.ts';
import { withConflictingUpdates } from '../../../workloads/contention.ts';
import { withFinalConflicts } from '../../../workloads/final-conflicts.ts';
import { optionsOf } from '../workload-options.ts';
import { unless, sleepUntil, heal } from './generators.ts';

/** The share of reads of the other clients, when some only read. */
const readsOfWriters = 0.2;

export interface SteadySchedule {
  /** All operations and faults up to the final reads. */
  readonly generator: Generator;
  /** Makes the single calls that the ending chooses. */
  readonly caller: SteadyCaller;
}

export function steadySchedule(run: Run, schedule: DrawnSchedule): SteadySchedule {
  const options = run.scenarios === null ? optionsOf(run, schedule.mix) : withReaders(run, schedule.mix);
  const reads = readBack(run, options);
  const caller = callerOf(run, schedule, options, reads);
  const { healAtMs, gate } = steadyEnding(run, schedule, caller);
  const faults = faultsUntil(run, schedule, healAtMs, reads, caller);
  const loadUntilRecovered = quietable(run, schedule, gated(gate, caller.generator()));
  // One generator has all phases, since the clients go on calling from one to the next.
  const generator = phases(
    any(clients(loadUntilRecovered), onNemesis(phases(...faults, healing(run, healAtMs)))),
    // In a campaign, some faults last through the recovery, so a second healing follows it.
    ...(run.kind.name === 'campaign' ? [onNemesis(lift([heal]))] : []),
    finalReads(run, options),
  );
  return { generator, caller };
}

/** The workload's operations, at the plan's rate. */
function callerOf(run: Run, schedule: DrawnSchedule, options: WorkloadOptions, reads: ReadBack): SteadyCaller {
  const load = callable(run, reads.withoutRetired(loadOf(run, options)));
  const overlapping = schedule.hasConflictingUpdates === true ? withConflicts(run, load) : load;
  const evidence = new EvidenceKeys(run);
  const operations = withEndingKeys(run, schedule, overlapping, evidence);
  const caller = new SteadyCaller(run, run.scenarios === null ? operations : reads.within(operations), schedule.rate);
  // A campaign makes up for its misses by the number of its faults.
  if (run.kind.name === 'test' && run.supports.runPrograms && choosesCalls(run))
    run.faults.removals.around = (kind, begin) => evidence.writeAround(caller, kind, begin);
  return caller;
}

/** What the nemesis does before the healing, one phase after the other. */
function faultsUntil(
  run: Run,
  schedule: DrawnSchedule,
  healAtMs: number,
  reads: ReadBack,
  caller: SteadyCaller,
): readonly Generator[] {
  const { plan, scenarios, cutoff, time, faults } = run;
  if (scenarios !== null) return [sleepUntil(playUnderSteadyLoad(run, scenarios, schedule, reads, caller))];
  // A kill that waits for a trigger delays later faults, which must not outlast the fault period.
  const mayBeLate = (plan.simulator.process?.killWaitMs ?? 0) > 0;
  const isOver = (): boolean => cutoff.record !== null || (mayBeLate && time.nowMs() >= healAtMs);
  const timedFaults = unless(isOver, faults.nemesis.generator(healAtMs));
  // The timed faults of a campaign may be meant for the first election, so they don't wait.
  if (run.kind.name !== 'test' || !asksServers(run)) return [timedFaults];
  return [sleepUntil(inBackground(run, () => learnWhoServes(run, caller, healAtMs / 4))), timedFaults];
}

/** Lets the fault `quiet` silence the clients. */
function quietable({ faults }: Run, { schedule }: DrawnSchedule, calls: Generator): Generator {
  if (!schedule.some(({ kind }) => kind === 'quiet')) return calls;
  return gated(() => (faults.clientFaults.isQuiet() ? 'shut' : 'open'), calls);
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
function withReaders(run: Run, mix: DrawnSchedule['mix']): WorkloadOptions {
  const { concurrency, nodes } = run.plan;
  const options = optionsOf(run, mix);
  const isMixed = options.mix?.readers !== undefined || options.mix?.reads !== undefined;
  if (isMixed || concurrency < 2 * nodes.length || run.underTest.workload.mixes?.includes('readers') !== true)
    return options;
  return { ...options, mix: { ...mix, reads: readsOfWriters }, firstReader: concurrency - nodes.length };
}

function withConflicts({ plan, underTest, history }: Run, operations: Generator): Generator {
  const { contention } = underTest.workload;
  if (contention === undefined) return operations;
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
  return withConflictingUpdates({ contention, nodes: plan.nodes.length, faults }, operations);
}

/** Ends keys with conflicting updates, or leaves them alone after a fault. */
function withEndingKeys(
  run: Run,
  schedule: DrawnSchedule,
  operations: Generator,
  { isRetired }: EvidenceKeys,
): Generator {
  const { plan, underTest, requirements, scenarios } = run;
  const { finalConflicts } = underTest.workload;
  // The phases of an upgrade retire keys by their names.
  if (finalConflicts === undefined || scenarios?.hasVersionPhases === true) return operations;
  // Without a conflict, a key says little about convergence.
  if (requirements.isConvergence)
    return schedule.hasConflictingUpdates
      ? withFinalConflicts(finalConflicts, plan.nodes.length, operations)
      : operations;
  if (!mayHideLoss(run) || plannedFaults(plan).length === 0) return operations;
  return withFinalConflicts({ updates: [] }, plan.nodes.length, operations, isRetired);
}
