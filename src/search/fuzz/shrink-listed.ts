/** Shrinks a plan by running its candidates in the simulator, in this thread. */

import { threadCpuUsage } from 'node:process';
import { survivesTraitors } from '../../../nemesis/selection/shares.ts';
import { isSiteHold, type FaultRecord } from '../../../nemesis/target/troubles.ts';
import type { Outcome } from '../../runner/execute-plan.ts';
import type { Subject } from '../../runner/extensions.ts';
import { checkOf, kindOfClass, leadingWith, isOfClass } from '../../runner/failures.ts';
import { ReferenceInstance } from '../../runner/races/instance.ts';
import { abilitiesOfPlan, abilitiesOfSystem } from '../../runner/abilities.ts';
import { lateAttemptsOf } from '../../runner/replication/majority-progress.ts';
import { traitorsOf } from '../../runner/run-faults.ts';
import { thread } from '../../sim/os/isolation/thread.ts';
import type { RunPlan } from '../../store/plan.ts';
import type { ListedPlan } from '../shrink/edits.ts';
import { evidenceOf } from '../shrink/focus.ts';
import { clusterPasses, protocolPasses, servicePasses, testCommandPasses } from '../shrink/passes.ts';
import {
  digestOf,
  shrinkPlan,
  type Pass,
  type ShrinkPlanOptions,
  type ShrinkProgress,
  type ShrunkPlan,
} from '../shrink/shrinker.ts';
import { withNamedHolds } from './name-holds.ts';
import { simulate } from './simulate.ts';
import { harmsOneNode } from '../../runner/bad-disk.ts';

export interface ShrinkListedOptions {
  /** CPU time, so that a busy machine gets as far as an idle one. */
  readonly budgetMs: number;
  /** Called with each smaller schedule on the way. */
  readonly onProgress: (progress: ShrinkProgress, smallest: ShrunkPlan) => void;
  readonly signal?: AbortSignal | undefined;
}

/** What shrinking needs of a failing run. */
export type FailingRun = Pick<Outcome, 'listed' | 'history' | 'verdicts' | 'trialStartsMs'> & {
  readonly elections?: Outcome['elections'];
  readonly sites?: Outcome['sites'];
  readonly confirmed?: ReadonlyMap<string, FailingRun>;
};

/** The CPU time of this thread so far, with that of the Linux programs that it has simulated. */
export function threadCpuMs(): number {
  const { user, system } = threadCpuUsage();
  return (user + system) / 1000 + thread.programsCpuMs;
}

/** Shrinks a run to the smallest schedule that still shows a failure of this class, and records the failure in it. */
export async function shrinkListed(
  failing: FailingRun,
  subject: Subject,
  failure: string,
  { budgetMs, onProgress, signal }: ShrinkListedOptions,
): Promise<ShrunkPlan> {
  const { system } = subject;
  const run = failing.confirmed?.get(failure) ?? failing;
  // The minimal schedule is judged in full when it is stored.
  const races = ['races', 'atomicity'].includes(checkOf(failure)) ? 'unconfirmed' : 'skip';
  /** With fewer nodes, a system tolerates fewer Byzantine ones. */
  const isFair = (candidate: RunPlan): boolean =>
    survivesTraitors(system.budget, Object.keys(traitorsOf(candidate)), candidate.nodes);
  /** The reason of the last failing schedule, which is the smallest so far. */
  let reason = '';
  const found = (plan: ShrunkPlan['plan']): ShrunkPlan['plan'] => ({ ...plan, found: { failure, reason } });
  const reference = new ReferenceInstance();
  const listed = run.listed();
  let latest = { plan: listed, run };
  const replicas = checkOf(failure) === 'replicas-agree' ? {} : ({ replicas: 'skip' } as const);
  const injected = new Map<string, readonly FaultRecord[]>();
  const lateAttempts = ({ verdicts }: FailingRun): number => lateAttemptsOf(verdicts[checkOf(failure)]);
  const options: ShrinkPlanOptions = {
    injectedBy: async (plan) => injected.get(digestOf(plan)) ?? probeHolds(plan, subject),
    async classesOf(candidate) {
      // A compose project always has all its services.
      const hasOtherServices = !abilitiesOfSystem(system).chooseSize && candidate.nodes.join() !== listed.nodes.join();
      if (hasOtherServices || !isFair(candidate) || !harmsOneNode(candidate, listed)) return [];
      // A candidate whose run breaks does not count as failing.
      const outcome = await simulate(candidate, subject, { races, reference, ...replicas }).catch(() => null);
      if (hasSiteHolds(candidate)) injected.set(digestOf(candidate), outcome?.injected() ?? []);
      const same = outcome?.failures.find((each) => isOfClass(each, failure));
      if (outcome === null || same === undefined) return [];
      // Even a correct system may fail the one or two updates that shrinking would leave of an outage.
      if (lateAttempts(outcome) < lateAttempts(run)) return [];
      reason = same.reason;
      latest = { plan: candidate, run: outcome };
      return [failure];
    },
    evidence() {
      const verdict = leadingWith(failure, latest.run.verdicts)[checkOf(failure)];
      return { ...evidenceOf(latest.plan as ListedPlan, latest.run, verdict), elections: latest.run.elections ?? [] };
    },
    failure,
    // Only drawn settings may be removed; the user chose the others.
    settings: Object.keys(system.variations),
    budgetMs,
    now: () => (signal?.aborted === true ? Infinity : threadCpuMs()),
    onProgress: (progress, plan) => onProgress(progress, { plan: found(plan), runs: progress.runs, isMinimal: false }),
  };
  const passes = passesFor(subject, listed, run);
  const { plan, ...rest } = await shrinkPlan(withOpenEnd(listed, subject, failure), passes, options).finally(() =>
    reference.stop(),
  );
  return { plan: found(await withNamedHolds(plan, subject, injected.get(digestOf(plan)))), ...rest };
}

const countSiteHolds = ({ course }: RunPlan): number =>
  course.kind === 'listed' ? course.faults.filter(isSiteHold).length : 0;
const hasSiteHolds = (plan: RunPlan): boolean => countSiteHolds(plan) > 0;

/** Runs the plan only until all its holds are reached. */
async function probeHolds(plan: RunPlan, subject: Subject): Promise<readonly FaultRecord[]> {
  const reached = new AbortController();
  let left = countSiteHolds(plan);
  const afterHold = (): void => {
    if (--left === 0) reached.abort();
  };
  const outcome = await simulate(plan, subject, { replicas: 'skip', signal: reached.signal, afterHold }).catch(
    () => null,
  );
  return outcome?.injected() ?? [];
}

function passesFor(subject: Subject, plan: RunPlan, { trialStartsMs, sites }: FailingRun): readonly Pass[] {
  const can = abilitiesOfPlan(plan, subject);
  if (!can.runPrograms) return protocolPasses;
  if (!can.observeService) return testCommandPasses;
  if (hasSiteHolds(plan)) return clusterPasses;
  const hasCallTrials = trialStartsMs.length > 0 && !sites;
  return can.failOver && !hasCallTrials ? clusterPasses : servicePasses;
}

/** Keeps the final reads out of shrinking: even a correct system would fail if it had no time to finish its work. */
export function withOpenEnd(plan: RunPlan, { workload }: Subject, failure: string): RunPlan {
  const isLast = workload.settledFor?.(checkOf(failure), kindOfClass(failure)) ?? null;
  if (isLast === null || plan.course.kind !== 'listed') return plan;
  const operations = plan.course.operations.filter((operation) => !isLast(operation));
  return { ...plan, course: { ...plan.course, operations, settles: true } };
}
