/** Measures how often variations of a failure fail, while its bug exists. */

import { conditions } from '../../../../nemesis/scenarios/conditions.ts';
import { isScenarioName, scenarios } from '../../../../nemesis/scenarios/library.ts';
import { isSiteHold, type FaultRecord } from '../../../../nemesis/target/primitive-faults.ts';
import { timingKinds } from '../../../runner/causes/factors.ts';
import { isServerCluster } from '../../../runner/resolve/features.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import { isOfClass } from '../../../store/failures.ts';
import { originalPlan, withOriginal } from '../../../store/original-plan.ts';
import { plannedFaults, type FailureRate, type RunPlan } from '../../../store/plan.ts';
import { isListed } from '../../shrink/edits.ts';
import { seedFailures } from '../check/seed-failures.ts';
import { avoiding } from '../plan/avoid.ts';
import { threadCpuMs, withOpenEnd } from '../shrink/shrink-listed.ts';
import { expectedCalls, listedRun, type ListedRun } from './expected-calls.ts';
import { runsNeeded, withRates } from './failure-rate.ts';
import { variationRunner } from './variation-runner.ts';
import { missesSite } from './situation.ts';
import { holdsIn, perturbations } from './variations.ts';
import { scenariosOf } from '../../../runner/plan/resolve-scenarios.ts';
import { causeIn, isSameFailure } from '../../../core/subclass.ts';

export interface MeasureOptions {
  /** CPU time. */
  readonly budgetMs: number;
  /** Ends the measurement, with the runs that have finished. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: (runs: number, failures: number) => void;
}

export interface Measurement {
  /** With its rates, and the scenario that they refer to. It has none if no variation has failed. */
  readonly plan: RunPlan;
  /** Whether the plan itself still fails. */
  readonly fails: boolean;
  readonly runs: number;
  /** An estimate of the CPU time of a check. */
  readonly checkMs: number;
}

interface Candidate {
  readonly of: FailureRate['of'];
  readonly plan: RunPlan;
  readonly variations: Iterator<RunPlan>;
  /** Includes the runs without a verdict and those that missed a site, which neither a rate nor a check counts. */
  tried: number;
  runs: number;
  failures: number;
  cpuMs: number;
}

/** With this many, the lower bound is over half of the measured rate. */
const enoughFailures = 10;
/** For a scenario that only stands by, in case an edit removes the site of a hold. */
const enoughForFallback = 4;
const triedMax = 2000;
/** A run of the scenario costs many of the schedule, so the schedule has these runs first. */
const headStart = 20;
/** If the plan itself passes, the bug is probably fixed. Then the first failure has to come within this share of the budget. */
const doubtfulShare = 0.25;
/** If the scenario has not failed without its other faults within this share of the budget, it is also tried with them. */
const isolatedShare = 0.5;

export const defaultMeasureMs = (plan: RunPlan, { system }: SystemUnderTest): number =>
  isServerCluster(system, (plan.scenario ?? plan).nodes.length) ? 300_000 : 60_000;

const broken = { counts: false, fails: false };
const checkMsOf = (one: Candidate): number => (runsNeeded(one) * one.cpuMs) / one.runs;
const msPerFailure = ({ cpuMs, failures }: Candidate): number => cpuMs / (1 + failures);

/**
 * Tries the schedule, its scenario, and that scenario narrowed to what preceded the failure. Most of the time goes to the
 * one that fails soonest. Only failures of the same class count, although a check rejects any. Rejects if a stored plan breaks.
 */
