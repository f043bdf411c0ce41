// @module-tag long

import { expect, it } from 'vitest';
import { runTwice } from '../../../src/search/fuzz/execute/determinism.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { mixedPlanOf, planOf, systemUnderTestOf, systemNamed } from './plans.ts';

it('two runs of one plan are identical', { tags: ['exhaustive'] }, async () => {
  for (const seed of [1, 2, 3]) {
    const plan = planOf('raft', null, seed);
    expect((await runTwice(plan, systemUnderTestOf(plan))).divergence).toBeNull();
  }
});

it('a nondeterministic protocol is reported with its first differing event and the events before it', async () => {
  const raft = systemNamed('raft');
  let created = 0;
  const plan = planOf('raft', null, 1);
  const careless = {
    ...raft,
    create(env: Parameters<typeof raft.create>[0], settings: Parameters<typeof raft.create>[1]) {
      const order = created++;
      return raft.create({ ...env, random: () => (env.random() + order / 1000) % 1 }, settings);
    },
  };
  const { divergence: difference } = await runTwice(plan, systemUnderTestOf(plan, careless));
  expect(difference?.after).toBeGreaterThan(5);
  expect(difference?.before).toHaveLength(5);
  expect(difference?.first).not.toBe(difference?.second);
  expect(difference?.first).toMatch(/^-?\d+\.\d{3} ms {2}n\d {2}\w+ /);
});

it('these seeds give the pinned hashes on every machine', { tags: ['pinned'] }, async () => {
  const hashes: Record<string, string> = {};
  for (const [system, seed] of [
    ['raft', 1],
    ['raft', 2],
    ['causal-store', 3],
  ] as const) {
    const plan = mixedPlanOf(system, null, seed);
    hashes[`${system} ${seed}`] = (await simulate(plan, systemUnderTestOf(plan))).hash;
  }
  expect(hashes).toMatchInlineSnapshot(`
    {
      "causal-store 3": "118381fdc9e64f2b",
      "raft 1": "d972879c94105edf",
      "raft 2": "1825e3f96cce1c37",
    }
  `);
});
