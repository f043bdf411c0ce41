/** @module-tag long */

import { expect, it } from 'vitest';
import { realProcesses } from '../../src/cluster/faults.ts';
import { lateCopiesUs } from '../../src/cluster/network-model/network.ts';
import { nemesisRecord, nodesHit } from '../../src/history/nemesis-record.ts';
import { loadAnySystem } from '../../src/runner/resolve/extensions.ts';
import { resolveOptions } from '../../src/runner/resolve/resolve-test.ts';
import { planTest } from '../../src/runner/plan/test-plan.ts';
import { simulatedCapabilities } from '../../src/sim/capabilities.ts';
import { prepareTest } from '../../src/runner/run-test.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { familySituations } from '../../src/runner/watch/replication/family-situations.ts';
import { currentPlanVersion } from '../../src/store/plan-version.ts';
import { drawnPart, plannedFaults } from '../../src/store/plan.ts';
import { scenarioAt } from '../../reports/run/fault-lanes.ts';
import { hasFailed, searchSeeds } from '../seeds.ts';

const planned = async (options: Partial<TestOptions>) =>
  (await prepareTest({ system: 'raft', cluster: 'sim', seed: 1, ...options })).next(0);

async function run(options: Partial<TestOptions>) {
  const { plan, underTest } = await planned(options);
  const outcome = await simulate(plan, underTest);
  return { ...outcome, underTest, faults: nemesisRecord(outcome.history).faults };
}

/** The checks that fail in a short run that begins with these scenarios. */
async function failedAfter(opening: readonly string[], options: Partial<TestOptions>) {
  const { plan, underTest } = await planned({ timeLimitS: 12, ...options, ...(options.mutant && { hints: false }) });
  const { failures } = await simulate({ ...plan, opening }, underTest);
  return [...new Set(failures.map(({ check }) => check))];
}

const observedShare = (faults: readonly { effect: unknown }[]): number =>
  faults.filter(({ effect }) => effect === 'observed').length / faults.length;

it('most default runs of a correct system have every situation of its family, and are valid', async () => {
  const {
    failures,
    unknown,
    situations: covered,
    faults,
  } = await searchSeeds(
    { first: 3, count: 6 },
    (seed) => run({ seed }),
    (one) => hasFailed(one) || (!Object.values(one.situations ?? {}).includes(0) && observedShare(one.faults) > 0.85),
  );
  expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
  expect(Object.keys(covered ?? {}).sort()).toEqual(familySituations.leader.toSorted());
  expect(Object.values(covered ?? {})).not.toContain(0);
  // Some faults of any run meet nothing, such as a slow disk without a sync.
  expect(observedShare(faults)).toBeGreaterThan(0.85);
  const slowDisks = faults.filter(({ kind, shape }) => kind === 'disk' && shape === 'listed');
  expect(slowDisks.map((fault) => nodesHit(fault).length)).toContain(5);
});

it.each([3, 4, 6])('each scenario of the opening can inject its faults on %i nodes', async (nodes) => {
  const { failures, unknown, played } = await run({ system: 'multi-paxos', nodes, timeLimitS: 40 });
  expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
  expect(played.map(({ name }) => name)).toContain('lateMessages');
});

it('a run records when each scenario was played, so that its faults get their lanes', async () => {
  const { scenarios, faults } = await run({ timeLimitS: 15, faults: ['partition', 'kill'] });
  const names = new Set(faults.map(({ fromNs }) => scenarioAt(scenarios, fromNs)));
  expect([...names]).toEqual(expect.arrayContaining(['deposed leader', 'majority crash']));
  for (const [i, { toMs }] of scenarios.entries())
    expect(toMs).toBeLessThanOrEqual(scenarios[i + 1]?.fromMs ?? Infinity);
});

it('a run without faults covers nothing', async () => {
  const { situations: covered } = await run({ faults: ['none'], timeLimitS: 3 });
  expect(new Set(Object.values(covered ?? {}))).toEqual(new Set([0]));
});

