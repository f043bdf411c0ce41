/** Services of the examples that are defined by operations of their own, in simulated runs. */

// @module-tag long

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { runTest, type TestOptions } from '../../../src/public/index.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const store = temporaryFolder('promised-runs');
const service = (name: string) => resolve(import.meta.dirname, `../../../examples/services/${name}.clew.ts`);
const run = async (name: string, options: Partial<TestOptions> = {}) => {
  const { runs } = await runTest({
    system: service(name),
    cluster: 'sim',
    seed: 1,
    storeDirectory: store,
    timeLimitS: 6,
    faults: ['none'],
    ...options,
  });
  return runs[0];
};

it.each(['sessions', 'orders'])('%s, fixed, matches its model', async (name) => {
  expect(await run(name, { settings: { fixed: true }, timeLimitS: 3 })).toMatchObject({ valid: true, reason: null });
});

it.each([
  ['seats', /^(book|cancel|seatsLeft)\(/],
  ['sessions', /^(basket|add)\(/],
  ['limiter', /^request\(\)/],
])('%s returns a response that its model does not allow, and the reason names the call', async (name, reason) => {
  expect(await run(name)).toMatchObject({ valid: false, reason: expect.stringMatching(reason) as string });
});