export async function measureFailure(
  stored: RunPlan,
  underTest: SystemUnderTest,
  failure: string,
  { budgetMs, signal, onProgress }: MeasureOptions,
): Promise<Measurement> {
  const startMs = threadCpuMs();
  const runner = variationRunner(underTest, failure, signal);
  const schedule = withOpenEnd(stored, underTest, failure);
  const faults = isListed(schedule) ? schedule.course.faults : [];
  const hasSites = faults.some(isSiteHold);
  const candidates: Candidate[] = [];
  const failingRuns: ListedRun[] = [];
  const total = (name: 'tried' | 'failures'): number => candidates.reduce((sum, one) => sum + one[name], 0);
  const isAborted = (): boolean => signal?.aborted === true;

  const add = (of: Candidate['of'], plan: RunPlan): Candidate => {
    const variations = perturbations(plan, 'measure', Infinity, underTest.system.compose?.tests);
    const candidate = { of, plan, variations, tried: 0, runs: 0, failures: 0, cpuMs: 0 };
    candidates.push(candidate);
    return candidate;
  };
  const run = async (plan: RunPlan) => {
    const { outcome, doubt } = await runner.run(plan);
    const fails = outcome.failures.some((one) => isOfClass(one, failure));
    if (fails && isListed(plan)) failingRuns.push(listedRun(plan, outcome.history));
    return { outcome, fails, counts: fails || (doubt === undefined && !missesSite(plan, outcome.injected())) };
  };
  const sample = async (candidate: Candidate): Promise<void> => {
    const beganMs = threadCpuMs();
    const { counts, fails } = await run(candidate.variations.next().value as RunPlan).catch(() => broken);
    if (isAborted()) return;
    candidate.cpuMs += threadCpuMs() - beganMs;
    candidate.tried++;
    if (counts) candidate.runs++;
    if (fails) candidate.failures++;
    onProgress?.(total('tried'), total('failures'));
  };

  try {
    const { fails } = await run(schedule);
    const hasTime = (): boolean =>
      !isAborted() && threadCpuMs() - startMs < budgetMs * (fails || total('failures') > 0 ? 1 : doubtfulShare);
    // A check finds each hold by its name. In a plan that passes, the stored step may no longer be the one with that name.
    const own = fails || holdsIn(faults).length === 0 ? add('schedule', schedule) : null;
    const isOpen = (one: Candidate): boolean => one.failures < enoughFailures && one.tried < triedMax;
    const isDone = (): boolean => {
      const ofScenario = Math.max(0, ...candidates.filter((one) => one !== own).map(({ failures }) => failures));
      const hasOwn = (own?.failures ?? 0) >= enoughFailures;
      return hasOwn ? !hasSites || ofScenario >= enoughForFallback : ofScenario >= enoughFailures;
    };
    const sampleWhile = async (among: readonly Candidate[], goesOn: () => boolean): Promise<void> => {
      while (goesOn() && hasTime()) {
        const [next] = among.filter(isOpen).sort((a, b) => msPerFailure(a) - msPerFailure(b));
        if (next === undefined) return;
        await sample(next);
      }
    };
    if (own !== null) await sampleWhile([own], () => own.tried < headStart);

    const scenario = originalPlan(stored);
    if (scenario !== null && !isDone() && hasTime()) {
      const original =
        scenariosOf(scenario) === null ? [] : seedFailures(scenario, underTest.system, (await run(scenario)).outcome);
      const { after = [] } = original.find((one) => isSameFailure(one.failure, failure)) ?? {};
      const plans = [narrowed(scenario, after) ?? [], scenario].flat();
      const isolated = plans
        .flatMap((plan) => withoutOtherFaults(plan, faults, failure) ?? [])
        .map((plan) => add('scenario', plan));
      const hasFailed = (): boolean => isolated.some(({ failures }) => failures > 0);
      await sampleWhile(
        isolated,
        () =>
          !hasFailed() &&
          isolated.some(({ tried }) => tried < headStart) &&
          threadCpuMs() - startMs < budgetMs * isolatedShare * (fails ? 1 : doubtfulShare),
      );
      if (!hasFailed()) for (const plan of plans) add('scenario', plan);
    }
    await sampleWhile(candidates, () => !isDone());

    // The schedule goes first if it is good enough, since a scenario may also find other bugs of the same class.
    const rank = (one: Candidate): number => (one === own && one.failures >= enoughFailures ? 0 : checkMsOf(one));
    const ranked = candidates.filter(({ failures }) => failures > 0).sort((a, b) => rank(a) - rank(b));
    const best = ranked.filter((one) => one === ranked.find(({ of }) => of === one.of));
    const chosen = best.find(({ of }) => of === 'scenario');
    const plan = withRates(
      chosen === undefined ? stored : withOriginal(stored, chosen.plan),
      best.map(({ of, failures, runs }) => ({ of, failures, runs })),
      isListed(schedule) && failingRuns.length > 0 ? expectedCalls(schedule, failingRuns) : undefined,
    );
    return { plan, fails, runs: total('tried'), checkMs: best[0] === undefined ? 0 : checkMsOf(best[0]) };
  } finally {
    await runner.stop();
  }
}

/**
 * The drawn plan without the kinds of fault that neither the failure's cause nor its shrunk schedule has. A later bug that
 * needs those would fail the variations, and keep them from showing a fix. Null if no kind can be left out.
 */
function withoutOtherFaults(plan: RunPlan, shrunk: readonly FaultRecord[], failure: string): RunPlan | null {
  const needs = causeIn(failure)?.needs;
  if (needs === undefined) return null;
  const kept = new Set([...timingKinds, ...needs, ...shrunk.map(({ kind }) => kind)]);
  const others = plannedFaults(plan).filter((kind) => !kept.has(kind));
  const isolated = others.length === 0 ? null : avoiding(plan, [...new Set([...(plan.avoid ?? []), ...others])]);
  return isolated;
}

/** The plan begins with the scenario among `names`, and then plays only those. Null if they have none. */
function narrowed(plan: RunPlan, names: readonly string[]): RunPlan | null {
  const first = names.find(isScenarioName);
  if (first === undefined) return null;
  const others = [...Object.keys(scenarios), ...Object.keys(conditions)].filter((name) => !names.includes(name));
  return { ...plan, opening: [first], avoid: [...new Set([...(plan.avoid ?? []), ...others])] };
}
