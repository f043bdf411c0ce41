/** Ten nights of a quorum store, in which the names of its failures both merge and split its bugs. */

// @module-tag long
// @module-tag posix
// @module-tag exhaustive

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.ts';
import { createQuorumStore } from './quorum-store.ts';
import { nightlyWorkflowOf } from './workflow.ts';

const root = temporaryFolder('ten-nights');

const runs = (count: number, allowKnown = true) => ({ config: { jobs: 1, seeds: `1..${count}`, allowKnown } });
const runsWith = (faults: string, count: number) => ({ config: { ...runs(count).config, faults } });

it('each of ten nights has the right status, exit code and commit', { timeout: 7_200_000 }, async () => {
  const store = createQuorumStore(join(root, 'quorum'));
  const { plant, edit, commit, git } = store;
  const { expectNight } = await nightlyWorkflowOf(store, ['./system.ts', '--build', 'node --check abd.mjs']);
  await expectNight(runs(6, false), [], 0);

  edit('abd.mjs', 'const me =', 'const me = =');
  commit('break the build');
  edit('abd.mjs', 'const me = =', 'const me =');
  commit('repair the build');
  plant('NO_SYNC');
  commit('skip the sync');
  const second = await expectNight(runs(6, false), ['new'], 1, 'skip the sync');

  const accept = second.failures.map(({ failure }) => failure);
  commit('accept the failure');
  const third = await expectNight({ ...runs(4, false), accept }, ['known'], 0);
  expect.soft(third.output).not.toContain('building commit');

  plant();
  edit('system.ts', 'cache', 'readCache');
  commit('sync again, and rename a setting');
  await expectNight({ ...runs(4), accept }, ['fixed'], 0);

  git('commit', '-q', '--amend', '-m', 'sync each record');
  plant('GAP_ASSERT');
  commit('assert that versions have no gap');
  await expectNight(runs(4), ['new'], 1, 'assert that versions have no gap');

  edit('abd.mjs', 'function save(record) {', 'function checkGap(record) {');
  edit('abd.mjs', "have a gap');", "have a gap');\n}\n\nfunction save(record) {\n  checkGap(record);");
  commit('move the assertion');
  await expectNight({ ...runs(4), lostShard: 2 }, ['known'], 2, 'assert that versions have no gap');

  plant();
  commit('remove the assertion');
  plant('NO_WRITE_BACK');
  commit('skip the write-back');
  // Few runs show this bug, and most of those have lost packets.
  await expectNight(runsWith('packet', 16), ['new', 'fixed'], 1, 'skip the write-back');

  edit('system.ts', 'sizes: [3]', 'sizes: [5]');
  commit('use five nodes');
  plant('NO_WRITE_BACK', 'SMALL_QUORUM');
  commit('wait for two replies');
  await expectNight(runsWith('partition', 4), ['new', 'known'], 1, 'wait for two replies');

  plant();
  commit('fix both bugs');
  plant('NO_SYNC');
  commit('skip the sync again');
  await expectNight(runs(2), ['back', 'fixed'], 1, 'skip the sync again');

  plant();
  commit('sync once more');
  plant('GAP_ASSERT');
  commit('assert again');
  await expectNight(runs(2), ['back', 'fixed'], 1, 'assert again');
});
