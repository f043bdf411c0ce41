/** How many passing runs it takes to show that a failure with a measured rate is gone. */

import { planDigest } from '../../../store/plan-digest.ts';
import type { ExpectedCall, FailureRate, RunPlan } from '../../../store/plan.ts';

/** That the true rate is below its lower bound. */
const boundRisk = 0.05;
/** That a bug with the rate of that bound passes the whole check. */
const missRisk = 0.01;

/** The probability of fewer than `failures` failures in `runs` runs. Its terms would underflow without logarithms. */
function fewerThan({ failures, runs }: Pick<FailureRate, 'failures' | 'runs'>, rate: number): number {
  let logTerm = runs * Math.log1p(-rate);
  let sum = 0;
  for (let i = 0; i < failures; i++) {
    sum += Math.exp(logTerm);
    logTerm += Math.log(((runs - i) / (i + 1)) * (rate / (1 - rate)));
  }
  return sum;
}

/** The one-sided bound of Clopper and Pearson. It also holds for a measurement that stops at a number of failures. */
export function lowerBound(measured: Pick<FailureRate, 'failures' | 'runs'>): number {
  let [low, high] = [0, 1];
  for (let i = 0; i < 50; i++) {
    const middle = (low + high) / 2;
    if (1 - fewerThan(measured, middle) < boundRisk) low = middle;
    else high = middle;
  }
  return low;
}

/** Infinity if no run has failed. */
export const runsNeeded = (measured: Pick<FailureRate, 'failures' | 'runs'>): number =>
  measured.failures === 0 ? Infinity : Math.ceil(Math.log(missRisk) / Math.log1p(-lowerBound(measured)));

export function withRates(
  { measured: _, ...plan }: RunPlan,
  rates: readonly FailureRate[],
  calls?: readonly ExpectedCall[],
): RunPlan {
  return rates.length === 0
    ? plan
    : { ...plan, measured: { digest: planDigest(plan), rates, ...(calls && { calls }) } };
}

/** None for a plan that was edited, shrunk or varied after its measurement. */
export const ratesOf = (plan: RunPlan): readonly FailureRate[] =>
  plan.measured?.digest === planDigest(plan) ? plan.measured.rates : [];

export const describeRate = ({ of, failures, runs }: FailureRate): string =>
  `${failures} of ${runs} variations of its ${of === 'scenario' ? 'original run' : of} failed`;
