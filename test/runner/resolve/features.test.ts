/** What Clew can do with a definition, which of its fields it uses, and where it can run it. Nothing is probed. */

import { describe, expect, it } from 'vitest';
import { featuresOf, isServerCluster } from '../../../src/runner/resolve/features.ts';
import { checkModels } from '../../../src/runner/resolve/checkable-models.ts';
import { isChecked, toleratesMinority } from '../../../src/runner/resolve/claims.ts';
import { unusedDeclarations, type Usage } from '../../../src/runner/resolve/declarations.ts';
import { loadAnySystem } from '../../../src/runner/resolve/extensions.ts';
import { namedHosts } from '../../../src/runner/resolve/remote-clusters.ts';
import { clusterFor, selectCluster } from '../../../src/runner/resolve/select-cluster.ts';
import { register } from '../../../src/workloads/register.ts';
import { scriptedSystemUnderTest } from '../scripted-cluster.ts';

/** Servers with `run` and `ready`, and without a status or claims. */
const servers = (fields: object = {}) => scriptedSystemUnderTest({ fields: { claims: undefined, ...fields } }).system;
const { system: raft } = await loadAnySystem('raft');
const status = () => ({});
const run = () => ({ command: ['server'] });
const ofInterest = [
  'failOver',
  'playVersionPhases',
  'outlastTimeouts',
  'holdCalls',
  'directLoad',
  'stopAtSites',
] as const;

it.each<[string, object, object, string]>([
  ['a cluster', { status }, {}, 'failOver holdCalls directLoad'],
  ['a cluster without a status', {}, {}, 'failOver outlastTimeouts holdCalls directLoad'],
  ['a single native server', {}, { nodes: 1, isNative: true }, 'holdCalls directLoad stopAtSites'],
  [
    'a real cluster with two versions',
    { status, upgrade: { run } },
    { cluster: 'netns', isNative: true },
    'failOver playVersionPhases',
  ],
  ['a service with a database', { needs: {}, upgrade: { run } }, { isNative: true }, 'holdCalls'],
  ['such a service with a status', { needs: {}, status }, {}, 'failOver holdCalls directLoad'],
  ['a promised share of successes', { availability: () => 1 }, {}, 'holdCalls'],
  [
    'a proxy before another role',
    { status, roles: { proxy: {}, store: {} } },
    { nodes: 1 },
    'failOver holdCalls directLoad',
  ],
  [
    'a compose project with one node',
    { compose: { others: ['db'] } },
    { nodes: 1 },
    'outlastTimeouts holdCalls directLoad',
  ],
  ['test commands', { status }, { workload: { name: 'test-commands' } }, 'failOver'],
  ['a workload without reads', { status }, { workload: { name: 'queue' } }, 'failOver holdCalls'],
  ['a protocol', {}, { system: raft }, 'failOver'],
])('what scenarios and trials can do with %s', (_, fields, target, expected) => {
  const supports = featuresOf({
    system: servers(fields),
    workload: register,
    nodes: 3,
    cluster: 'sim',
    isNative: false,
    ...target,
  });
  expect(ofInterest.filter((name) => supports[name]).join(' ')).toBe(expected);
});

it('a crashed server is restarted only if it claims to survive that with its data', () => {
  const systems = [servers(), servers({ survives: ['pause'] }), servers({ budget: { amnesia: () => 1 } }), raft];
  const restarts = systems.map(
    (system) => featuresOf({ system, workload: register, nodes: 3, cluster: 'sim', isNative: false }).restartAfterCrash,
  );
  expect(restarts).toEqual([true, false, false, false]);
});

it('only replicated programs count as a cluster of servers', () => {
  const service = { promises: { always: {} } };
  const systems = [servers(), servers({ ...service, status }), servers(service), servers({ sizes: [1] }), raft];
  expect(systems.map((system) => isServerCluster(system, null))).toEqual([true, true, false, false, false]);
});

it('a majority has to serve if the definition claims that, or shows a status and lists no claims', () => {
  const claimed = servers({ claims: ['majority-progress'] });
  const systems = [
    claimed,
    servers({ status }),
    servers({ status, claims: [] }),
    raft,
    { ...raft, budget: { progress: () => 0 }, claims: undefined },
  ];
  expect(systems.map((system) => toleratesMinority(system as never, 3))).toEqual([true, true, false, true, false]);
  expect([toleratesMinority(claimed, 2), isChecked(claimed, 'replicas-agree')]).toEqual([false, false]);
});

