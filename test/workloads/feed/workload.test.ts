/** The workload against a small server, in the simulator. */

import { expect, it } from 'vitest';
import { fieldsOf, listOf } from '../../../src/core/json.ts';
import { checkDefinition } from '../../../src/runner/resolve/definition.ts';
import { executePlan } from '../../../src/runner/execute/execute-plan.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { classOf } from '../../../src/store/failures.ts';
import { resolveOptions } from '../../../src/runner/resolve/resolve-test.ts';
import { capabilitiesOn, clusterOf } from '../../../src/runner/build/create-cluster.ts';
import { planTest } from '../../../src/runner/plan/test-plan.ts';
import { expectedChecks } from '../../../src/search/fuzz/check/campaign-checks.ts';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { drawTrials } from '../../../src/search/fuzz/plan/draw-trials.ts';
import { swarmOptionsOf } from '../../../src/search/fuzz/plan/strategy.ts';
import { runSeed } from '../../../src/search/fuzz/execute/work.ts';
import type { RequestedCampaign } from '../../../src/store/campaign.ts';
import { checkedInNoRun, sumOfChecks } from '../../../src/store/check-totals.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { system as definition } from './store.clew.ts';
import { searchSeeds } from '../../seeds.ts';

const system = `${import.meta.dirname}/store.clew.ts`;
/** Only some runs have broken connections. The first of these also has no crowds, which take time. */
const seeds = { first: 6, count: 30 };

async function execute(plan: RunPlan) {
  const underTest = await systemUnderTestOf(plan);
  return executePlan(plan, underTest, await clusterOf(plan, underTest, { runId: 'feed', directory: null }));
}

async function run(settings: RunPlan['settings'], seed = seeds.first) {
  const options = await resolveOptions({
    system,
    cluster: 'sim',
    settings,
    faults: ['none'],
    timeLimitS: 2,
    rate: 25,
    seed,
  });
  const capabilities = await capabilitiesOn({ ...options.plan, cluster: 'sim' }, options, options.faults);
  return execute(planTest(options, { kind: 'sim', reason: 'as asked' }, capabilities, seed).plan);
}

it('a correct store passes although connections break, and its listed plan gives the same streams', async () => {
  const batchesOf = ({ history }: Awaited<ReturnType<typeof run>>) =>
    history.flatMap(({ f, value }) => (f === 'watch' ? listOf(value).map(fieldsOf) : []));
  const outcome = await searchSeeds(
    seeds,
    (seed) => run({}, seed),
    (one) => {
      expect(one).toMatchObject({ failures: [], unknown: null });
      return batchesOf(one).some((batch) => batch['brokenConnections'] === 1);
    },
  );
  expect(batchesOf(await execute(outcome.listed()))).toEqual(batchesOf(outcome));
});

it.each([
  [{ bug: 'no-tombstones' }, 'feed: missed (delete)'],
  [{ bug: 'no-tombstones', program: true }, 'feed: missed (delete)'],
  [{ bug: 'resumes-from-now' }, 'feed: stalled'],
  [{ bug: 'no-tombstones', positions: 'wide' }, 'feed: missed (delete)'],
  [{ later: 'fails' }, 'feed: unavailable'],
  [{ later: 'closes', positions: 'none' }, 'feed: unavailable'],
  [{ later: 'hangs', positions: 'none' }, 'feed: stalled'],
  [{ later: 'compacts' }, 'feed: unrequested-compaction'],
])('a run with %j fails as %s', { tags: ['long'] }, async (settings, failure) => {
  const classesOf = async (seed: number) => (await run(settings, seed)).failures.map(classOf);
  await searchSeeds(seeds, classesOf, (classes) => classes.includes(failure));
});

it.each([
  [{ positions: 'none' }, { status: 'passed' }],
  [{ positions: 'wide' }, { status: 'passed' }],
  [{ later: 'ends-after-each' }, { status: 'passed' }],
  [{ later: 'refuses' }, { status: 'not-checked', reason: 'n1 refused watches after the faults' }],
])('a run with %j has no failure, and its final state is %j', { tags: ['long'] }, async (settings, check) => {
  const { failures, history } = await run(settings);
  expect(failures).toEqual([]);
  expect(dataChecker('feed').check(history).checks).toMatchObject([check]);
});

it.each([
  ['rounded-position', 'a position is a whole number below 2^53, a string of digits'],
  ['bigint-position', 'it yielded a BigInt'],
  ['type-error', '"watch" threw an error: events is not iterable'],
  ['text-position', '"watch" yielded {"upTo":"1-0"}, and has to yield'],
])('the mistake %s in a client is a usage error', async (bug, message) => {
  await expect(run({ bug })).rejects.toThrow(message);
});

it('a misspelt guarantee is refused', () => {
  expect(() => checkDefinition(system, { ...definition, feed: { coalesce: true } })).toThrow(
    'did you mean "coalesces"?',
  );
});

const requested: RequestedCampaign = {
  system,
  mutant: null,
  workload: null,
  nodes: null,
  faults: null,
  beyondBudget: false,
  settings: {},
  firstSeed: 1,
  lastSeed: 1,
};

it('a campaign begins with each workload in turn, polls streams beside its trials, and names the workloads that it left out', async () => {
  const options = await swarmOptionsOf(requested);
  expect([1, 2].map((one) => drawSetup(options, one).workload.argument)).toEqual(['feed', 'register']);
  const seed = seeds.first;
  const setup = drawSetup(await swarmOptionsOf({ ...requested, workload: 'feed' }), seed);
  const { checks, failures } = await runSeed(() => drawTrials(setup, true, { moves: ['together'], count: 3 }), seed);
  expect(failures).toEqual([]);
  expect(checks?.passed.checker).toContain('feed');
  const sum = sumOfChecks(await expectedChecks(requested));
  sum.add(seed, checks);
  expect(checkedInNoRun(sum.all().checks).filter(({ kind }) => kind === 'workload')).toMatchObject([
    { name: 'its-own', reason: 'not drawn by default; name it with --workload' },
    { name: 'register', reason: 'not drawn by these seeds' },
  ]);
});
