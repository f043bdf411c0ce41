/** Shrinks a plan by running its candidates in the simulator, in this thread. */

import { threadCpuUsage } from 'node:process';
import { survivesTraitors } from '../../../../nemesis/selection/shares.ts';
import { isSiteHold, type FaultRecord } from '../../../../nemesis/target/primitive-faults.ts';
import { minorityOf } from '../../../../nemesis/topology.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import type { Outcome } from '../../../runner/execute/outcome.ts';
import { featuresOfPlan, featuresOfSystem } from '../../../runner/resolve/features.ts';
import { harmsOneNode } from '../../../runner/check/bad-disk.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import { failuresIn, checkOf, kindOfClass, leadingWith, isOfClass } from '../../../store/failures.ts';
import { ReferenceInstance } from '../../../runner/check/races/instance.ts';
import { lateAttemptsOf } from '../../../runner/watch/service/majority-progress.ts';
import { thread } from '../../../sim/thread.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { isListed, type ListedPlan } from '../../shrink/edits.ts';
import { evidenceOf, type Evidence } from '../../shrink/focus.ts';
import { hasDependentCalls, isRead, isUsersWorkload } from '../../../workloads/declared.ts';
import { keepsCalls, withCallsOf, withGeneratedCalls, withOwnFinalPhase } from './users-workload.ts';
import {
  clusterPasses,
  generatedPasses,
  prefixPasses,
  protocolPasses,
  servicePasses,
  testCommandPasses,
} from '../../shrink/passes.ts';
import { shortWaitsMs, withShortProgress } from '../../shrink/short-check.ts';
import { DoesNotFail, shrinkPlan, type Pass, type ShrinkProgress, type ShrunkPlan } from '../../shrink/shrinker.ts';
import { lastingSymptoms, shownSymptoms } from '../../shrink/symptoms.ts';
import { withNamedHolds } from './name-holds.ts';
import { simulate, type SimulateOptions } from '../execute/simulate.ts';
import { keepsCause, removeOtherFactors } from './keep-cause.ts';
import { traitorsOf } from '../../../runner/plan/planned-faults.ts';
import { crashOf } from '../../../runner/watch/crash-record.ts';
import { withoutFinalState } from '../../../runner/plan/rules.ts';
import { needsFinalState } from '../../../runner/check/final-state.ts';
import { invariantError } from '../../../core/errors.ts';
import type { Verdict } from '../../../../checkers/verdict.ts';
import { crashKind } from '../../../store/crashes.ts';
import { timeoutsOf } from '../../../runner/plan/timeouts.ts';

export interface ShrinkListedOptions {
  /** CPU time, so that a busy machine gets as far as an idle one. */
  readonly budgetMs: number;
  /** Called with each smaller schedule on the way. */
  readonly onProgress: (progress: ShrinkProgress, smallest: ShrunkPlan) => void;
  readonly signal?: AbortSignal | undefined;
}

/** What shrinking needs of a failing run. */
export type FailingRun = Pick<Outcome, 'listed' | 'history' | 'verdicts' | 'trialStartsMs'> &
  Partial<Pick<Outcome, 'elections' | 'sites' | 'startMs' | 'lastLines' | 'load'>> & {
    readonly confirmed?: ReadonlyMap<string, FailingRun>;
  };

/** The CPU time of this thread so far, with that of the Linux programs that it has simulated. */
export function threadCpuMs(): number {
  const { user, system } = threadCpuUsage();
  return (user + system) / 1000 + thread.programsCpuMs;
}

/**
 * Shrinks a run to the smallest schedule that still shows a failure of this class, and records the failure in it. After
 * `signal` has aborted, the result is the smallest schedule so far; without one, it rejects with the signal's reason.
 */
