/**
 * Finds what a simulated run with wrong data needs, by repeating it without some of its factors. Any change can make a rare
 * failure vanish. So a factor counts only if, under other random choices too, the run fails with it and passes without it.
 */

import { omitUndefined } from '../../core/omit-undefined.ts';
import { withCause } from '../../core/subclass.ts';
import { dependsOnCause, type Acceptance } from '../../store/acceptance.ts';
import type { RunPlan } from '../../store/plan.ts';
import { exactCluster, simulatorOf } from '../build/create-cluster.ts';
import { executePlan } from '../execute/execute-plan.ts';
import type { Outcome } from '../execute/outcome.ts';
import { featuresOfSystem } from '../resolve/features.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';
import { classOf, timeOfFailure, type RunFailure } from '../../store/failures.ts';
import { factorsOf, withoutFactors, type Factor, type Plan } from './factors.ts';
import { anomalyOf, isWrongData } from './wrong-data.ts';
import { withRules } from '../plan/rules.ts';
import { reactions } from '../../store/rules.ts';

type FailingRun = Pick<Outcome, 'failures' | 'history' | 'verdicts' | 'listed'>;

interface ProbeOptions {
  readonly signal?: AbortSignal | undefined;
  /** Called before each run. */
  readonly onProbe?: () => void;
}

/** Redraws all random choices, for faults that begin at `atMs`. */
interface Redraw {
  readonly atMs: number;
  readonly salt: number;
}

/**
 * A probe repeats a failing run with only the `kept` factors, to find out which ones its failure needs. For example, if a
 * run with a power cut and a clock fault fails without the clock fault, and passes without the power cut, its class ends
 * with `needs power`. The result is `unknown` if the probe broke, had no verdict, or had only other wrong data.
 *
 * This has nothing to do with `Env.probe`, by which a protocol's node reports a coverage point or its state.
 */
type Probe = (kept: readonly Factor[], redraw?: Redraw) => Promise<'fails' | 'passes' | 'unknown'>;

/** Probing gives up when the failure has vanished under this many redraws for each confirmation that it waits for. */
const missesMax = 7;
/** A failure that has once vanished by chance needs more evidence. */
const confirmationsAfter = (misses: number): number => (misses === 0 ? 2 : 3);
/** A run that seems to need more is merely sensitive to every change. */
const needsMax = 3;
/** In a probe, the same violation may show at a later call. */
const marginMs = 1000;
/** A fault may matter only for what happened to be in flight, so a redraw begins this much earlier. */
const inFlightMs = 100;

/** The failures of the run. Those of wrong data are listed with each of their causes, as far as simulated probes show them. */
export async function withCauses(
  run: FailingRun,
  underTest: SystemUnderTest,
  options: ProbeOptions = {},
): Promise<readonly RunFailure[]> {
  const { failures, history } = run;
  const wrong = failures.filter((one) => isWrongData(one, underTest));
  if (wrong.length === 0) return failures;
  const { course, cluster = 'sim', ...rest } = run.listed();
  if (course.kind !== 'listed' || cluster !== 'sim') return failures;
  // A protocol's invariant would end the run before its clients see anything.
  const plan = withRules({ ...rest, course }, featuresOfSystem(underTest.system).runPrograms ? {} : reactions.continue);
  const whole = await causesOfPlan(plan, run, underTest, options);
  // A frequent bug that needs no factor fails every probe at some time, and would hide the bug that came first.
  const start = whole[0]?.length === 0 ? untilFirstViolation(plan, run, wrong) : null;
  const early = start === null ? [] : await causesOfPlan(start, run, underTest, options);
  const causes = [...early.filter((needs) => needs !== null && needs.length > 0), ...whole];
  if (options.signal?.aborted === true) return failures;
  return failures.flatMap((one) => {
    if (!wrong.includes(one)) return one;
    const anomaly = anomalyOf(one, history, underTest);
    return causes.map((needs) => (needs === null ? one : { ...one, cause: { anomaly, needs } }));
  });
}

/** Null if that leaves out no call. */
function untilFirstViolation(plan: Plan, { verdicts, history }: FailingRun, wrong: readonly RunFailure[]): Plan | null {
  const endMs = Math.min(...wrong.map((one) => timeOfFailure(one, verdicts[one.check] ?? { valid: false }, history)));
  const { course } = plan;
  const operations = course.operations.filter(({ atMs }) => atMs <= endMs + marginMs);
  const faults = course.faults.filter(({ atMs }) => atMs <= endMs);
  const healMs = course.healMs.filter((atMs) => atMs <= endMs + marginMs);
  return operations.length === course.operations.length
    ? null
    : { ...plan, course: { ...course, operations, faults, healMs } };
}

