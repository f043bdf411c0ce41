/** Users paste the seed and path of a failure into their tests, so those have to outlast Clew's and fast-check's versions. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withInit } from '../../checkers/models/model.ts';
import { register } from '../../checkers/models/register.ts';
import { checkConcurrent, type Schedule } from '../../src/public/concurrency.ts';

/** A read may fill the cache with a value that a write has replaced meanwhile. */
function createCache(schedule: Schedule) {
  let stored = 0;
  let cached: number | undefined;
  const get = schedule.wrap(() => stored);
  const set = schedule.wrap((value: number) => void (stored = value));
  return {
    read: async () => (cached ??= await get()),
    async write(value: number) {
      await set(value);
      cached = undefined;
    },
  };
}

// As Clew 0.11.0 has reported them, with fast-check 4.10.2. The runs before each path pass.
test.each([
  [5, '24', [['1.2'], ['2.0', '2.1']]],
  [32, '23', [['1.2'], ['2.0', '2.1']]],
  [6, '22', [['1.1', '1.2'], ['2.2']]],
])('the failure with the seed %i and the path %s replays in one run, with the same calls', async (seed, path, ids) => {
  const { valid, counterexample } = await checkConcurrent({
    create: createCache,
    operations: {
      read: { call: (cache) => cache.read() },
      write: { arguments: [fc.integer({ min: 1, max: 9 })], call: (cache, value: number) => cache.write(value) },
    },
    model: withInit(register, 0),
    seed,
    path,
    numRuns: 1,
  });
  expect(valid).toBe(false);
  expect(counterexample?.scenario.map((calls) => calls.map(({ id }) => id))).toEqual(ids);
});