export async function shrinkListed(
  failing: FailingRun,
  underTest: SystemUnderTest,
  failure: string,
  options: ShrinkListedOptions,
): Promise<ShrunkPlan> {
  options.signal?.throwIfAborted();
  const run = failing.confirmed?.get(failure) ?? failing;
  const listed = run.listed();
  if (!isListed(listed)) throw new RangeError('only a listed plan can be shrunk');
  const { workload } = underTest;
  const from = (original: ListedPlan) => shrinkFrom({ listed, original, run }, underTest, failure, options);
  if (!isUsersWorkload(workload)) {
    const verdict = leadingWith(failure, run.verdicts)[checkOf(failure)];
    return from(withShrinkableEnd(withOpenEnd(listed, underTest, failure), underTest, verdict));
  }
  const settling = withOwnFinalPhase(listed, run);
  const attempts = [...(hasDependentCalls(workload) ? [withGeneratedCalls(settling, run)] : []), settling];
  for (const original of attempts) {
    try {
      return await from(original);
    } catch (thrown) {
      if (!(thrown instanceof DoesNotFail)) throw thrown;
    }
  }
  // The failure needs the final phase exactly as it was.
  return shrinkFrom(
    { listed, original: listed, run, passes: [(shrinker) => shrinker.confirm()] },
    underTest,
    failure,
    options,
  );
}

async function shrinkFrom(
  start: Start,
  underTest: SystemUnderTest,
  failure: string,
  { budgetMs, onProgress, signal }: ShrinkListedOptions,
): Promise<ShrunkPlan> {
  const { original, run } = start;
  const candidates = candidateRuns(start, underTest, failure);
  const found = (plan: ListedPlan): ListedPlan => ({
    ...candidates.withCallsMade(plan),
    found: { failure, reason: candidates.reasonOf(plan) },
  });
  const usual = passesFor(underTest, original, run);
  const passes = start.passes ?? (usual === prefixPasses ? usual : [removeOtherFactors(underTest), ...usual]);
  const { plan, ...rest } = await shrinkPlan(original, passes, {
    ...candidates,
    classesOf(candidate, waitMs) {
      if (candidate === original) signal?.throwIfAborted();
      return candidates.classesOf(candidate, waitMs);
    },
    failure,
    // Only drawn settings may be removed; the user chose the others.
    settings: Object.keys(underTest.system.variations),
    budgetMs,
    now: () => (signal?.aborted === true ? Infinity : threadCpuMs()),
    onProgress: (progress, { plan, fallback, ...rest }) =>
      onProgress(progress, { ...rest, plan: found(plan), ...(fallback && { fallback: found(fallback) }) }),
  }).finally(candidates.stop);
  if (plan === original) signal?.throwIfAborted();
  return { plan: await withNamedHolds(found(plan), underTest, candidates.injectedIn(plan)), ...rest };
}

const isStall = (failure: string): boolean => checkOf(failure) === 'progress' && kindOfClass(failure) === 'no-progress';
const isDisagreement = (failure: string): boolean => checkOf(failure) === 'replicas-agree';

/** How long the final check of servers waits before it reports this failure. Null if the failure does not come from one. */
function finalWaitMs(plan: RunPlan, { system }: SystemUnderTest, failure: string): number | null {
  if (!featuresOfSystem(system).runPrograms) return null;
  if (isStall(failure)) return plan.progress?.settleMs ?? null;
  const { replicasMs, grace } = timeoutsOf(system);
  return isDisagreement(failure) ? grace.settling * replicasMs : null;
}

/** A smaller cluster tolerates fewer nodes that stay faulty. With too many of them, a correct system stalls too. */
function keepsQuorum({ nodes, progress }: RunPlan, original: RunPlan, { system }: SystemUnderTest): boolean {
  if (progress === null || nodes.length === original.nodes.length) return true;
  return nodes.length - progress.quorum.length <= (system.budget?.progress ?? minorityOf)(nodes.length);
}

interface Start {
  readonly run: FailingRun;
  readonly listed: ListedPlan;
  /** The plan that is shrunk, which may lack the final reads. */
  readonly original: ListedPlan;
  /** In place of those for its system and workload. */
  readonly passes?: readonly Pass[];
}