/** The causes for which this plan shows the wrong data of `run`. */
function causesOfPlan(
  plan: Plan,
  run: FailingRun,
  underTest: SystemUnderTest,
  options: ProbeOptions,
): Promise<readonly Needs[]> {
  const factors = factorsOf(plan, underTest.system);
  const symptoms = symptomsOf(run, underTest);
  const checks = run.failures.filter((one) => isWrongData(one, underTest)).map(({ check }) => check);
  const comparesReplicas = checks.includes('replicas-agree');
  return causesAmong(factors, async (kept, redraw) => {
    if (options.signal?.aborted === true) return 'unknown';
    options.onProbe?.();
    const removed = factors.filter((one) => !kept.includes(one));
    const outcome = await rerun(withoutFactors(plan, removed), underTest, {
      ...options,
      redraw,
      comparesReplicas,
    }).catch(() => null);
    if (outcome === null) return 'unknown';
    const shown = symptomsOf(outcome, underTest);
    if (shown.some((one) => symptoms.includes(one))) return 'fails';
    return shown.length === 0 && checks.every((check) => outcome.verdicts[check]?.valid === true)
      ? 'passes'
      : 'unknown';
  });
}

/** Whether only its cause can decide if a failure of the run is accepted. */
export const needsProbing = (
  { failures }: { readonly failures: readonly RunFailure[] },
  accept: readonly Acceptance[],
): boolean => failures.some((one) => dependsOnCause(accept, classOf(one)));

const symptomsOf = ({ failures, history }: FailingRun, underTest: SystemUnderTest): readonly string[] =>
  failures
    .filter((one) => isWrongData(one, underTest))
    .map((one) => withCause(classOf(one), { anomaly: anomalyOf(one, history, underTest), needs: [] }));

async function rerun(
  plan: RunPlan,
  underTest: SystemUnderTest,
  {
    signal,
    redraw,
    comparesReplicas,
  }: ProbeOptions & { readonly redraw: Redraw | undefined; readonly comparesReplicas: boolean },
): Promise<Outcome> {
  const cluster = await exactCluster(plan, underTest, {
    runId: 'probe',
    directory: null,
    simulator: simulatorOf(plan, 'state'),
  });
  // The listed calls go on for as long as the liveness phase of the original took.
  return executePlan({ ...plan, progress: null }, underTest, cluster, {
    ...omitUndefined({ signal }),
    ...(!comparesReplicas && { replicas: 'skip' }),
    onStart() {
      if (redraw !== undefined)
        cluster.clock.after(Math.max(0, redraw.atMs - inFlightMs), () => cluster.rng.reseed(redraw.salt));
    },
  });
}

/** The names of the factors that a failure needs, sorted. Null if that stays unknown. */
type Needs = readonly string[] | null;

/** A run that still fails without the needs of one cause has another, which an accepted one must not hide. */
export async function causesAmong(all: readonly Factor[], probe: Probe): Promise<readonly Needs[]> {
  const results = new Map<string, ReturnType<Probe>>();
  const once: Probe = (some, redraw) => {
    const key = JSON.stringify([some.map(({ name }) => name), redraw]);
    const result = results.get(key) ?? probe(some, redraw);
    results.set(key, result);
    return result;
  };
  const causes: Needs[] = [];
  let rest = all;
  do {
    const needs = await neededFactors(rest, once);
    causes.push(needs);
    if (needs === null || needs.length === 0) break;
    rest = rest.filter(({ name, refines = name }) => !needs.includes(name) && !needs.includes(refines));
  } while ((await once(rest)) === 'fails');
  return causes;
}

async function neededFactors(all: readonly Factor[], probe: Probe): Promise<Needs> {
  let kept = all;
  const without = (factor: Factor) => kept.filter((one) => one !== factor && one.refines !== factor.name);
  /** A need for `power` implies one for `kill`. */
  const needs = () => kept.filter(({ name }) => !kept.some(({ refines }) => refines === name));
  /** Removes what this run fails without, and returns whether it passes without each of the others. */
  const reduce = async (redraw?: Redraw): Promise<boolean> => {
    const tried = new Set<Factor>();
    let isDecided = true;
    for (let factor; (factor = needs().find((one) => !tried.has(one))) !== undefined;) {
      tried.add(factor);
      const result = await probe(without(factor), redraw);
      if (result === 'fails') kept = without(factor);
      isDecided &&= result !== 'unknown';
    }
    return isDecided;
  };

  if (all.length === 0 || (await probe([])) === 'fails') return [];
  await reduce();
  let [confirmed, misses] = [0, 0];
  while (kept.length > 0 && confirmed < confirmationsAfter(misses)) {
    const redraw = { atMs: Math.min(...needs().map(({ fromMs }) => fromMs)), salt: 1 + confirmed + misses };
    if ((await probe(kept, redraw)) === 'fails' && (await reduce(redraw))) confirmed++;
    else if ((await probe([], redraw)) === 'fails') return [];
    else if (++misses === missesMax * (1 + confirmed)) return null;
  }
  const names = needs().map(({ name }) => name);
  return names.length <= needsMax ? names.sort() : null;
}
