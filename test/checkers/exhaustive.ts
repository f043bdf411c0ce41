/** Helpers for oracles that try every outcome and every order of a few operations. */

import { expect } from 'vitest';
import type { Valid } from '../../checkers/verdict.ts';
import { random, type Random } from '../../src/core/random.ts';
import { subsets } from '../workloads/oracles/compare.ts';
import { rounds } from './rounds.ts';

export const permutations = <Item>(items: readonly Item[]): Item[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((item, i) => permutations(items.toSpliced(i, 1)).map((rest) => [item, ...rest]));

/** Each set of calls that may be the ones that happened. */
export const outcomesOf = <Call extends { readonly type: string }>(calls: readonly Call[]): Call[][] =>
  subsets(calls.filter(({ type }) => type === 'info')).map((chosen) =>
    calls.filter((call) => call.type === 'ok' || chosen.includes(call)),
  );

interface Comparison {
  readonly input: unknown;
  /** The oracle's verdict, and the checker's. */
  readonly holds: boolean;
  readonly valid: Valid;
}

/** The checker has to find exactly the violations that the oracle finds, and both verdicts have to be common. */
export function expectAgreement(count: number, compare: (prng: Random) => Comparison): void {
  const verdicts = { true: 0, false: 0, unknown: 0 };
  for (let seed = 0; seed < rounds(count); seed++) {
    const { input, holds, valid } = compare(random(seed));
    if (holds === (valid === false))
      expect.fail(`seed ${seed}: ${holds ? 'a false alarm' : 'a missed violation'} in ${JSON.stringify(input)}`);
    verdicts[`${valid}`]++;
  }
  expect(Math.min(verdicts.true, verdicts.false)).toBeGreaterThan(rounds(count) / 10);
}
