import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { jsonLines } from '../../bench/known-bugs/campaign.ts';
import { cachedRunner, campaignPlans, searchWithin, testPlan } from '../../bench/mutants/search.ts';
import { packageRoot } from '../../src/core/package.ts';
import { scenariosOf } from '../../src/runner/plan/resolve-scenarios.ts';
import type { RunPlan } from '../../src/store/plan.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('mutants');
const target = { system: 'raft', mutant: 'stale-read' };
const sideWith = (...flags: string[]) => ({ label: 'A', checkout: packageRoot, code: 'a', flags, firstSeeds: [1] });

it.for([
  [{ seconds: 2.5 }, { isFound: false, runs: 3, cpuSeconds: 3 }],
  [{ seconds: 3 }, { isFound: true, runs: 3, cpuSeconds: 3 }],
  [{ runs: 2 }, { isFound: false, runs: 2, cpuSeconds: 2 }],
  [{ runs: 3 }, { isFound: true, runs: 3, cpuSeconds: 3 }],
] as const)('a failing run counts only if it ends within the budget %j', async ([budget, expected]) => {
  const run = ({ seed }: RunPlan) => Promise.resolve({ hasFailed: seed === 3, cpuSeconds: 1 });
  expect(await searchWithin(campaignPlans(sideWith(), target, 1), run, budget)).toEqual(expected);
});

it('a test follows the policy of its side, and other arguments are errors', async () => {
  const firstOf = async (...flags: string[]) => scenariosOf(await testPlan(sideWith(...flags), target, 1))?.first;
  expect(await firstOf()).toContain('storm');
  expect(await firstOf('--policy', '{"off":["storm"]}')).not.toContain('storm');
  await expect(firstOf('--policy', '{"off":["strom"]}')).rejects.toThrow('"off"');
  await expect(firstOf('--faults', 'kill')).rejects.toThrow('--faults');
});

it('a result is reused only for the same code', async () => {
  const course = { kind: 'listed', operations: [], faults: [], healMs: [] } as const;
  const plan = { ...(await testPlan(sideWith(), target, 1)), course };
  for (const code of ['a', 'a', 'b']) await (await cachedRunner({ ...sideWith(), code }, folder))(plan);
  expect(readdirSync(folder).map((file) => jsonLines(join(folder, file)).length)).toEqual([1, 1]);
});
