/** What a run of native programs tells the user, and how the cluster of a plan is chosen. Nothing is built or started. */

import { expect, it } from 'vitest';
import type { Installation } from '../../../src/cluster/cluster.ts';
import { capabilitiesOn, clusterOf, disksFor } from '../../../src/runner/build/create-cluster.ts';
import { installationChange, withContainers, withInstallation } from '../../../src/runner/build/native-programs.ts';
import { buildForCampaign, buildPrograms } from '../../../src/runner/build/programs.ts';
import { chooseFaults, systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { scriptedPlan, scriptedSystemUnderTest } from '../scripted-cluster.ts';

const recorded: Installation = { processor: 'A', features: 'sse avx', files: { '/bin/a': '1', '/lib/b': '2' } };

it.each<[Partial<Installation>, string | null]>([
  [{}, null],
  [{ files: { '/bin/a': '9', '/lib/b': '2' } }, 'other files (/bin/a)'],
  [{ files: { '/bin/a': '2', '/lib/b': '2' } }, 'other files (/bin/a)'],
  [{ files: { '/bin/a': '1' } }, null],
  [{ files: { '/lib/b': '2' } }, 'other files (/bin/a)'],
  [{ files: { '/opt/a': '1', '/lib/b': '2' } }, 'the same files at other paths (now /opt/a)'],
  [{ files: { ...recorded.files, c: '3', d: '4', e: '5', f: '6' } }, 'other files (c, d, e and 1 more)'],
  [{ processor: 'B' }, 'another processor (A; this one has the same features)'],
  [{ features: 'sse amx' }, 'another processor (A; this one lacks avx; this one adds amx)'],
])('a replay says how this machine differs from that of its run: %j', (now, difference) => {
  const change = installationChange(recorded, { ...recorded, ...now }, (path) => path === '/lib/b');
  expect(change).toBe(difference && `this replay may not be exact: the run was recorded with ${difference}`);
});

it('a plan records what its run has used, and the user hears of other containers and of calls that were not simulated', () => {
  const warnings: string[] = [];
  const warn = (text: string) => void warnings.push(text);
  const usage = (...calls: string[]) => ({
    unsupported: new Set(calls),
    installation: () => recorded,
    whyInexact: () => '',
  });
  const plan = withContainers(withInstallation(scriptedPlan(), usage(), warn), { web: '1', db: '2' }, warn);
  expect([plan.installation, plan.containers, warnings]).toEqual([recorded, { web: '1', db: '2' }, []]);
  withContainers(withInstallation(plan, usage('io_uring_setup'), warn), { web: '1', db: '3' }, warn);
  expect(warnings).toEqual([
    'not simulated, so the program got an error: io_uring_setup',
    'this replay may differ: the run was recorded with other containers (db)',
  ]);
});

it('a plan without a cluster is simulated, and one of steps does nothing by itself', async () => {
  const plan = scriptedPlan({ plan: { system: 'raft' } });
  const underTest = await systemUnderTestOf(plan);
  const options = { runId: 'test', directory: null };
  const clusters = [
    await clusterOf(plan, underTest, options),
    await clusterOf({ ...plan, course: { kind: 'steps', steps: [] } }, underTest, options),
  ];
  expect(clusters.map(({ kind, play }) => [kind, play !== undefined])).toEqual([
    ['sim', false],
    ['sim', true],
  ]);
  expect(await capabilitiesOn(plan, underTest, [])).toMatchObject({ kill: true, adversary: true });
  expect(await buildForCampaign(underTest, {} as never)).toEqual({});
});

it('nodes get disks of their own only for the faults that need them', async () => {
  const { system } = scriptedSystemUnderTest();
  const losesPower = async (name: string) => disksFor((await chooseFaults([name], system)).kinds).losesPower;
  expect([await losesPower('power'), await losesPower('kill')]).toEqual([true, false]);
});

it('programs for containers are not built on this machine', async () => {
  const { system } = scriptedSystemUnderTest({
    fields: { run: () => expect.fail('the definition was asked for its programs') },
  });
  await expect(buildPrograms({ system, module: '' }, 'docker')).resolves.toBeUndefined();
});
