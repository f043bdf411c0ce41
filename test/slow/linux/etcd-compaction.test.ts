/** Needs Debian's etcd 3.4 in the simulator. That version drops a delete at the revision of a compaction (etcd 18089). */

import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { runChecker } from '../../../checkers/verdict.ts';
import { fieldsOf } from '../../../src/core/json.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { classOf } from '../../../src/store/failures.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { drawnPart, withScenarioChanges, type RunPlan } from '../../../src/store/plan.ts';
import { searchSeeds } from '../../seeds.ts';
import { planOfProfile } from '../../search/fuzz/plans.ts';

const hasOldEtcd = String(spawnSync('etcd', ['--version']).stdout).includes('etcd Version: 3.4.');

it.runIf(hasOldEtcd)('nodes crash at syncs of a compaction, and the run goes on after a violation', async () => {
  const options = { system: 'etcd-feed', settings: { etcd: 'installed' } };
  const opening = Array<string>(3).fill('crashInMaintenance');
  const run = async (seed: number) => {
    const drawn = withScenarioChanges(await planOfProfile('failoversAtSites', options, seed), { first: opening });
    const trials = { ...drawnPart(drawn).trials, count: opening.length };
    const plan = { ...drawn, course: { ...drawn.course, trials } } as RunPlan;
    const underTest = await systemUnderTestOf(plan);
    const outcome = await simulate(plan, underTest);
    // Replicas that diverge, or too many restarts, may still end the run before its third scenario.
    const lastStartMs = outcome.played.findLast(({ name }) => name === 'crashInMaintenance')?.atMs ?? 0;
    const earlier = outcome.history.filter(({ time }) => time < lastStartMs * 1e6);
    const hasContinued = underTest.workload
      .checkers(10_000)
      .some((checker) => runChecker(checker, earlier).valid === false);
    return { plan, hasContinued, ...outcome };
  };
  const { plan, history, injected } = await searchSeeds(
    { count: 5 },
    run,
    ({ failures, hasContinued }) => hasContinued && failures.map(classOf).includes('feed: missed (delete)'),
  );
  const sites = injected().flatMap((fault) => ('site' in fault && 'reachedMs' in fault ? [fault.site] : []));
  expect(sites).toContainEqual(expect.stringMatching(/^fdatasync db /));
  const checks = history.filter(({ type, value }) => type === 'invoke' && fieldsOf(value)['from'] === 'oldest');
  expect(checks.map(({ value }) => fieldsOf(value)['watcher'])).toEqual(expect.arrayContaining([...plan.nodes]));
});
