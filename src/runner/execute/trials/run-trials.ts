/**
 * A run of trials: many short experiments on one running service. It ends early when enough trials are known to violate
 * a guarantee. Otherwise it ends as other runs do, with a check of progress and the final reads. The verdict is that of
 * the run's checkers on the whole history.
 */

import { random } from '../../../core/random.ts';
import { thread } from '../../../sim/thread.ts';
import type { DrawnSchedule, Trials } from '../../../store/plan.ts';
import { onThreads } from '../../../workloads/generator/threads.ts';
import { ownWorkload } from '../../../workloads/service/workload.ts';
import { FinalClients } from '../ending/final-clients.ts';
import type { Run } from '../run.ts';
import { optionsOf } from '../workload-options.ts';
import type { TrialClients } from './clients.ts';
import { trialFaults } from './faults.ts';
import { operationsSource } from './operations/source.ts';
import { lastingError, recovers, type NextCall } from './recovery.ts';
import { trialCaller } from './caller.ts';
import { playUnderDirectedLoad } from '../scenarios/play.ts';
import { isOk } from './source.ts';
import { trialMaker, type TrialParts } from './trial.ts';
import { isOfWorkload, workloadSource } from './workload-source.ts';
import { exitedNodes } from '../../check/bad-disk.ts';
import { beginFinalPhase, finalRetries } from '../ending/final-phase.ts';
import { untilAllServed } from '../ending/recovery.ts';
import type { Generator } from '../../../workloads/generator/generator.ts';

/** The time for leaders to be elected and pools to be filled. */
const warmUpMs = 1000;
/** No call is in flight and no fault in force during this pause between two trials. */
const betweenMs = 200;
/**
 * No trial begins after this many events beyond those of the idle service, such as heartbeats: the work of some services
 * grows with the number of their objects.
 */
const eventsMax = 25_000;
/** Nor after this many restarts, each of which costs as much as dozens of calls. */
const restartsMax = 12;
/** A trial goes on with further updates of its data. */
const followUpProbabilities = { afterFault: 0.75, afterRace: 0.25 } as const;

/** Resolves to the clients for the rest of the ending, or to null if the run has a violation that more calls could only hide. */
export async function runTrials(
  run: Run,
  trials: Trials,
  mix: DrawnSchedule['mix'],
  clients: TrialClients,
): Promise<FinalClients | null> {
  const { plan, watchers, underTest, scenarios } = run;
  const prng = random(plan.seed, 'trials');
  const options = optionsOf(run, mix);
  const { system, workload } = underTest;
  const promises = ownWorkload(system) === workload ? system.promises : undefined;
  // In some workloads each client reads each key, and trials at sites have many of both.
  const readers = scenarios === null ? plan.concurrency : plan.nodes.length;
  const follow = (reads: Generator): Promise<void> =>
    clients.follow(onThreads((one) => one !== 'nemesis' && one < readers, reads));
  const finalOptions = () => ({ ...options, lost: exitedNodes(run) });
  const finalReads = (keys: readonly string[]): Promise<void> => follow(workload.finalGenerator(finalOptions(), keys));
  const source =
    promises === undefined || scenarios !== null
      ? workloadSource(run, clients, options, prng)
      : operationsSource(run, promises, clients, finalReads, prng);
  const parts = { run, trials, clients, source, prng, faults: trialFaults(run, trials.faults, clients.sleep) };

  const end: EndOfTrials =
    scenarios !== null && isOfWorkload(source)
      ? { isViolated: await playUnderDirectedLoad({ ...parts, source }, scenarios) }
      : await makeTrials(parts);
  if (end.isViolated) return null;
  await checkProgress(parts, end.failing);
  // Each trial has had its own reads, and a service that is stuck would only fail the final ones thousands of times.
  if (promises !== undefined && (watchers.service.progress?.failure(run.time.nowMs()) ?? null) !== null) return null;
  await follow(beginFinalPhase(run, finalOptions(), source.unread([...watchers.keys.used])));
  const retries = finalRetries(run, options);
  if (retries !== null) await follow(retries);
  return new FinalClients(run, { follow, withCaller: (work) => work(trialCaller(parts)), options });
}

/** The liveness phase: with random calls on fresh data, or with the calls that are `failing`. */
async function checkProgress(parts: TrialParts, failing?: NextCall): Promise<void> {
  const { time, watchers, abort } = parts.run;
  const { progress } = watchers.service;
  if (progress === null || abort.signal.aborted) return;
  if (failing === undefined) await parts.source.begin(0);
  progress.begin(Math.ceil(time.nowMs()));
  const caller = trialCaller(parts, failing);
  await caller.load(() => progress.isOver(time.nowMs()));
  await untilAllServed(parts.run, caller);
}

/** Returns a function that counts the events from now on, less those at the rate of the warm-up's second half. */
async function warmUp({ run: { cluster, time }, clients }: TrialParts): Promise<() => number> {
  const events = (): number => cluster.events?.() ?? 0;
  await clients.sleep(warmUpMs / 2);
  const atHalf = events();
  await clients.sleep(warmUpMs / 2);
  const atEnd = events();
  const endMs = time.nowMs();
  const idlePerMs = (atEnd - atHalf) / (warmUpMs / 2);
  return () => events() - atEnd - idlePerMs * (time.nowMs() - endMs);
}

interface EndOfTrials {
  readonly isViolated: boolean;
  /** Makes the calls that keep failing. */
  readonly failing?: NextCall;
}

async function makeTrials(parts: TrialParts): Promise<EndOfTrials> {
  const { run, trials, clients, faults, source, prng } = parts;
  const { plan, cluster, history, played, abort } = run;
  const makeTrial = trialMaker(parts);
  const busyEvents = await warmUp(parts);
  // Each replica repeats the work of an update, and native threads take an event for each short sleep on the way.
  const isNative = (cluster.native?.() ?? null) !== null;
  const replicas = isNative && run.supports.failOver ? plan.nodes.length : 1;
  const isOver = (): boolean =>
    abort.signal.aborted ||
    run.cutoff.record !== null ||
    source.isFull() ||
    busyEvents() > replicas * eventsMax ||
    faults.restarts() >= restartsMax;
  let violationsLeft = source.isIsolated ? trials.violations : 1;
  while (played.trialStartsMs.length < trials.count && !isOver()) {
    played.trialStartsMs.push(run.time.nowMs());
    run.hooks.onActivity?.({ text: `trial ${played.trialStartsMs.length} of ${trials.count}` });
    const from = history.length;
    const faultsBefore = faults.injected();
    const calls = await makeTrial();
    let after = await source.observe(calls);
    if (!after.some(isOk)) {
      if (!(await recovers(parts))) break;
      after = await source.observe(calls);
    }
    const hadFault = faults.injected() > faultsBefore;
    if (prng.next() < (hadFault ? followUpProbabilities.afterFault : followUpProbabilities.afterRace))
      after = [...after, ...(await source.followUp(calls))];
    if (!abort.signal.aborted && (await source.isViolated(from)) && --violationsLeft === 0) return { isViolated: true };
    const failing = faults.injected() > 0 ? await lastingError(parts, after) : null;
    if (failing !== null) return { isViolated: false, failing };
    await clients.sleep(betweenMs);
    thread.onProgress();
  }
  return { isViolated: false };
}