/** Runs the candidates for a failure, and remembers what they have shown. */
function candidateRuns({ run, listed, original }: Start, underTest: SystemUnderTest, failure: string) {
  const { system } = underTest;
  const { elections = [], startMs = 0 } = run;
  const isCluster = passesFor(underTest, original, run) === clusterPasses;
  const fullMs = finalWaitMs(original, underTest, failure);
  const waitsMs = fullMs === null || !isCluster ? [] : shortWaitsMs(original, { elections, startMs }, fullMs);
  let symptoms = fullMs === null ? [] : lastingSymptoms(original, run, waitsMs[0] ?? fullMs / 2);
  const reference = new ReferenceInstance();
  const reasons = new WeakMap<RunPlan, string>();
  const made = new WeakMap<RunPlan, ListedPlan>();
  const hasKnownCalls = isUsersWorkload(underTest.workload) ? keepsCalls(original) : () => true;
  const evidence = new WeakMap<RunPlan, Evidence>();
  const injected = new WeakMap<RunPlan, readonly FaultRecord[]>();

  const evidenceIn = (plan: ListedPlan, outcome: FailingRun): Evidence => ({
    ...evidenceOf(plan, outcome, leadingWith(failure, outcome.verdicts)[checkOf(failure)], underTest.workload.reads),
    elections: outcome.elections ?? [],
    isStall: isCluster && isStall(failure),
  });
  const firstEvidence = evidenceIn(listed, run);
  const lateAttempts = ({ verdicts }: FailingRun): number => lateAttemptsOf(verdicts[checkOf(failure)]);
  const hasInvariantError = failuresIn(run.verdicts).some(
    (one) => isOfClass(one, failure) && one.reason.includes(invariantError),
  );
  const isAllowed = (candidate: ListedPlan): boolean =>
    // A compose project always has all its services.
    (featuresOfSystem(system).chooseSize || candidate.nodes.join() === original.nodes.join()) &&
    // With fewer nodes, a system tolerates fewer Byzantine ones.
    survivesTraitors(system.budget, Object.keys(traitorsOf(candidate)), candidate.nodes) &&
    (checkOf(failure) !== 'progress' || keepsQuorum(candidate, original, underTest)) &&
    harmsOneNode(candidate, original) &&
    hasKnownCalls(candidate);

  async function classesOf(candidate: ListedPlan, waitMs: number | undefined): Promise<readonly string[]> {
    if (!isAllowed(candidate)) return [];
    const plan = waitMs !== undefined && isStall(failure) ? withShortProgress(candidate, waitMs) : candidate;
    const hasty = waitMs !== undefined && isDisagreement(failure) && { replicas: { timeoutMs: waitMs } };
    // A candidate whose run breaks does not count as failing.
    const execute = (one: RunPlan) =>
      simulate(one, underTest, { ...checksFor(failure), ...hasty, reference }).catch(() => null);
    const outcome = await execute(plan);
    if (hasSiteHolds(candidate)) injected.set(candidate, outcome?.injected() ?? []);
    const same = outcome?.failures.find((each) => isOfClass(each, failure));
    if (outcome === null || same === undefined) return [];
    // An invariant that names a node throws once that node is gone, also for a correct system.
    if (same.reason.includes(invariantError) && !hasInvariantError) return [];
    // Even a correct system may fail the one or two updates that shrinking would leave of an outage.
    if (lateAttempts(outcome) < lateAttempts(run)) return [];
    const shown = symptoms.length === 0 ? new Set() : shownSymptoms(plan, outcome);
    // What the listed run itself does not show was chance.
    if (candidate === original && waitMs === undefined) symptoms = symptoms.filter((one) => shown.has(one));
    if (!symptoms.every((one) => shown.has(one))) return [];
    if (candidate !== original && !(await keepsCause({ plan, outcome }, underTest, failure, execute))) return [];
    reasons.set(candidate, same.reason);
    if (candidate.course.generated !== undefined) made.set(candidate, withCallsOf(candidate, outcome.history));
    evidence.set(candidate, evidenceIn(plan, outcome));
    return [failure];
  }

  return {
    classesOf,
    shortWaitsMs: waitsMs,
    evidence: (plan: ListedPlan): Evidence => evidence.get(plan) ?? firstEvidence,
    injectedBy: async (plan: RunPlan) => injected.get(plan) ?? probeHolds(plan, underTest),
    withCallsMade: (plan: ListedPlan): ListedPlan => made.get(plan) ?? plan,
    injectedIn: (plan: RunPlan) => injected.get(plan),
    reasonOf: (plan: RunPlan): string => reasons.get(plan) ?? run.verdicts[checkOf(failure)]?.reason ?? '',
    stop: () => reference.stop(),
  };
}

