/** Tells a difference between measurements from chance. */

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export const mean = (values: readonly number[]): number => sum(values) / values.length;

/** Of a sample; NaN for a single value. */
export function standardDeviation(values: readonly number[]): number {
  const center = mean(values);
  return Math.sqrt(sum(values.map((value) => (value - center) ** 2)) / (values.length - 1));
}

/** The 97.5 % quantiles of Student's t for two samples of 2, 3, … values. Larger samples use the last, which errs towards chance. */
const tQuantiles = [4.303, 2.776, 2.447, 2.306, 2.228, 2.179, 2.145, 2.12, 2.101];

export interface Difference {
  readonly difference: number;
  /** Half the width of its 95 % confidence interval. */
  readonly margin: number;
  readonly verdict: 'better' | 'worse' | 'within the spread';
}

/** Student's two-sided t-test, for samples of equal size in which more is better. Null for single values, which have no spread. */
export function compareMeans(baseline: readonly number[], other: readonly number[]): Difference | null {
  if (baseline.length !== other.length) throw new RangeError('the samples must have the same size');
  const t = tQuantiles[Math.min(baseline.length - 2, tQuantiles.length - 1)];
  if (t === undefined) return null;
  const difference = mean(other) - mean(baseline);
  const margin = (t * Math.hypot(standardDeviation(baseline), standardDeviation(other))) / Math.sqrt(baseline.length);
  if (Math.abs(difference) <= margin) return { difference, margin, verdict: 'within the spread' };
  return { difference, margin, verdict: difference > 0 ? 'better' : 'worse' };
}
