import { expect, it } from 'vitest';
import { compareMeans, judgeTotal, lowestExpected } from '../../bench/lib/statistics.ts';
import { prngOf } from '../../src/core/prng.ts';

it('a difference counts only beyond its confidence interval', () => {
  // Both standard deviations are 2, so the margin is 2.776 × 2 × √(2/3).
  expect(compareMeans([14, 16, 18], [18, 20, 22])?.margin).toBeCloseTo(4.533);
  const verdict = (shift: number) => compareMeans([14, 16, 18], [14 + shift, 16 + shift, 18 + shift])?.verdict;
  expect([-5, -4, 4, 5].map(verdict)).toEqual(['worse', 'within the spread', 'within the spread', 'better']);
  expect(compareMeans([3, 3], [3, 3])?.verdict).toBe('within the spread');
  expect(compareMeans([1], [40])).toBeNull();
});

it.each([3, 6])('two samples of %i from one distribution differ about one time in twenty', (length) => {
  const rng = prngOf(1);
  const family = rng.family('canaries');
  let draws = 0;
  const score = (): number => Array.from({ length: 45 }).filter(() => rng.draw(family, draws++) < 0.4).length;
  const sample = (): number[] => Array.from({ length }, score);
  const verdicts = Array.from({ length: 2000 }, () => compareMeans(sample(), sample())?.verdict);
  const share = verdicts.filter((verdict) => verdict !== 'within the spread').length / verdicts.length;
  expect(share).toBeGreaterThan(0.025);
  expect(share).toBeLessThan(0.08);
});

it('a total is too low only if chance gives it less than one time in a hundred', () => {
  // A fair coin shows at most 4 heads of 20 with a probability of 0.6 %, and at most 5 with 2.1 %.
  const earlier = [
    { found: 4, of: 10 },
    { found: 6, of: 10 },
  ];
  expect([4, 5].map((found) => judgeTotal({ found, of: 20 }, earlier).isTooLow)).toEqual([true, false]);
  expect(lowestExpected([{ found: 10, of: 10 }], 10)).toBeLessThan(10);
});
