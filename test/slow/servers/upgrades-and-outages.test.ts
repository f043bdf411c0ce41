/** An upgrade of etcd, and full outages of Galera. They need root, and the servers that .ci/install-release installs. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { runTest } from '../../../src/runner/run-test.ts';
import { readRun } from '../../../src/store/read.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const storeDirectory = temporaryFolder('upgrades');
const patiently = { timeout: 1_200_000 };

async function run(options: TestOptions) {
  const all = { cluster: 'netns', seed: 1, rate: 30, storeDirectory, ...options } as const;
  const { runs } = await runTest(all, silentObserver, new AbortController().signal);
  const { results } = await readRun(runs.at(-1)?.directory ?? '');
  const passed = results?.checks?.flatMap(({ name, status }) => (status === 'passed' ? name : []));
  return { valid: results?.valid, reason: results?.reason, passed };
}

function etcd(canRollBack: boolean): string {
  const example = new URL('../../../examples/etcd-upgrade.ts', import.meta.url).href;
  const path = join(storeDirectory, `etcd-${canRollBack}.mjs`);
  const changed = `{ ...base, upgrade: { ...base.upgrade, canRollBack: ${canRollBack} } }`;
  writeFileSync(path, `import { system as base } from '${example}';\nexport const system = ${changed};`);
  return path;
}

it('etcd is valid in each phase of an upgrade from 3.3 to 3.4', patiently, async () => {
  const { valid, reason, passed } = await run({ system: etcd(false) });
  expect(valid, reason).toBe(true);
  expect(passed).toEqual(expect.arrayContaining(['upgrade (mixed versions)', 'upgrade (all new)']));
});

it("etcd can't be rolled back from 3.4 to 3.3", patiently, async () => {
  const { valid, reason } = await run({ system: etcd(true), faults: ['upgrade'], failFast: true });
  expect([valid, reason]).toEqual([false, expect.stringContaining('cluster cannot be downgraded')]);
});

const galera = { system: 'galera', workload: 'append', faults: ['kill', 'power'], failFast: true };

it('Galera keeps its commits in crashes of all nodes', patiently, async () => {
  const { valid, reason, passed } = await run({ ...galera, settings: { 'wsrep-sync-wait': 1 } });
  expect(valid, reason).toBe(true);
  expect(passed).toContain('restartGroup');
});

it('Galera without syncs loses commits in a power cut of all nodes', patiently, async () => {
  const settings = { 'wsrep-sync-wait': 1, 'innodb-flush-log-at-trx-commit': 0 };
  // Each node still syncs its log once a second, and a cut loses nothing if one of them has just done so.
  const cuts = { faults: ['power:all'], runs: 5 };
  const { valid, reason } = await run({ ...galera, ...cuts, settings });
  expect([valid, reason]).toEqual([false, expect.stringMatching(/lacks|lost/)]);
});
