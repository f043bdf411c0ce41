/** The options of a test: their defaults, their mistakes, the faults that they select, and the command that repeats them. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { FaultKind } from '../../../nemesis/fault.ts';
import { findConfigFile } from '../../../src/runner/resolve/config-file.ts';
import { checkDataTypes } from '../../../src/runner/resolve/definition-data-types.ts';
import { checkRoles } from '../../../src/runner/resolve/definition-roles.ts';
import {
  checkSettingNames,
  chooseFaults,
  withPlannedInvariants,
  loadSystemAndWorkload,
  loadSystem,
  systemUnderTestOf,
  systemUnder,
} from '../../../src/runner/resolve/extensions.ts';
import { faultsFor, omittedFaults, type FaultRequest } from '../../../src/runner/resolve/fault-selection.ts';
import { omittedPacketEffects } from '../../../src/runner/resolve/omitted-packets.ts';
import { recoveryMs } from '../../../src/runner/resolve/recovery-time.ts';
import { resolveOptions } from '../../../src/runner/resolve/resolve-test.ts';
import { defaultFaults, withTimeForScript } from '../../../src/runner/resolve/scripts.ts';
import { commandOf, tooFewNodes, type TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { scriptedCluster, scriptedPlan, scriptedSystemUnderTest } from '../scripted-cluster.ts';

const folder = temporaryFolder('options');
const resolve = (options: Partial<TestOptions>) =>
  resolveOptions({ system: 'raft', cluster: 'sim', seed: 1, faults: ['kill'], ...options });
const servers = (fields: object = {}) => scriptedSystemUnderTest({ fields }).system;
const namesOf = (faults: readonly { readonly name: string }[]) => faults.map(({ name }) => name);

it.each<[Partial<TestOptions>, string]>([
  [{}, '--world plain --faults kill'],
  [
    { faults: ['none'], nodes: 3, concurrency: '3n', rate: 0.5 },
    '--world plain --faults none --nodes 3 --concurrency 9 --rate 0.5',
  ],
  [{ world: 'drawn', timeLimitS: 50, failFast: true }, '--world drawn --faults kill --time-limit 50 --fail-fast'],
  [
    { mix: { reads: 0.5, readers: 0.25, activeKeys: 2 } },
    '--world plain --faults kill --mix reads=0.5,readers=0.25,activeKeys=2',
  ],
  [
    { without: 'invariants', consistency: true },
    '--world plain --faults kill --without invariants --consistency spectrum',
  ],
])('the command that repeats a run has each option that differs from its default: %j', async (asked, expected) => {
  const options = await resolve(asked);
  const [, rest = ''] = commandOf({ ...options, cluster: 'sim', seed: 1 }).split(' test raft --cluster sim --seed 1 ');
  expect(rest.replace(' --no-config', '')).toBe(expected);
});

it.each<[Partial<TestOptions>, string]>([
  [{ nodes: 0 }, 'nodes must be a whole number from 1'],
  [{ nodes: 2.5 }, 'nodes must be a whole number from 1'],
  [{ rate: NaN }, 'rate must be a number from 0'],
  [{ concurrency: 'many' }, 'concurrency must be a number or a number per node'],
  [{ mix: { reads: 2 } }, 'reads must be a number from 0 to 1'],
  [{ mix: { activeKeys: 1.5 } }, 'activeKeys must be a whole number from 1'],
  [{ mix: { transactionLength: 2 } }, 'unknown part of the mix of register "transactionLength"'],
  [{ cluster: 'netns', world: 'drawn' }, 'only simulated runs have a world to choose'],
  [{ cluster: 'cloud' as never }, 'unknown cluster "cloud"'],
  [{ hints: false }, '--no-hints has no effect without --mutant'],
  [{ workload: 'barrier' }, 'raft has no workload barrier'],
  [{ system: 'rafts' }, 'did you mean "raft"'],
  [{ faults: ['byzantine'] }, 'raft defines no Byzantine behaviours'],
  [{ faults: ['damage'] }, 'the fault damage is for the files of servers'],
  [{ faults: ['upgrade'] }, 'the fault upgrade needs "upgrade"'],
  [{ faults: ['stall'] }, 'the fault stall is for programs that start with "go run"'],
  [{ system: './examples/etcd.ts', cluster: 'netns', faults: ['membership'] }, 'needs "join" and "leave"'],
])('a mistake in the options is named before anything starts: %j', async (asked, message) => {
  await expect(resolve(asked)).rejects.toThrow(message);
});

it('a mutant chooses its faults, unless the user names others or wants no hints', async () => {
  const { system } = await loadSystem('raft');
  const { name: mutant, faults: needed } = system.mutants.find(({ faults }) => faults.length > 0) ?? expect.fail();
  const sourceOf = async (options: object) => {
    const { faultSource, faults } = await resolveOptions({ system: 'raft', cluster: 'sim', mutant, ...options });
    return faultSource === 'all' ? 'all' : [faultSource, ...namesOf(faults)];
  };
  expect(await sourceOf({})).toEqual(['mutant', ...needed]);
  expect([await sourceOf({ faults: ['pause:one'] }), await sourceOf({ hints: false })]).toEqual([
    ['user', 'pause:one'],
    'all',
  ]);
});

it('a system with too few nodes gets a warning that says what it no longer survives', async () => {
  const { system } = await loadSystemAndWorkload({ system: 'raft', mutant: null, workload: null });
  const tolerant = {
    ...system,
    sizes: [5],
    budget: { damage: () => 0, progress: (nodes: number) => Math.floor((nodes - 1) / 2) },
  };
  expect([1, 3, 5].map((nodes) => tooFewNodes(tolerant, nodes))).toEqual([
    'with 1 node, raft survives no node that is down: that takes 3',
    'raft is meant for 5 nodes or more, and has 3',
    null,
  ]);
  expect(tooFewNodes(servers({ sizes: [5, 3] }), 3)).toBeNull();
});

it('a test has a quarter of its time without faults, up to 5 s', () => {
  expect([8, 60].map(recoveryMs)).toEqual([2000, 5000]);
});

describe('the faults of a run', () => {
  const { capabilities } = scriptedCluster().cluster.faults;
  const cluster = { kind: 'sim', machines: ['n1', 'n2', 'n3'], capabilities } as const;
  const select = async (faultSource: FaultRequest['faultSource'], names: string[], fields: object, abilities = {}) => {
    const system = servers(fields);
    const { kinds } = await chooseFaults(names, system);
    return namesOf(
      faultsFor({ faults: kinds, faultSource }, system, {
        ...cluster,
        capabilities: { ...capabilities, ...abilities },
      }),
    );
  };

  it('are by default those that the system survives, a test can measure, and the cluster can inject', async () => {
    const survives = ['kill', 'clock', 'connection'];
    expect(await select('all', [...survives, 'pause'], { survives }, { connections: true })).toEqual(['kill']);
    expect(await select('mutant', [...survives, 'pause'], { survives })).toEqual(['kill', 'pause']);
  });

  it('are never dropped if the user has named them', async () => {
    await expect(select('user', ['clock'], {})).rejects.toThrow("the sim cluster can't do the fault clock here");
  });

  it('list what the definition has and the run lacks, but not what only needs more nodes', () => {
    const omitted = (fields: object) => namesOf(omittedFaults(servers(fields), { ...cluster, machines: ['n1'] }));
    const faultCommands = { compact: { start: () => [] } };
    expect(omitted({ survives: ['kill', 'partition', 'clock'] })).toEqual(['clock']);
    expect(omitted({ survives: ['kill:one', 'partition:one'] })).toEqual(['partition:one']);
    expect(omitted({ survives: ['kill'], faultCommands })).toEqual(['compact']);
    expect(omitted({ survives: ['kill'], faultCommands, excludedFaults: ['compact'] })).toEqual([]);
  });

  it('list the effects on packets that a real cluster lacks', () => {
    const able = {
      ...capabilities,
      loss: true,
      bandwidth: true,
      duplicate: true,
      delay: 'no netem',
      reorder: 'no netem',
    } as const;
    const omitted = (name: string, kind: 'sim' | 'netns') =>
      namesOf(omittedPacketEffects([{ name } as FaultKind], kind, able));
    expect([omitted('packet', 'netns'), omitted('packet', 'sim'), omitted('kill', 'netns')]).toEqual([
      ['packet (delay, reorder)'],
      [],
      [],
    ]);
  });

  it('of a stored plan are all bundled ones, and those that it aims at a host', async () => {
    const plan = scriptedPlan({
      faults: [{ kind: 'kill:one', nodes: ['n1'], s: 1, forS: 1 }],
      plan: { system: 'raft' },
    });
    const underTest = await systemUnderTestOf(plan);
    expect(namesOf(underTest.faults)).toEqual(expect.arrayContaining(['kill', 'kill:one']));
    expect([
      underTest.system.invariants.length > 0,
      withPlannedInvariants({ without: ['invariants'] }, underTest).system.invariants,
    ]).toEqual([true, []]);
  });
});

describe('a script of faults', () => {
  const script = { name: 'drill', script: {}, takesMs: 58_000 } as unknown as FaultKind;
  const kill = { name: 'kill' } as FaultKind;
  const timeLimitOf = (asked: Partial<TestOptions>, faults = [script]) =>
    withTimeForScript({ system: '', ...asked }, faults).timeLimitS;

  it('extends the default time limit to one round, and no further', () => {
    expect([timeLimitOf({}), timeLimitOf({}, [{ ...script, takesMs: 1000 }]), timeLimitOf({ timeLimitS: 63 })]).toEqual(
      [63, 50, 63],
    );
  });

  it('refuses options that contradict it', () => {
    expect(() => timeLimitOf({ timeLimitS: 62 })).toThrow('ask for --time-limit 63');
    expect(() => timeLimitOf({ faults: ['drill', 'kill'] }, [script, kill])).toThrow('is the whole schedule of a test');
  });

  it('is the default only of a system that has no other faults', () => {
    const defaultsOf = (survives: string[]) =>
      defaultFaults(servers({ survives, ownFaults: [{ ...script, needs: [] }] }));
    expect([defaultsOf(['drill']), defaultsOf(['drill', 'kill']), defaultsOf([])]).toEqual([
      ['drill'],
      ['all'],
      ['all'],
    ]);
  });
});

it('a setting can take back "mayLose", and has to be among the "settingNames"', () => {
  const system = servers({ mayLose: true, settingNames: ['reads'] });
  expect([{}, { mayLose: false }].map((settings) => systemUnder(system, settings).mayLose)).toEqual([true, false]);
  expect(() => checkSettingNames(system, { reads: 1, mayLose: false })).not.toThrow();
  expect(() => checkSettingNames(system, { read: 1 })).toThrow('did you mean "reads"');
});

it.each<[object, string | null]>([
  [{ roles: { store: {}, monitor: { hasClients: false } }, upgrade: { image: 'new' } }, null],
  [{ upgrade: { run: () => ({}) } }, null],
  [{ roles: { all: {} } }, 'the role "all" needs another name'],
  [{ roles: { Store: {} } }, 'the role "Store" needs another name'],
  [{ roles: { monitor: { hasClients: false } } }, '"roles" needs a role that has clients'],
  [{ upgrade: {} }, '"upgrade" needs the "run" or the "image"'],
])('roles and upgrades are checked when the definition loads: %j', (fields, problem) => {
  const check = () => checkRoles(fields as never, (why) => expect.fail(why));
  if (problem === null) expect(check).not.toThrow();
  else expect(check).toThrow(problem);
});

it('each data type needs a rule that Clew can check', () => {
  const check = (dataTypes: unknown) => () => checkDataTypes('m.ts', { dataTypes, workloads: ['crdt'] });
  expect(check({ set: 'add-wins' })).not.toThrow();
  expect(check(['set'])).toThrow('needs a rule for each type');
  for (const set of [[], 'first-wins']) expect(check({ set })).toThrow('for a set, which Clew can');
});

it('a configuration file counts in its own folder, and in a parent only within the project', () => {
  const inner = join(folder, 'inner');
  mkdirSync(inner);
  writeFileSync(join(folder, 'clew.config.mjs'), '');
  expect([findConfigFile(folder), findConfigFile(inner)]).toEqual([join(folder, 'clew.config.mjs'), null]);
  writeFileSync(join(folder, 'package.json'), '{}');
  expect(findConfigFile(inner)).toBe(join(folder, 'clew.config.mjs'));
});
