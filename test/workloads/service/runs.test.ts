/** Services of the examples that are defined by operations of their own, in simulated runs. */

// @module-tag long

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { runTest, type TestOptions } from '../../../src/public/index.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { searchSeeds } from '../../seeds.ts';

const store = temporaryFolder('promised-runs');
const service = (name: string) => resolve(import.meta.dirname, `../../../examples/services/${name}.clew.ts`);
const run = async (name: string, options: Partial<TestOptions> = {}) => {
  const { runs } = await runTest({
    system: service(name),
    cluster: 'sim',
    seed: 1,
    storeDirectory: store,
    timeLimitS: 3,
    faults: ['none'],
    ...options,
  });
  return runs[0];
};

const tagsOf = (name: string) => ({ tags: name === 'sessions' ? [] : ['exhaustive'] });

for (const name of ['sessions', 'orders']) {
  it(`${name}, fixed, matches its model`, tagsOf(name), async () => {
    expect(await run(name, { settings: { fixed: true } })).toMatchObject({ valid: true, reason: null });
  });
}

const reasons = { seats: /^(book|cancel|seatsLeft)\(/, sessions: /^(basket|add)\(/, limiter: /^request\(\)/ };
for (const [name, reason] of Object.entries(reasons)) {
  it(`${name} returns a response that its model forbids, and the reason names the call`, tagsOf(name), async () => {
    const timeLimitS = name === 'sessions' ? 2 : 6;
    const failed = await searchSeeds(
      { count: 20 },
      (seed) => run(name, { seed, timeLimitS }),
      (one) => one?.valid !== true,
    );
    expect(failed).toMatchObject({
      valid: false,
      reason: expect.stringMatching(reason) as string,
    });
  });
}