it.each<[object, Partial<Usage>, string]>([
  [{}, {}, ''],
  [{ failsOn: ['slowdown'] }, {}, ''],
  [{ failsOn: ['slowdown'] }, { command: 'fuzz' }, 'failsOn: only the command "test" uses it'],
  [{ failsOn: [], everyCallReturns: false }, { command: 'doctor' }, ''],
  [{ everyCallReturns: true }, { command: 'doctor' }, 'everyCallReturns: left to a test'],
  [{ memoryLimitMb: 1, forbiddenLogs: [/x/] }, {}, ''],
  [
    { memoryLimitMb: 1, forbiddenLogs: [/x/] },
    { cluster: 'existing' },
    'forbiddenLogs: Clew gets no logs of an existing cluster; memoryLimitMb: only the simulator limits memory',
  ],
  [{ logStatus: [/x/], claims: ['monotonic-commits'] }, {}, ''],
  [
    { logStatus: [/x/], replicaDigest: status, claims: [] },
    {},
    `logStatus: "claims" has neither 'monotonic-terms' nor 'monotonic-commits'; replicaDigest: "claims" lacks 'replicas-agree'`,
  ],
  [{ join: run }, {}, 'join: it needs "leave"'],
  [{ join: run }, { hasDefaultFaults: false }, ''],
  [{ outageS: 5, needs: { db: {} } }, {}, 'outageS: only the command "fuzz" uses it'],
  [{ damage: {} }, {}, 'damage: list "damage" in "survives" or "excludedFaults", or name it in --faults'],
  [{ damage: {}, excludedFaults: ['damage'] }, {}, ''],
  [{ survives: ['kill', 'membership'] }, {}, 'survives: this system has no fault "membership"'],
  [{ survives: ['membership'], excludedFaults: ['membership'] }, {}, ''],
  [{ survives: ['connection'] }, {}, 'survives: a test has "connection" only if --faults names it'],
  [{ survives: ['connection'] }, { command: 'fuzz' }, ''],
  [
    { badDisk: { survives: ['errors', 'hangs'] } },
    { whyNoDiskFault: (name) => (name === 'hangs' ? 'no FUSE' : null) },
    'badDisk: hangs: no FUSE',
  ],
  [{ traitors: {} }, {}, 'traitors: only a protocol has this field'],
  [{}, { system: { ...raft, survives: ['kill'] } }, `membership: "survives" lacks 'membership'`],
])('a field that asks for a check or a fault is used, or listed with a reason (%#)', (fields, usage, expected) => {
  const system = servers({ survives: ['kill'], ...fields });
  const unused = unusedDeclarations({ system, command: 'test', cluster: 'sim', hasDefaultFaults: true, ...usage });
  expect(unused.map((check) => `${check.name}: ${'reason' in check ? check.reason : ''}`).join('; ')).toBe(expected);
});

describe('the cluster of a definition', () => {
  const choose = (fields: object, asked: Parameters<typeof clusterFor>[1], system = servers(fields)) =>
    clusterFor({ system, module: '' }, asked).then(
      ({ kind }) => kind,
      (error: unknown) => (error as Error).message,
    );
  const image = { run: undefined, image: 'server:1' };

  it.each<[object, Parameters<typeof clusterFor>[1], string]>([
    [{}, 'auto', 'netns'],
    [image, 'auto', 'docker'],
    [{ compose: {} }, 'auto', 'docker'],
    [{ isCarried: true }, 'auto', 'local'],
    [{ needs: {}, image: 'server:1' }, 'auto', 'netns'],
    [{ image: 'server:1' }, 'docker', 'docker'],
    [{}, 'ssh', 'ssh'],
    [{ reset: run }, 'existing', 'existing'],
  ])('follows from what starts its nodes: %j, %s', async (fields, asked, kind) => {
    expect(await choose(fields, asked)).toBe(kind);
  });

  it.each<[object, Parameters<typeof clusterFor>[1], string]>([
    [{ run: undefined }, 'auto', 'needs "run", "image" or "compose"'],
    [{ ...image, needs: {} }, 'auto', 'has "needs", which only works with programs'],
    [{ ready: undefined }, 'auto', 'needs "ready" or "port"'],
    [{}, 'existing', 'it needs "reset"'],
    [image, 'ssh', 'it needs "run", since containers do not run over SSH'],
    [{ isCarried: true }, 'ssh', 'its programs are files of this machine'],
  ])('is refused with what it lacks: %j, %s', async (fields, asked, problem) => {
    expect(await choose(fields, asked)).toContain(problem);
  });

  it('may be any with a network for a protocol', async () => {
    expect([await choose({}, 'netns', raft), await choose({}, 'ssh', raft)]).toEqual(['netns', 'ssh']);
    expect(await choose({}, 'local', raft)).toContain('needs machines with a network');
    expect(await choose({}, 'existing', raft)).toContain('it is a protocol, which Clew has to start');
  });

  it.each(['sim', 'local', 'ssh'] as const)('needs no probe of this machine if it is %s', async (kind) => {
    expect(await selectCluster({ kind, reason: 'as asked' }, [{ needs: ['cut'] } as never])).toEqual({
      kind,
      reason: 'as asked',
    });
  });

  it('gets hosts only from the user, and only if it is on other machines', () => {
    expect([namedHosts('sim', {}), namedHosts('ssh', { hosts: ['a'] })]).toEqual([undefined, { hosts: ['a'] }]);
    expect(() => namedHosts('sim', { hosts: ['a'] })).toThrow('--hosts goes with');
    expect(() => namedHosts('existing', {})).toThrow('needs --hosts');
  });
});

it.each<[object, string, boolean]>([
  [{ operatesOn: 'registers' }, 'sequential', true],
  [{ operatesOn: 'queues' }, 'PRAM', false],
  [{ operatesOn: 'transactions' }, 'snapshot-isolation', true],
  [{ operatesOn: 'other' }, 'sequential', false],
  [{ operatesOn: 'other', defaultConsistency: 'convergence' }, 'convergence', true],
  [{ operatesOn: 'other', defaultConsistency: 'convergence' }, 'linearizable', false],
])(
  'a model is refused unless a history of the workload could decide it: %j, %s',
  (workload, consistency, isAccepted) => {
    const check = () => checkModels({ settings: {} }, servers({ consistency }), { ...register, ...workload });
    if (isAccepted) expect(check).not.toThrow();
    else expect(check).toThrow(`Clew can't check ${consistency}`);
  },
);
