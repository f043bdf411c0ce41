/** How the options of a test and its definition decide who chooses its faults, and what else its plan has. */

import { describe, expect, it } from 'vitest';
import { realProcesses, type Capabilities } from '../../../src/cluster/faults.ts';
import { loadsFor } from '../../../src/runner/plan/loads.ts';
import { planTest } from '../../../src/runner/plan/test-plan.ts';
import { chooseFaults } from '../../../src/runner/resolve/extensions.ts';
import { resolveOptions } from '../../../src/runner/resolve/resolve-test.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import type { DrawnSchedule } from '../../../src/store/plan.ts';

const names = [
  ...Object.keys(realProcesses),
  'cut',
  'kill',
  'pause',
  'clock',
  'loss',
  'delay',
  'duplicate',
  'reorder',
  'bandwidth',
];
const everything = {
  ...Object.fromEntries(names.map((name) => [name, true])),
  real: 'it is simulated',
} as unknown as Capabilities;

interface Test extends Partial<TestOptions> {
  /** Fields of the definition. */
  readonly fields?: object;
  readonly on?: 'sim' | 'netns';
}

/** Nothing is built or probed: the cluster can inject every fault. The default system has three servers with a status. */
async function planOf({ fields, on = 'sim', faults = ['kill'], ...asked }: Test = {}) {
  const resolved = await resolveOptions({
    system: './examples/etcd.ts',
    cluster: 'netns',
    seed: 1,
    faults: faults[0] === 'all' ? faults : ['kill'],
    ...asked,
  });
  const system = { ...resolved.system, ...fields };
  const options = { ...resolved, system, faults: (await chooseFaults(faults, system, resolved.workload)).kinds };
  const { plan, about } = planTest(
    options,
    { kind: on, reason: '' },
    on === 'sim' ? everything : { ...everything, records: 'it is real', files: 'it is real' },
    1,
  );
  return { ...plan, course: plan.course as DrawnSchedule, about };
}

const upgrade = { upgrade: { run: () => ({}) } };
const badDisk = (...survives: string[]) => ({ badDisk: { survives }, survives: ['kill'] });

it.each<[string, Test, string]>([
  ['a cluster', {}, 'reactive'],
  ['a single node', { nodes: 1 }, 'reactive'],
  ['a single node that depends on another server', { nodes: 1, fields: { needs: {} } }, 'timed every 4 s'],
  ['a cluster with --fault-interval', { faultIntervalS: 2 }, 'timed every 2 s'],
  ['a cluster without faults', { faults: ['none'] }, 'timed every 1.5 s'],
  ['Byzantine nodes alone', { system: 'pbft', faults: ['byzantine'] }, 'timed every 1.5 s'],
  ['an upgrade, also of one node', { nodes: 1, fields: upgrade, faults: ['upgrade'] }, 'reactive in phases'],
  ['a system with two versions, without that fault', { fields: upgrade }, 'reactive'],
  [
    'the faults of a bad disk, if they are named',
    { fields: { ...badDisk('errors'), ...upgrade }, faults: ['disk', 'upgrade'] },
    'reactive on a bad disk',
  ],
  [
    'a bad disk among the default faults',
    { fields: badDisk('errors'), faults: ['all'] },
    'reactive, last on a bad disk',
  ],
  [
    'a bad disk in a cluster that needs each node',
    { nodes: 2, fields: badDisk('errors'), faults: ['disk'] },
    'reactive',
  ],
])('who chooses the faults for %s', async (_, test, expected) => {
  const {
    course: { scenarios },
    badDisk: classes,
    about,
  } = await planOf(test);
  const disks = scenarios?.last === undefined ? ' on a bad disk' : ', last on a bad disk';
  const reactive = `reactive${scenarios?.hasVersionPhases ? ' in phases' : ''}${classes ? disks : ''}`;
  expect(scenarios === undefined ? `timed every ${about.faultIntervalS} s` : reactive).toBe(expected);
});

describe('a default test with a bad disk', () => {
  const disksOf = async (test: Test) => {
    const plan = await planOf({ faults: ['all'], fields: badDisk('errors', 'corruption'), ...test });
    const omitted = plan.about.omittedFaults?.find(({ name }) => name === 'badDisk');
    return [plan.badDisk, plan.course.asked, omitted && 'reason' in omitted ? omitted.reason : null];
  };

  it('damages files only where a majority goes on', async () => {
    expect(await disksOf({})).toEqual([['errors', 'corruption'], ['kill'], null]);
    expect(await disksOf({ nodes: 2 })).toEqual([
      ['errors'],
      ['kill'],
      'corruption: a test needs three nodes, of which any two serve',
    ]);
  });

  it('gives a single node timed errors, and says what it leaves out', async () => {
    const lacks = 'a test with timed faults lacks that; use the command "fuzz"';
    expect(await disksOf({ nodes: 1 })).toEqual([
      undefined,
      ['kill', 'disk:io-error', 'disk:write-error'],
      `corruption: ${lacks}`,
    ]);
    expect(await disksOf({ faultIntervalS: 1 })).toEqual([undefined, ['kill'], `errors, corruption: ${lacks}`]);
  });

  it('gets the settings that expose it', async () => {
    const fields = { badDisk: { survives: ['errors'], settings: { sync: true } }, survives: ['kill'] };
    expect([(await planOf({ fields, faults: ['all'] })).settings, (await planOf({ fields })).settings]).toEqual([
      { sync: true },
      {},
    ]);
  });
});

