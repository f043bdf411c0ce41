/**
 * The schedule of a run of trials: many short experiments on one running service, or scenarios under a directed load. It ends
 * at a violation, which more calls could only hide. The verdict is that of the run's checkers on the whole history.
 */

import { random } from '../../../core/random.ts';
import type { DrawnSchedule, Trials } from '../../../store/plan.ts';
import { ownWorkload } from '../../../workloads/service/workload.ts';
import { exitedNodes } from '../../check/bad-disk.ts';
import { untilAllServed } from '../ending/recovery.ts';
import type { Run } from '../run.ts';
import { playUnderDirectedLoad } from '../scenarios/play.ts';
import { trialFaults } from '../trials/faults.ts';
import { loadInRounds } from '../trials/load.ts';
import { makeTrials, type EndOfTrials } from '../trials/make-trials.ts';
import { operationsSource } from '../trials/operations/source.ts';
import type { NextCall } from '../trials/recovery.ts';
import { watchSteps } from '../trials/steps.ts';
import type { TrialParts } from '../trials/trial.ts';
import { isOfWorkload, workloadSource } from '../trials/workload-source.ts';
import { optionsOf } from '../workload-options.ts';
import type { Schedule } from './schedule.ts';

export function trialsSchedule(run: Run, trials: Trials, mix: DrawnSchedule['mix']): Schedule {
  const { plan, clients, watchers, scenarios, time } = run;
  const { system, workload } = run.underTest;
  const prng = random(plan.seed, 'trials');
  const options = optionsOf(run, mix);
  const finalOptions = () => ({ ...options, lost: exitedNodes(run) });
  const promises = ownWorkload(system) === workload ? system.promises : undefined;
  const source =
    promises === undefined || scenarios !== null
      ? workloadSource(run, clients, options, prng)
      : operationsSource(
          run,
          promises,
          clients,
          (keys) => clients.run(workload.finalGenerator(finalOptions(), keys)),
          prng,
        );
  const parts = { run, trials, clients, source, prng, faults: trialFaults(run, trials.faults) };
  let end: EndOfTrials = { isViolated: false };
  watchSteps(run);
  return {
    load: loadInRounds(parts),
    async injectFaults() {
      end =
        scenarios !== null && isOfWorkload(source)
          ? { isViolated: await playUnderDirectedLoad({ ...parts, source }, scenarios) }
          : await makeTrials(parts);
      return !end.isViolated;
    },
    // Each trial has ended its faults.
    lasting: null,
    async recover() {
      await checkProgress(parts, end.failing);
      // Each trial has had its own reads, and a service that is stuck would only fail the final ones thousands of times.
      return promises === undefined || (watchers.service.progress?.failure(time.nowMs()) ?? null) === null;
    },
    finalPhase: () => ({
      options: finalOptions(),
      keys: source.unread([...watchers.keys.used]),
      // In some workloads each client reads each key, and scenarios have many of both.
      readers: scenarios === null ? plan.concurrency : plan.nodes.length,
    }),
  };
}

/** The liveness phase: with random calls on fresh data, or with the calls that are `failing`. */
async function checkProgress(parts: TrialParts, failing?: NextCall): Promise<void> {
  const { time, watchers, abort } = parts.run;
  const { progress } = watchers.service;
  if (progress === null || abort.signal.aborted) return;
  if (failing === undefined) await parts.source.begin(0);
  progress.begin(Math.ceil(time.nowMs()));
  const load = loadInRounds(parts, failing);
  await load.until(() => progress.isOver(time.nowMs()));
  await untilAllServed(parts.run, load);
}
