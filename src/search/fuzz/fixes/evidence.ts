/** Runs as many independent variations as a measured failure rate needs. */

import type { TestSuite } from '../../../definitions/test-suite.ts';
import type { FailureRate, RunPlan } from '../../../store/plan.ts';
import { lowerBound, runsNeeded } from './failure-rate.ts';
import { perturbations } from './variations.ts';

export interface Evidence {
  readonly rate: FailureRate;
  readonly needed: number;
  /** Those that got to the failure's situation, with a verdict and without any failure. */
  readonly passed: number;
  /** An estimate of the CPU seconds for the whole check, if it has ended early. */
  readonly neededS?: number;
}

interface EvidenceOptions {
  /** Whether the variation is evidence. Null if there is no more time, or a variation has failed. */
  readonly attempt: (plan: RunPlan) => Promise<boolean | null>;
  /** The CPU time of the check so far. */
  readonly usedS: () => number;
  readonly budgetS: number;
  /** It does not give up before this many runs. */
  readonly variations: number;
  readonly suite: TestSuite | undefined;
}

/** A check gives up if fewer than one run in this many counts as evidence. */
const attemptsPerPass = 4;
/** The first runs are too slow to estimate the time of the others. */
const runsForEstimate = 10;

const countsTooRarely = (passed: number, tried: number): boolean =>
  passed * attemptsPerPass < tried && lowerBound({ failures: tried - passed, runs: tried }) > 1 - 1 / attemptsPerPass;

/** Each of the plans needs its own passes, since the bug may show in only one of them. */
export async function gatherEvidence(
  rate: FailureRate,
  plans: readonly RunPlan[],
  { attempt, usedS, budgetS, variations, suite }: EvidenceOptions,
): Promise<Evidence> {
  const each = runsNeeded(rate);
  const needed = each * plans.length;
  const fromS = usedS();
  let [tried, passed] = [0, 0];
  for (const [index, plan] of plans.entries()) {
    const goal = (index + 1) * each;
    for (const variation of perturbations(plan, 'check', attemptsPerPass * each + variations, suite)) {
      const result = await attempt(variation);
      if (result === true) passed++;
      if (passed === goal) break;
      const neededS = fromS + ((usedS() - fromS) * needed) / Math.max(1, passed);
      // There is no point in using up a budget that is far too small.
      const isHopeless = ++tried >= Math.max(variations, runsForEstimate) && passed > 0 && neededS > 1.5 * budgetS;
      if (result === null || isHopeless) return { rate, needed, passed, ...(passed > 0 && { neededS }) };
      // The bug has had enough runs to show, and the remaining ones would hardly bring the missing passes.
      const hasTriedEnough = tried >= Math.max(variations, needed, runsForEstimate);
      if (hasTriedEnough && countsTooRarely(passed, tried)) return { rate, needed, passed };
    }
    if (passed < goal) break;
  }
  return { rate, needed, passed };
}