it('servers may take longer than the default time, and never longer than a limit of the user', async () => {
  const endingOf = async (test: Test) => (await planOf(test)).course.scenarios?.ending;
  expect(await endingOf({})).toEqual({ mayOverrun: true, triesEachKind: true, completesSkew: true });
  expect(await endingOf({ timeLimitS: 20 })).toEqual({ mayOverrun: false, triesEachKind: true, lastStartMs: 20_000 });
  expect(await endingOf({ system: 'raft' })).toMatchObject({ mayOverrun: false });
});

it('a definition with "failsOn" gets 15 s without faults, unless the time is limited', async () => {
  const fields = { failsOn: ['slowdown'] };
  const plans = [await planOf({ fields }), await planOf({ fields, timeLimitS: 20 }), await planOf()];
  expect(plans.map(({ course }) => course.scenarios?.firstFaultMs)).toEqual([15_000, undefined, undefined]);
});

it('only a simulated protocol gets duplicates, since TCP hides them from servers', async () => {
  const faults = ['packet'];
  const plans = [
    await planOf({ system: 'raft', faults }),
    await planOf({ system: 'raft', faults, on: 'netns' }),
    await planOf({ faults }),
  ];
  expect(plans.map(({ course }) => course.scenarios?.firstConditions.includes('duplicates'))).toEqual([
    true,
    false,
    false,
  ]);
  const ofKills = await planOf({ system: 'raft' });
  expect([...plans, ofKills].map(({ simulator }) => simulator.network?.copyDelayUs !== undefined)).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

it('most power cuts of a simulated test tear a write', async () => {
  const plans = [await planOf({ faults: ['power'] }), await planOf()];
  expect(plans.map(({ simulator }) => simulator.disk?.tornPerMille)).toEqual([800, undefined]);
});

it('servers get overlapping updates, and the values that they ask for', async () => {
  const traitsOf = async (test: Test) => {
    const { cluster, about, course } = await planOf(test);
    return [cluster, about.world?.kind, course.hasConflictingUpdates, course.valueOffset !== undefined];
  };
  expect(await traitsOf({})).toEqual([undefined, 'plain', true, true]);
  expect(await traitsOf({ on: 'netns', fields: { recognizableValues: false } })).toEqual([
    'netns',
    undefined,
    true,
    false,
  ]);
  expect(await traitsOf({ system: 'raft' })).toEqual([undefined, 'plain', undefined, false]);
});

it('a short test of a real protocol leaves out its disk faults', async () => {
  const hasDiskFaults = async (test: Test) =>
    (await planOf({ system: 'raft', faults: ['all'], ...test })).course.asked?.includes('disk');
  expect([await hasDiskFaults({ on: 'netns' }), await hasDiskFaults({ on: 'netns', timeLimitS: 7 })]).toEqual([
    true,
    false,
  ]);
});

it('a reactive test has Byzantine nodes of mixed kinds, and leaves its other faults as they are', async () => {
  const { course } = await planOf({ system: 'pbft', faults: ['byzantine', 'kill'] });
  const mixed = course.schedule.filter(({ plan }) => plan.shape === 'mixed');
  expect(mixed.map(({ kind }) => kind)).toEqual(['byzantine']);
});

it.each<[string, Test, number, number]>([
  ['servers', {}, 2, 12],
  ['one server', { nodes: 1 }, 2, 8],
  ['servers with --concurrency', { concurrency: 6 }, 2, 6],
  ['servers with --rate', { rate: 100 }, 0, 6],
  ['servers that declare their availability', { fields: { availability: 0.9 } }, 0, 6],
  ['a protocol', { system: 'raft', nodes: 3 }, 0, 6],
])('the rows of the table of loads, and the clients, in a test of %s', async (_name, test, rows, clients) => {
  const { course, concurrency } = await planOf(test);
  expect([course.loads?.length ?? 0, concurrency]).toEqual([rows, clients]);
});

it.each(['existing', 'kubernetes', 'ssh'] as const)('no row adds calls on %s', (cluster) => {
  const target = { system: {}, supports: { varyLoad: true, checkByKey: true } } as Parameters<typeof loadsFor>[1];
  expect(loadsFor({ off: [] }, { ...target, cluster: 'netns' }).loads).toContain('denseBurst');
  expect(loadsFor({ off: [] }, { ...target, cluster })).toEqual({});
});
