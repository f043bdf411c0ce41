/** Faults of a node's clock reach its program, whichever way the program reads the time. */

// @module-tag long

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { prepareTest } from '../../../src/runner/run-test.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';

const system = join(import.meta.dirname, 'clocks/stamps.clew.ts');

test.each([
  ['Date', 'invalid'],
  ['Temporal', 'invalid'],
  ['monotonic', 'valid'],
])('a server that orders writes by the clock %s is %s under clock faults', async (clock, verdict) => {
  const options = { system, faults: ['clock'], timeLimitS: 20, faultIntervalS: 2, settings: { clock } };
  const { plan, underTest } = (await prepareTest({ cluster: 'sim', seed: 1, ...options })).next(0);
  const { failures, unknown } = await simulate(plan, underTest);
  expect([failures.length === 0 ? 'valid' : 'invalid', unknown]).toEqual([verdict, null]);
});
