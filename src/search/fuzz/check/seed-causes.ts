/** Probes single runs of a campaign for their causes, in a worker. */

import { withoutCause } from '../../../core/subclass.ts';
import { factorsOf } from '../../../runner/causes/factors.ts';
import { needsProbing, withCauses } from '../../../runner/causes/probe.ts';
import { anomalyOf, isWrongData } from '../../../runner/causes/wrong-data.ts';
import { checkOf, classOf } from '../../../store/failures.ts';
import type { Outcome } from '../../../runner/execute/outcome.ts';
import { systemUnderTestOf, type SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import { thread } from '../../../sim/thread.ts';
import { acceptanceOf, acceptedFor, type Acceptance } from '../../../store/acceptance.ts';
import type { RunPlan } from '../../../store/plan.ts';
import type { SeedResult } from '../../../store/seed-results.ts';
import { isListed } from '../../shrink/edits.ts';
import { simulate } from '../execute/simulate.ts';
import { threadCpuMs } from '../shrink/shrink-listed.ts';

interface ProbeResult {
  /** The classes of the run, with the causes that were found. */
  readonly classes: readonly string[];
  /** How many runs that took. */
  readonly probes: number;
}

async function probe(outcome: Outcome, underTest: SystemUnderTest): Promise<ProbeResult> {
  let probes = 0;
  const onProbe = (): void => {
    probes++;
    thread.onProgress();
  };
  return { classes: (await withCauses(outcome, underTest, { onProbe })).map(classOf), probes };
}

export interface ProbedPlan extends ProbeResult {
  /** Of the plan's own run. It shows whether that was the same run as in the search. */
  readonly hash: string;
  /** The CPU time of all these runs. */
  readonly cpuMs: number;
}

export async function probePlan(plan: RunPlan): Promise<ProbedPlan> {
  const beganMs = threadCpuMs();
  const underTest = await systemUnderTestOf(plan);
  const outcome = await simulate(plan, underTest);
  const { classes, probes } = await probe(outcome, underTest);
  return { classes, probes: probes + 1, hash: outcome.hash, cpuMs: threadCpuMs() - beganMs };
}

export const withProbeResult = (result: SeedResult, { classes, probes }: ProbeResult): SeedResult => ({
  ...result,
  failures: result.failures.flatMap((one) => {
    const own = classes.filter((name) => withoutCause(name) === one.failure);
    return own.length === 0 ? one : own.map((failure) => ({ ...one, failure }));
  }),
  probes,
});

/**
 * Notes the traits of a run that has just shown wrong data. It is probed at once if that takes no run, or if `accept`
 * depends on it. `beforeProbes` then gets the result so far.
 */
export async function withTraits(
  result: SeedResult,
  outcome: Outcome,
  underTest: SystemUnderTest,
  entries: readonly Acceptance[],
  beforeProbes?: (result: SeedResult) => void,
): Promise<SeedResult> {
  const wrong = outcome.failures.filter((one) => isWrongData(one, underTest));
  const first = result.failures.find(({ failure }) => wrong.map(classOf).includes(failure));
  const plan = first === undefined ? null : outcome.listed();
  if (first === undefined || plan === null || !isListed(plan)) return result;
  const accept = acceptedFor(entries, underTest.system.name);
  const isUrgent = needsProbing(outcome, accept);
  // An earlier crash or invariant says more about the bug.
  const isExplained = result.failures.some(
    ({ atMs = 0, ...other }) =>
      ['crashes', 'invariants'].includes(checkOf(other.failure)) &&
      atMs <= (first.atMs ?? 0) &&
      acceptanceOf(accept, other.failure) === undefined,
  );
  if (!isUrgent && (isExplained || wrong.every((one) => acceptanceOf(accept, classOf(one)) !== undefined)))
    return result;
  const factors = factorsOf(plan, underTest.system).map(({ name }) => name);
  const anomalies = wrong.map((one) => anomalyOf(one, outcome.history, underTest) ?? classOf(one));
  const noted = { ...result, traits: [...anomalies, ...factors] };
  if (factors.length > 0 && !isUrgent) return noted;
  if (factors.length > 0) beforeProbes?.(noted);
  return withProbeResult(noted, await probe(outcome, underTest));
}
