import { expect, test } from 'vitest';
import { random, weighted, zipf } from '../../../src/public/workload.ts';

const draws = 20_000;

/** Expects each number of `draw` as often as its weight says, within five standard deviations. */
function expectShares(weights: readonly number[], draw: () => number): void {
  const counts = weights.map(() => 0);
  for (let i = 0; i < draws; i++) {
    const drawn = draw();
    counts[drawn] = (counts[drawn] ?? 0) + 1;
  }
  expect(Object.keys(counts)).toEqual(Object.keys(weights));
  const total = weights.reduce((sum, weight) => sum + weight);
  for (const [i, weight] of weights.entries()) {
    const share = weight / total;
    const deviation = Math.sqrt(draws * share * (1 - share));
    expect(Math.abs((counts[i] ?? 0) - draws * share), `the count of ${i}`).toBeLessThanOrEqual(5 * deviation);
  }
}

test('weighted chooses in proportion to the weights', () => {
  const prng = random(1, 'weighted');
  const weights = [0, 0.5, 4, 0, 1.5, 0];
  const choices = weights.map((weight, i) => [weight, i] as const);
  expectShares(weights, () => weighted(prng, choices));
});

test.each([
  [1, 1],
  [10, 0],
  [10, 0.5],
  [10, 1],
  [10, 1.0001],
  [5, 3],
  [2, 100],
])('zipf of %i numbers with the skew %d follows the law', (count, skew) => {
  const prng = random(1, 'zipf');
  const weights = Array.from({ length: count }, (_, i) => (i + 1) ** -skew);
  expectShares(weights, () => zipf(prng, count, skew));
});

test('zipf has the skew 1 by default, and takes a billion numbers', () => {
  const prng = random(1, 'zipf');
  const harmonic = (n: number) => Math.log(n) + 0.5772 + 1 / (2 * n);
  const weights = [harmonic(1000), harmonic(1e9) - harmonic(1000)];
  expectShares(weights, () => Number(zipf(prng, 1e9) >= 1000));
});

test.each<[() => unknown, string]>([
  [() => zipf(10 as never, 1), 'random(context.seed'],
  [() => zipf(random(1), 0), 'a whole number from 1, not 0'],
  [() => zipf(random(1), 10, -1), 'a skew from 0 to 100, not -1'],
  [() => zipf(random(1), 10, NaN), 'a skew from 0 to 100'],
  [() => weighted(random(1), []), 'one above 0'],
  [() => weighted(random(1), [['a', 1]] as never), 'needs weights'],
  [() => weighted(random(1), { a: 1 } as never), 'a list of pairs'],
])('wrong arguments are refused: %s', (call, message) => {
  expect(call).toThrow(message);
});
