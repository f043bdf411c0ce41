/** @module-tag long */

import { expect, it } from 'vitest';
import { realProcesses } from '../../src/cluster/faults.ts';
import { lateCopiesUs } from '../../src/cluster/network-model/network.ts';
import { nemesisRecord } from '../../src/history/nemesis-record.ts';
import { loadAnySystem } from '../../src/runner/extensions.ts';
import { resolveOptions } from '../../src/runner/resolve-test.ts';
import { planTest } from '../../src/runner/test-plan.ts';
import { simulatedCapabilities } from '../../src/sim/programs/capabilities.ts';
import { prepareTest } from '../../src/runner/run-test.ts';
import type { TestOptions } from '../../src/runner/test-options.ts';
import { simulate } from '../../src/search/fuzz/simulate.ts';
import { situations } from '../../src/store/coverage.ts';
import { plannedFaults, reactiveOf } from '../../src/store/plan.ts';

const planned = async (options: Partial<TestOptions>) =>
  (await prepareTest({ system: 'raft', cluster: 'sim', seed: 1, ...options })).next(0);

async function run(options: Partial<TestOptions>) {
  const { plan, subject } = await planned(options);
  const outcome = await simulate(plan, subject);
  return { ...outcome, subject, faults: nemesisRecord(outcome.history).faults };
}

it('a default run of a correct system is valid, and has every situation', async () => {
  const { failures, unknown, situations: covered } = await run({});
  expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
  expect(Object.keys(covered ?? {})).toEqual(Object.keys(situations));
  expect(Object.values(covered ?? {})).not.toContain(0);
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

it('only a run with packet faults has late duplicates, which need version 5', async () => {
  const [some, none] = await Promise.all([planned({}), planned({ faults: ['kill'] })]);
  expect(some.plan).toMatchObject({ version: 5, simulator: { network: { copyDelayUs: lateCopiesUs } } });
  expect([none.plan.version, none.plan.simulator.network]).toEqual([4, undefined]);
});

it('scenarios go on although a Byzantine node and another fault stop the system', async () => {
  const { played, failures, unknown } = await run({ system: 'hotstuff', rate: 20 });
  expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
  expect(played.map(({ name }) => name)).toContain('muteNode');
});

it('the opening has slow disks, but not while it checks that a majority serves', async () => {
  const { played } = await run({ timeLimitS: 20 });
  expect(played.slice(0, 6).map(({ name }) => name)).toEqual(
    'deposedLeader slowDisks majorityCrash slowDisks divergingLogs bareMajority'.split(' '),
  );
});

it.each([
  ['disjoint-majorities', 'minorityShrinks'],
  ['learner-counts', 'minorityGrows'],
])('%s splits the cluster in %s, which shows without invariants', async (mutant, scenario) => {
  const failedChecks = async (name?: string) => {
    const options = { faults: ['partition', 'membership'], timeLimitS: 8 };
    const { plan, subject } = await planned({ ...options, ...(name && { mutant: name, hints: false }) });
    const { failures } = await simulate({ ...plan, version: 5, opening: [scenario] }, subject);
    return failures.map(({ check }) => check).filter((check) => check !== 'invariants');
  };
  expect(await failedChecks(mutant)).not.toEqual([]);
  expect(await failedChecks()).toEqual([]);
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
  ]);
});

it('a short run still has an effect of each kind of fault', async () => {
  expect((await run({ timeLimitS: 10 })).verdicts['faults']).toMatchObject({ valid: true });
});

it.each(['stale-read', 'ack-before-sync', 'prev-term-unchecked'])(
  'the history alone shows %s, and so does the list of what the nemesis did',
  async (mutant) => {
    const { failures, listed, subject } = await run({
      mutant,
      seed: 2,
      hints: false,
      without: 'invariants',
      failFast: true,
    });
    expect(failures).not.toEqual([]);
    expect((await simulate(listed(), subject)).failures[0]?.check).toBe(failures[0]?.check);
  },
);

it('a majority that can elect no leader violates the claim of progress', async () => {
  const { failures } = await run({ mutant: 'strictly-up-to-date', faults: ['partition'], hints: false });
  expect(failures.map(({ check }) => check)).toContain('majority-progress');
});

it.each([{ faultIntervalS: 4 }, { nodes: 1 }, { faults: ['none'] }])('%j has no reactive faults', async (options) => {
  const { plan } = await planned(options);
  expect([reactiveOf(plan), plan.version]).toEqual([undefined, 1]);
});

it('without hints, a mutant gets the plan of the correct system', async () => {
  const { plan, about } = await planned({ mutant: 'successors-stored', hints: false });
  expect({ ...plan, mutant: null }).toEqual((await planned({})).plan);
  expect(about.command).toContain('--no-hints');
});
