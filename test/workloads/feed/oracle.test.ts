// @module-tag long
/** The checker against an exhaustive search. `checker.test.ts` has an example of each stated limit. */

import { expect, it } from 'vitest';
import { defaultGuarantees, type Guarantees } from '../../../checkers/feed/feed.ts';
import { random } from '../../../src/core/random.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { rounds } from '../../checkers/rounds.ts';
import { deliveredBy, isValid, named, type Call } from './oracle.ts';
import { correctCalls, historyOf, mutate, type Shape } from './small-histories.ts';
import { expectCoarseClockIsSafe } from '../../checkers/coarse-clock.ts';

/** Whether each update that may have happened has a position, from its response or from a stream that has all its values. */
function hasAllPositions(calls: readonly Call[]): boolean {
  const delivered = new Set(
    named(calls, 'watch')
      .flatMap(deliveredBy)
      .map(([, , value]) => value),
  );
  return named(calls, 'change').every(
    ({ type, reported, writes }) =>
      type === 'fail' || reported !== null || writes.every(([, value]) => value !== null && delivered.has(value)),
  );
}

it.each<readonly [string, Shape]>([
  ['positions', { positions: 1, timeouts: 0, deletes: 0.3 }],
  ['positions and timeouts', { positions: 1, timeouts: 0.3, deletes: 0.3 }],
  ['writes without positions', { positions: 0, timeouts: 0.2, deletes: 0 }],
  ['deletes without positions', { positions: 0.2, timeouts: 0.2, deletes: 0.3 }],
])(
  'with %s, the checker raises no false alarm, and misses a violation only rarely and for lack of a position',
  (name, shape) => {
    const counts = { valid: 0, found: 0, missed: 0 };
    const histories = rounds(1200);
    for (let seed = 0; seed < histories; seed++) {
      const prng = random(seed, name);
      const guarantees = Object.fromEntries(
        Object.keys(defaultGuarantees).map((flag) => [flag, prng.next() < 0.15]),
      ) as Guarantees;
      const calls = correctCalls(prng, shape, guarantees);
      if (seed % 8 === 0) expect(isValid(calls, guarantees), `the oracle, on seed ${seed}`).toBe(true);
      else mutate(prng, calls);
      const isFound = dataChecker('feed', guarantees).check(historyOf(calls)).valid === false;
      if (isValid(calls, guarantees) && seed % 4 === 0)
        expectCoarseClockIsSafe(dataChecker('feed', guarantees), historyOf(calls), seed);
      const isRight = isValid(calls, guarantees);
      if (isRight || hasAllPositions(calls))
        expect(isFound, JSON.stringify({ seed, guarantees, calls })).toBe(!isRight);
      counts[isRight ? 'valid' : isFound ? 'found' : 'missed']++;
    }
    expect(Math.min(counts.valid, counts.found)).toBeGreaterThan(histories / 5);
    expect(counts.missed).toBeLessThan(counts.found / 15);
  },
);
