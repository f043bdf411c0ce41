/** Random choices that are not uniform, for the keys and values of operations. */

import { UsageError } from '../../core/errors.ts';
import { formatValue } from '../../core/json.ts';
import type { Random } from '../../core/random.ts';

/** Throws a UsageError unless something can be chosen by these weights. `name` is the user's function. */
export function checkWeights(name: string, weights: readonly number[]): void {
  const areNumbers = weights.every((weight) => Number.isFinite(weight) && weight >= 0);
  if (!areNumbers || !weights.some((weight) => weight > 0))
    throw new UsageError(`${name} needs weights that are not negative, and one above 0, not ${formatValue(weights)}`);
}

/** The position of the weight into which `share`, from [0, 1), falls. */
export function positionByWeight(weights: readonly number[], share: number): number {
  const target = share * weights.reduce((sum, weight) => sum + weight, 0);
  let passed = 0;
  return weights.findIndex((weight) => (passed += weight) > target);
}

/** One of the values, with a probability in proportion to its weight: `weighted(prng, [[9, 'hot'], [1, 'cold']])`. */
export function weighted<Value>(prng: Random, choices: readonly (readonly [weight: number, value: Value])[]): Value {
  checkPrng('weighted', prng);
  const arePairs = Array.isArray(choices) && choices.every((choice) => Array.isArray(choice) && choice.length === 2);
  if (!arePairs) throw new UsageError('weighted needs a list of pairs, each with a weight and a value');
  const pairs: readonly (readonly [number, Value])[] = choices;
  const weights = pairs.map(([weight]) => weight);
  checkWeights('weighted', weights);
  return pairs[positionByWeight(weights, prng.next())]?.[1] as Value;
}

/** The expected number of attempts grows with the skew, and at this one every result is 0 anyway. */
const skewMax = 100;

/**
 * A whole number from 0 to `count - 1` by Zipf's law: the probability of `i` is in proportion to `1 / (i + 1) ** skew`.
 * A skew of 0 is uniform, and a larger one, up to 100, favours the first numbers. Its time does not depend on `count`.
 */
export function zipf(prng: Random, count: number, skew = 1): number {
  checkPrng('zipf', prng);
  if (!Number.isSafeInteger(count) || count < 1)
    throw new UsageError(`zipf needs a count that is a whole number from 1, not ${formatValue(count)}`);
  if (!Number.isFinite(skew) || skew < 0 || skew > skewMax)
    throw new UsageError(`zipf needs a skew from 0 to ${skewMax}, not ${formatValue(skew)}`);

  // Rejection sampling: draw x from the density x ** -skew on [1, count + 1), and round it down to a rank.
  const power = 1 - skew;
  /** The integral of that density from 1 to `1 + width`. */
  const area = (width: number): number =>
    power === 0 ? Math.log1p(width) : Math.expm1(power * Math.log1p(width)) / power;
  const endOfArea = (size: number): number => Math.exp(power === 0 ? size : Math.log1p(power * size) / power);
  for (;;) {
    const rank = Math.min(count, Math.floor(endOfArea(prng.next() * area(count))));
    // A rank is drawn with `rank * area(1 / rank)` times its proper weight. That factor is smallest for the rank 1.
    if (prng.next() * rank * area(1 / rank) <= area(1)) return rank - 1;
  }
}

function checkPrng(name: string, prng: Partial<Random> | undefined): void {
  if (typeof prng?.next !== 'function')
    throw new UsageError(`${name} needs a source of random numbers first, such as random(context.seed, 'key')`);
}
