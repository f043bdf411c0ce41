/**
 * A failing run, its listed plan and its regression file fail alike, for each kind of run and each check.
 *
 * @module-tag long
 */

import { expect, it } from 'vitest';
import { classOf } from '../../../../src/store/failures.ts';
import { campaignRules, withRules } from '../../../../src/runner/plan/rules.ts';
import { systemUnderTestOf } from '../../../../src/runner/resolve/extensions.ts';
import type { TestOptions } from '../../../../src/runner/resolve/test-options.ts';
import { prepareTest } from '../../../../src/runner/run-test.ts';
import { checkFix } from '../../../../src/search/fuzz/fixes/check-fix.ts';
import { drawSetup } from '../../../../src/search/fuzz/plan/draw-setup.ts';
import { profiles } from '../../../../src/search/fuzz/plan/profiles.ts';
import { swarmOptionsOf } from '../../../../src/search/fuzz/plan/strategy.ts';
import { resolveFuzz } from '../../../../src/search/fuzz/resolve/campaign-options.ts';
import { shrinkListed } from '../../../../src/search/fuzz/shrink/shrink-listed.ts';
import { formatPlan, type RunPlan } from '../../../../src/store/plan.ts';
import { planFrom } from '../../../../src/store/read-plan.ts';
import { searchSeeds } from '../../../seeds.ts';
import { classesOf, runOf, several } from '../../several/plans.ts';

type Target = Pick<TestOptions, 'system' | 'mutant' | 'settings' | 'faults'>;

const throughFile = (plan: RunPlan): RunPlan => planFrom(JSON.parse(formatPlan(plan)), 'the plan');

const testPlan = async (options: TestOptions): Promise<RunPlan> =>
  (await prepareTest({ cluster: 'sim', seed: 1, timeLimitS: 10, rate: 15, ...options })).next(0).plan;

/** Three kinds of test, and each run profile that applies. */
async function plansOfEachKind(target: Target): Promise<Readonly<Record<string, RunPlan>>> {
  const setup = drawSetup(await swarmOptionsOf((await resolveFuzz(target)).requested), 1);
  const drawn = Object.entries(profiles)
    .filter(([, profile]) => profile.appliesTo(setup))
    .map(([name, profile]) => [name, profile.draw(setup, true)] as const);
  const plans = Object.fromEntries(drawn.map(([name, plan]) => [name, withRules(plan, campaignRules(plan))]));
  if (!setup.supports.checkLongRuns) return plans;
  return {
    test: await testPlan(target),
    timedTest: await testPlan({ ...target, faultIntervalS: 1 }),
    failFast: await testPlan({ ...target, failFast: true }),
    ...plans,
  };
}

/** Returns the regression file, or null if the run has no failure whose class begins with `start`. */
async function expectAlike(kind: string, plan: RunPlan, start: string, budgetMs = 100): Promise<RunPlan | null> {
  const run = await runOf(throughFile(plan));
  const classes = run.failures.map(classOf);
  if (classes.length === 0) return null;
  const listed = await classesOf(throughFile(run.listed()));
  expect.soft(listed, `the listed plan of ${kind}`).toEqual(classes);
  const failure = classes.find((name) => name.startsWith(start) && listed.includes(name));
  if (failure === undefined) return null;
  const underTest = await systemUnderTestOf(plan);
  // However far shrinking gets in this time, its result has to fail.
  const file = throughFile(
    (await shrinkListed(run, underTest, failure, { budgetMs, onProgress: () => undefined })).plan,
  );
  expect.soft(await classesOf(file), `the regression file of ${kind}`).toContain(failure);
  return file;
}

const noFailover = `${import.meta.dirname}/no-failover.ts`;
const ids = (bug: string): Target => ({ system: './test/verdicts/ids.clew.mjs', settings: { bug }, faults: ['kill'] });
const service = (bugs: string): Target => ({ system: several, settings: { bugs } });

it('a test with timed faults keeps its check of the majority', async () => {
  const options = { system: noFailover, faults: ['pause:n1'], faultIntervalS: 20, timeLimitS: 60, rate: 5 };
  const file = await searchSeeds(
    { count: 20 },
    async (seed) => expectAlike('the test', await testPlan({ ...options, seed }), 'majority-progress'),
    (found) => found !== null,
  );
  expect(file && (await checkFix(file, await systemUnderTestOf(file), 'majority-progress', {})).valid).toBe(false);
});

it.each([
  ['all-or-compensated: half-done', { system: 'saga', mutant: 'unknown-not-compensated' }],
  ['all-or-compensated: unexpected', { system: 'saga', mutant: 'calls-without-name' }],
  // Only a key that ends during the faults keeps its divergence.
  ['convergence', { system: 'causal-store', mutant: 'fifo-only', faultIntervalS: 1, mix: { operationsPerKey: 8 } }],
])('the regression file for "%s" passes on the correct system', async (failure, options) => {
  let file: RunPlan | null = null;
  for (let seed = 1; file === null && seed <= 20; seed++)
    file = await expectAlike('the test', await testPlan({ ...options, seed }), failure, 1000);
  expect(file && (await runOf({ ...file, mutant: null }))).toMatchObject({ failures: [], unknown: null });
});

it.for<readonly [string, Target]>([
  ['invariants', { system: 'paxos', mutant: 'highest-value' }],
  ['linearizable', { system: 'raft', mutant: 'stale-read' }],
  ['unique-ids', ids('same-id')],
  ['replicas-agree', ids('diverges')],
  ['majority-progress', ids('needs-n1')],
  ['progress', { system: 'raft', mutant: 'strictly-up-to-date' }],
  ['monotonic-terms', ids('term-falls')],
  ['monotonic-commits', ids('commit-falls')],
  ['one-leader-per-term', ids('two-leaders')],
  ['crashes', { system: './examples/bad-disk/store.clew.ts', settings: { bug: 'leftover' }, faults: ['disk', 'kill'] }],
  ['crashes', service('crash')],
  ['errors', service('500')],
  ['promise', service('likes')],
  ['races', { system: './test/runner/check/races/wallet.clew.ts', faults: ['none'] }],
])('each kind of run keeps a failure of %s', { tags: ['exhaustive'], timeout: 600_000 }, async ([check, target]) => {
  const failed: string[] = [];
  for (const [kind, plan] of Object.entries(await plansOfEachKind(target)))
    if ((await expectAlike(kind, plan, check)) !== null) failed.push(kind);
  expect(failed).not.toEqual([]);
});