/** Leaves out of a run what can't show this failure. The minimal schedule is judged in full when it is stored. */
function checksFor(failure: string): SimulateOptions {
  const crashed = new AbortController();
  // The node would be restarted, mostly to crash again.
  const onEvent = (event: NodeEvent): void => {
    if (event.kind === 'crash' && crashKind(crashOf(event, 0)) === kindOfClass(failure)) crashed.abort();
  };
  return {
    races: ['races', 'atomicity'].includes(checkOf(failure)) ? 'unconfirmed' : 'skip',
    ...(!isDisagreement(failure) && { replicas: 'skip' }),
    ...(checkOf(failure) === 'crashes' && { onEvent, signal: crashed.signal }),
  };
}

const countSiteHolds = ({ course }: RunPlan): number =>
  course.kind === 'listed' ? course.faults.filter(isSiteHold).length : 0;
const hasSiteHolds = (plan: RunPlan): boolean => countSiteHolds(plan) > 0;

/** Runs the plan only until all its holds are reached. */
async function probeHolds(plan: RunPlan, underTest: SystemUnderTest): Promise<readonly FaultRecord[]> {
  const reached = new AbortController();
  let left = countSiteHolds(plan);
  const afterHold = (): void => {
    if (--left === 0) reached.abort();
  };
  const outcome = await simulate(plan, underTest, { replicas: 'skip', signal: reached.signal, afterHold }).catch(
    () => null,
  );
  return outcome?.injected() ?? [];
}

function passesFor(
  underTest: SystemUnderTest,
  plan: ListedPlan,
  { trialStartsMs, sites }: FailingRun,
): readonly Pass[] {
  if (hasDependentCalls(underTest.workload))
    return plan.course.generated === undefined ? prefixPasses : generatedPasses;
  const supports = featuresOfPlan(plan, underTest);
  if (!supports.runPrograms) return protocolPasses;
  if (!supports.observeService) return testCommandPasses;
  if (hasSiteHolds(plan)) return clusterPasses;
  const hasCallTrials = trialStartsMs.length > 0 && !sites;
  return supports.failOver && !hasCallTrials ? clusterPasses : servicePasses;
}

/** Keeps the final reads out of shrinking: even a correct system would fail if it had no time to finish its work. */
export function withOpenEnd<Plan extends RunPlan>(plan: Plan, { workload }: SystemUnderTest, failure: string): Plan {
  const isLast = workload.settledFor?.(checkOf(failure), kindOfClass(failure)) ?? null;
  if (isLast === null || plan.course.kind !== 'listed') return plan;
  const operations = plan.course.operations.filter((operation) => !isLast(operation));
  return { ...plan, course: { ...plan.course, operations, settles: true } };
}

/**
 * Shrinking would remove the final reads, and leave a read of a busy system as the last one. So a failure of the final
 * state gets a whole final phase in each run, and the plan of any other failure gives up that check.
 */
function withShrinkableEnd(plan: ListedPlan, { workload }: SystemUnderTest, verdict: Verdict | undefined): ListedPlan {
  const { course } = plan;
  if (course.settles === true) return plan;
  if (!needsFinalState(verdict)) return withoutFinalState(plan);
  const operations = course.operations.slice(0, course.operations.findLastIndex((call) => !isRead(workload, call)) + 1);
  return { ...plan, course: { ...course, operations, settles: true } };
}
