/** The schedule of a test, and of a campaign's run without trials: a steady load of operations, with faults beside it. */

import type { Pause } from '../../../../nemesis/background.ts';
import { isRemoval } from '../../../../nemesis/scenarios/context.ts';
import { playSchedule } from '../../../../nemesis/timed.ts';
import { baseName, faultStep } from '../../../history/nemesis-record.ts';
import { plannedFaults, type DrawnSchedule } from '../../../store/plan.ts';
import { withConflictingUpdates } from '../../../workloads/contention.ts';
import { withFinalConflicts } from '../../../workloads/final-conflicts.ts';
import type { Generator } from '../../../workloads/generator/generator.ts';
import type { WorkloadOptions } from '../../../workloads/workload.ts';
import { choosesCalls } from '../clients/requests.ts';
import { SteadyLoad } from '../clients/steady-load.ts';
import { wholeFinalPhase } from '../ending/final-phase.ts';
import { learnWhoServes } from '../ending/first-calls.ts';
import { periodOf, recoverUnderLoad } from '../ending/steady-ending.ts';
import { EvidenceKeys, mayHideLoss } from '../evidence-keys.ts';
import { callable, loadOf } from '../load.ts';
import type { Run } from '../run.ts';
import { playUnderSteadyLoad } from '../scenarios/play.ts';
import { ReadBack } from '../scenarios/read-back.ts';
import { optionsOf } from '../workload-options.ts';
import type { Schedule } from './schedule.ts';
import { LoadRows } from '../clients/load-rows.ts';
import { ThreadChoice } from '../clients/thread-choice.ts';

/** The share of reads of the other clients, when some only read. */
const readsOfWriters = 0.2;

export function steadySchedule(run: Run, drawn: DrawnSchedule): Schedule {
  const { scenarios, time } = run;
  const options = scenarios === null ? optionsOf(run, drawn.mix) : withReaders(run, drawn.mix);
  const threads = new ThreadChoice(run, drawn.rate);
  const load = steadyLoadOf(run, drawn, options, run.supports.varyLoad ? threads : undefined);
  const rows = new LoadRows(run, load, threads);
  const period = periodOf(run, drawn);
  const pause = pauseUntilCutoff(run);
  return {
    load,
    async injectFaults() {
      if (scenarios === null) await playTimed(run, load, drawn, period.healAtMs);
      else await playUnderSteadyLoad(run, scenarios, { load, rows, pause, readBack: new ReadBack(run, load, options) });
      await pause(period.healAtMs - time.nowMs());
      return true;
    },
    lasting: drawn.lasting,
    async recover() {
      rows.stop();
      await recoverUnderLoad(run, load, period);
      return true;
    },
    finalPhase: () => wholeFinalPhase(run, options),
  };
}

/** The workload's operations, at the plan's rate. */
function steadyLoadOf(run: Run, drawn: DrawnSchedule, options: WorkloadOptions, threads?: ThreadChoice): SteadyLoad {
  const calls = callable(run, loadOf(run, options));
  const overlapping = drawn.hasConflictingUpdates === true ? withConflicts(run, calls) : calls;
  const evidence = new EvidenceKeys(run);
  const load = new SteadyLoad(run, withEndingKeys(run, drawn, overlapping, evidence), drawn.rate, threads);
  // A campaign makes up for its misses by the number of its faults.
  if (run.kind.name === 'test' && run.supports.runPrograms && choosesCalls(run))
    run.faults.nemesis.aroundStart = (kind, start) =>
      isRemoval(kind) ? evidence.writeAround(load, kind, start) : start();
  return load;
}

/** The faults end when the run does, and when it is cut short. */
function pauseUntilCutoff({ clients, cutoff }: Run): Pause {
  const isOver = (): boolean => clients.hasEnded() || cutoff.record !== null;
  return (ms) => clients.until(isOver, ms).then(() => !isOver());
}

async function playTimed(run: Run, load: SteadyLoad, { schedule }: DrawnSchedule, healAtMs: number): Promise<void> {
  const { plan, kind, faults, time } = run;
  const { nowMs } = time;
  // The timed faults of a campaign may be meant for the first election, so they don't wait.
  if (kind.name === 'test') await learnWhoServes(run, load, healAtMs / 4);
  // A kill that waits for a trigger delays later faults, which must not outlast the fault period.
  const limitMs = (plan.simulator.process?.killWaitMs ?? 0) > 0 ? healAtMs : Infinity;
  const pauseOfRun = pauseUntilCutoff(run);
  const pause: Pause = async (ms) => (await pauseOfRun(Math.min(ms, limitMs - nowMs()))) && nowMs() < limitMs;
  await playSchedule(faults.nemesis, schedule, { nowMs, pause, untilMs: healAtMs });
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