it('scenarios use only the faults of the run', async () => {
  const { faults, situations: covered } = await run({ faults: ['pause'], timeLimitS: 15 });
  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(['pause']));
  expect(covered).toMatchObject({ recoveries: 0, fullRestarts: 0, electionCrashes: 0 });
});

it.each([400, 4000])('a partition lasts about as long as a failover after %i ms', async (electionTimeoutMs) => {
  const { faults } = await run({ faults: ['partition'], timeLimitS: 30, rate: 40, settings: { electionTimeoutMs } });
  const lastedMs = ((faults[0]?.toNs ?? 0) - (faults[0]?.fromNs ?? 0)) / 1e6;
  expect(lastedMs).toBeGreaterThan(electionTimeoutMs);
  expect(lastedMs).toBeLessThan(1.5 * electionTimeoutMs + 2000);
});

it('only a run with packet faults has late duplicates', async () => {
  const [some, none] = await Promise.all([planned({}), planned({ faults: ['kill'] })]);
  expect(some.plan).toMatchObject({ simulator: { network: { copyDelayUs: lateCopiesUs } } });
  expect(none.plan.simulator.network).toBeUndefined();
});

it('late duplicates do not hide the effect of a pause', async () => {
  const { plan, underTest } = await planned({ system: 'failure-detector', faults: ['pause'], timeLimitS: 8, rate: 10 });
  const network = { duplicatePerMille: 1000, copyDelayUs: [2_000_000] };
  const { unknown, history } = await simulate({ ...plan, simulator: { ...plan.simulator, network } }, underTest);
  expect(unknown).toBeNull();
  expect(nemesisRecord(history).faults.map(({ effect }) => effect)).toContain('observed');
});

it('a default run of an asynchronous protocol has some seconds of its adversary alone', async () => {
  const { faults } = await run({ system: 'ben-or', rate: 20 });
  const { fromNs = 0, toNs = 0 } = faults.find(({ kind }) => kind === 'adversary') ?? {};
  expect(toNs - fromNs).toBeGreaterThan(5e9);
  expect(faults.filter((fault) => fault.fromNs < toNs && fault.toNs > fromNs)).toHaveLength(1);
  // About every second seed finds this bug.
  const options = { system: 'ben-or', mutant: 'rounds-mixed', hints: false, failFast: true };
  await searchSeeds({ first: 2, count: 8 }, (seed) => run({ ...options, seed }), hasFailed);
});

it('scenarios go on although a Byzantine node and another fault stop the system', async () => {
  const { played, failures, unknown } = await run({ system: 'hotstuff', rate: 20 });
  expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
  expect(played.map(({ name }) => name)).toContain('muteNode');
});

it('the opening has slow disks, wrong clocks and duplicates, but not while it checks that a majority serves', async () => {
  const { played } = await run({ timeLimitS: 20 });
  expect(played.slice(0, 10).map(({ name }) => name)).toEqual(
    'deposedLeader slowDisks divergingClocks duplicates majorityCrash slowDisks divergingClocks duplicates divergingLogs bareMajority'.split(
      ' ',
    ),
  );
});

it.each([
  ['disjoint-majorities', 'minorityShrinks'],
  ['learner-counts', 'minorityGrows'],
])('%s splits the cluster in %s, which shows without invariants', async (mutant, scenario) => {
  const options = { faults: ['partition', 'membership'], timeLimitS: 8 };
  const failed = await failedAfter([scenario], { ...options, mutant });
  expect(failed.filter((check) => check !== 'invariants')).not.toEqual([]);
  expect(await failedAfter([scenario], options)).toEqual([]);
});

it('a vote that a crash erases leads to two leaders in one term', async () => {
  const opening = ['sharedVoter', 'sharedVoter', 'sharedVoter'];
  const faults = ['partition', 'kill', 'disk'];
  expect(await failedAfter(opening, { faults, mutant: 'forget-vote' })).toContain('one-leader-per-term');
  expect(await failedAfter(opening, { faults })).toEqual([]);
});

