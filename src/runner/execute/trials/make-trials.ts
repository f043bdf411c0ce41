/** Makes one trial after the other, until the run has had enough, or enough of them have violated a guarantee. */

import { thread } from '../../../sim/thread.ts';
import { lastingError, recovers, type NextCall } from './recovery.ts';
import { isOk } from './source.ts';
import { trialMaker, type TrialParts } from './trial.ts';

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

export interface EndOfTrials {
  readonly isViolated: boolean;
  /** Makes the calls that keep failing. */
  readonly failing?: NextCall;
}

export async function makeTrials(parts: TrialParts): Promise<EndOfTrials> {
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
