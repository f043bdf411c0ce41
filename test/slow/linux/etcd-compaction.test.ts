/** Needs Debian's etcd 3.4 in the simulator. That version drops a delete at the revision of a compaction (etcd 18089). */

import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { fieldsOf } from '../../../src/core/json.ts';
import { subjectOf } from '../../../src/runner/resolve/extensions.ts';
import { classOf } from '../../../src/runner/check/failures.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { profiles } from '../../../src/search/fuzz/plan/profiles.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { swarmOptionsOf } from '../../../src/search/fuzz/plan/strategy.ts';
import type { RunPlan } from '../../../src/store/plan.ts';

const hasOldEtcd = String(spawnSync('etcd', ['--version']).stdout).includes('etcd Version: 3.4.');

it.runIf(hasOldEtcd)('nodes crash at syncs of a compaction, and the run goes on after a violation', async () => {
  const { asked } = await resolveFuzz({ system: 'etcd-feed', settings: { etcd: 'installed' } });
  const drawn = profiles.failoversAtSites.draw(drawSetup(await swarmOptionsOf(asked), 1), true);
  const opening = Array<string>(3).fill('crashInMaintenance');
  const trials = drawn.course.kind === 'drawn' && { ...drawn.course.trials, count: opening.length };
  const plan = { ...drawn, version: 5, opening, course: { ...drawn.course, trials } } as RunPlan;
  const { failures, played, history, injected } = await simulate(plan, await subjectOf(plan));

  expect(failures.map(classOf)).toContain('feed: missed (delete)');
  expect(played.filter(({ name }) => name === 'crashInMaintenance')).toHaveLength(opening.length);
  const sites = injected().flatMap((fault) => ('site' in fault && 'reachedMs' in fault ? [fault.site] : []));
  expect(sites).toContainEqual(expect.stringMatching(/^fdatasync db /));
  const checks = history.filter(({ type, value }) => type === 'invoke' && fieldsOf(value)['from'] === 'oldest');
  expect(checks.map(({ value }) => fieldsOf(value)['watcher'])).toEqual(expect.arrayContaining([...plan.nodes]));
});
