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

/** A measurement that found `found` of its `of` cases. */
export interface Total {
  readonly found: number;
  readonly of: number;
}

/**
 * The lowest total that `cases` reach 99 times in 100, if each is found with the pooled rate of `earlier`. Cases whose
 * rates differ vary less than this binomial does. One find and one miss are added, since no few measurements prove a rate of 1.
 */
export function lowestExpected(earlier: readonly Total[], cases: number): number {
  const rate = (sum(earlier.map(({ found }) => found)) + 1) / (sum(earlier.map(({ of }) => of)) + 2);
  let probability = (1 - rate) ** cases;
  let cumulative = 0;
  for (let total = 0; total < cases; total++) {
    cumulative += probability;
    if (cumulative > 0.01) return total;
    probability *= ((cases - total) / (total + 1)) * (rate / (1 - rate));
  }
  return cases;
}

export interface TotalVerdict {
  readonly isTooLow: boolean;
  readonly text: string;
}

export function judgeTotal(total: Total, earlier: readonly Total[]): TotalVerdict {
  const describe = ({ found, of }: Total): string => `${found} of ${of}`;
  const lowest = lowestExpected(earlier, total.of);
  const isTooLow = total.found < lowest;
  const range = `${isTooLow ? '**below**' : 'within'} the expected range of ${lowest} to ${total.of}`;
  return {
    isTooLow,
    text: `${describe(total)} is ${range}. Earlier measurements: ${earlier.map(describe).join(', ')}.`,
  };
}