it('a node stays mute until the leader is given up, however long the timeouts have become', async () => {
  const options = { system: 'pbft', mutant: 'speculative', faults: ['partition', 'pause'], timeLimitS: 30 };
  expect(await failedAfter(['divergingLogs', 'laggardLeads', 'muteNode'], options)).toEqual(['invariants']);
});

it('a stored plan that names a scenario which no longer exists plays its others', async () => {
  const { plan, underTest } = await planned({ faults: ['partition'], timeLimitS: 8 });
  const { played, failures } = await simulate({ ...plan, opening: ['rapidFaults', 'bareMajority'] }, underTest);
  expect([played[0]?.name, failures]).toEqual(['bareMajority', []]);
});

it.each([
  ['clocks that differ throughout a scenario', 'multi-master', 'wall-clock'],
  ['a crash that outlasts its timeout', 'failure-detector', 'heard-when-sent'],
])('a default run of a system without a leader has %s', async (_what, system, mutant) => {
  expect((await run({ system, mutant, hints: false, failFast: true })).failures).not.toEqual([]);
});

it('a real run of a protocol has disk faults, unless it is only long enough for the other kinds', async () => {
  const cluster = { kind: 'netns', reason: 'as asked' } as const;
  const capabilities = {
    ...simulatedCapabilities((await loadAnySystem('raft')).system),
    ...realProcesses,
    disk: true,
  } as const;
  const planFor = async (timeLimitS: number) =>
    planTest(await resolveOptions({ system: 'raft', timeLimitS }), cluster, capabilities, 1);
  const [short, long] = await Promise.all([planFor(7), planFor(8)]);
  expect(plannedFaults(long.plan)).toContain('disk');
  expect(plannedFaults(short.plan)).toEqual(plannedFaults(long.plan).filter((kind) => kind !== 'disk'));
  expect(short.about.omittedFaults).toMatchObject([
    { name: 'disk', reason: expect.stringContaining('too short') as string },
    ...(long.about.omittedFaults ?? []),
  ]);
});

it('a short run still has an effect of each kind of fault', async () => {
  expect((await run({ timeLimitS: 10 })).verdicts['faults']).toMatchObject({ valid: true });
});

it.each(['stale-read', 'ack-before-sync', 'prev-term-unchecked'])(
  'the history alone shows %s, and so does the list of what the nemesis did',
  async (mutant) => {
    const { failures, listed, underTest } = await run({
      mutant,
      seed: 2,
      hints: false,
      without: 'invariants',
      failFast: true,
    });
    expect(failures).not.toEqual([]);
    expect((await simulate(listed(), underTest)).failures[0]?.check).toBe(failures[0]?.check);
  },
);

it('the list gives each response at the same time, also if several nodes crash at once', async () => {
  const { history, listed, underTest } = await run({ timeLimitS: 12 });
  const responses = (operations: typeof history) =>
    operations.filter(({ type, time }) => type === 'ok' && time < 12e9).map(({ time, value }) => [time, value]);
  expect(responses((await simulate(listed(), underTest)).history)).toEqual(responses(history));
});

it('a majority that can elect no leader violates the claim of progress', async () => {
  const { failures } = await run({ mutant: 'strictly-up-to-date', faults: ['partition'], hints: false });
  expect(failures.map(({ check }) => check)).toContain('majority-progress');
});

it.each([{ faultIntervalS: 4 }, { nodes: 1 }, { faults: ['none'] }])('%j has no reactive faults', async (options) => {
  const { plan } = await planned(options);
  expect([drawnPart(plan).reactive, plan.version]).toEqual([undefined, currentPlanVersion]);
});

it('without hints, a mutant gets the plan of the correct system', async () => {
  const { plan, about } = await planned({ mutant: 'successors-stored', hints: false });
  expect({ ...plan, mutant: null }).toEqual((await planned({})).plan);
  expect(about.command).toContain('--no-hints');
});
