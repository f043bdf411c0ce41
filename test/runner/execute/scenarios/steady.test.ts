/** Scenarios under a steady load, on a scripted cluster. */

import { expect, it } from 'vitest';
import type { ScenarioPlan } from '../../../../nemesis/scenarios/plan.ts';
import { runScript, type Script } from '../../scripted-cluster.ts';
import { replicated, scenarioPlan, withFaultControl, withVersions } from '../../scripts.ts';

const play = (first: readonly string[], script: Script = {}, changes: Partial<ScenarioPlan> = {}) =>
  runScript({
    ...replicated,
    ...script,
    course: {
      rate: 10,
      timeLimitS: 30,
      asked: ['kill', 'partition'],
      reactive: { untilMs: 25_000 },
      scenarios: scenarioPlan(first, changes),
      ...script.course,
    },
  });
type Played = Awaited<ReturnType<typeof play>>;
const namesIn = ({ scenarios }: Played) => scenarios.map(({ name }) => name);
const three = ['deposedLeader', 'majorityCrash', 'bareMajority'];

it('a correct system gets each scenario that its faults allow, after Clew has tried each node', async () => {
  const run = await play(['clockJumpsUnderLoad', ...three]);
  expect([run.failures, run.unknown, namesIn(run), run.playable]).toEqual([[], null, three, three]);
  expect(run.injected()[0]).toMatchObject({
    kind: 'partition',
    edges: expect.arrayContaining([
      ['n1', 'n2'],
      ['n3', 'n1'],
    ]) as unknown,
  });
  const before = run.calls.filter(({ s }) => 1000 * s <= (run.scenarios[0]?.fromMs ?? 0));
  expect(new Set(before.map(({ f, node }) => `${f} ${node}`)).size).toBe(6);
  expect([run.sites, run.trialStartsMs]).toEqual([null, []]);
});

it('the latest keys are read after a crash of all nodes, before a write can hide their loss', async () => {
  const { history, calls } = await play(['powerOutage'], {
    course: { asked: ['power'] },
    cluster: withFaultControl({ losePower: async () => true }, { power: true }),
  });
  const restart = history.findIndex(({ f }) => f === 'stop-power');
  const written = history.slice(0, restart).filter(({ f, type }) => f === 'write' && type === 'ok');
  const later = calls.filter(({ index }) => index > restart);
  const reads = later.slice(
    0,
    later.findIndex(({ f }) => f === 'write'),
  );
  expect(written).not.toEqual([]);
  expect(reads.map(({ key }) => key)).toEqual(expect.arrayContaining(written.slice(-10).map(({ key }) => key)));
});

it('no scenario begins while the statuses of the replicas differ', async () => {
  const run = await play(['majorityCrash', 'bareMajority'], {
    fields: { claims: ['replicas-agree'] },
    status: (moment) => ({ ...replicated.status(moment), applied: moment.node === 'n3' && moment.s < 10 ? 1 : 2 }),
  });
  expect(run.failures).toEqual([]);
  expect(Math.floor((run.scenarios[1]?.fromMs ?? 0) / 1000)).toBe(10);
});

it('no scenario begins while two nodes report that they lead, for as long as a failover takes', async () => {
  const pauseOf = ({ scenarios: [first, second] }: Played) => (second?.fromMs ?? NaN) - (first?.toMs ?? NaN);
  const names = ['majorityCrash', 'bareMajority'];
  const fast = { course: { rate: 100, timeLimitS: 8, reactive: { untilMs: 7000 } } };
  expect(pauseOf(await play(names, { ...fast, status: () => ({ role: 'leader' }) }))).toBeGreaterThan(1000);
  expect(pauseOf(await play(names, fast))).toBeLessThan(1000);
});

it('a node that refuses its writes since a crash ends the scenarios, so that no restart repairs it', async () => {
  const run = await play(['restart', ...Array<string>(12).fill('majorityCrash')], {
    fields: { recoversWithinS: 1, everyNodeUpdates: true },
    status: (moment) => ({ role: moment.node === 'n1' ? 'leader' : 'follower' }),
    serve: ({ f, node, s }) => (f === 'write' && node === 'n3' && s > 1 ? 'refuse' : undefined),
  });
  expect(run.reasons).toEqual([expect.stringMatching(/^"write" is not served at n3:/)]);
  expect(run.scenarios.length).toBeLessThan(13);
});

const upgrading: Script = {
  cluster: withVersions,
  fields: { upgrade: { run: () => ({}) }, recoversWithinS: 2 },
  course: { asked: ['upgrade'], timeLimitS: 20, reactive: { untilMs: 15_000 } },
};
const phases = { hasVersionPhases: true, ending: { mayOverrun: true } };

it('an upgrade goes through its phases, each of which writes new keys and reads the old ones', async () => {
  const { failures, checks, calls, history } = await play([], upgrading, phases);
  expect(failures).toEqual([]);
  expect(checks.filter(({ name }) => name.startsWith('upgrade (')).map(({ status }) => status)).toEqual([
    'passed',
    'passed',
    'passed',
  ]);
  const first = history.findIndex(({ f }) => f === 'start-upgrade');
  const last = history.findLastIndex(({ f }) => f === 'stop-upgrade');
  const keysOf = (f: string, from: number, to: number) =>
    new Set(calls.filter((one) => one.f === f && one.index > from && one.index < to).map(({ key }) => key));
  const old = keysOf('write', -1, first);
  const healing = history.findIndex(({ f }) => f === 'heal');
  expect([...old].filter((key) => !keysOf('read', last, healing).has(key))).toEqual([]);
  // Only the first key is updated again, to see whether old data still takes updates.
  expect([...old].filter((key) => keysOf('write', last, healing).has(key))).toEqual([...old].slice(0, 1));
});

it('an outage in the first phase ends the upgrade, so that the new version does not get the blame', async () => {
  const { injected, reasons } = await play(
    [],
    { ...upgrading, serve: ({ f, node, s }) => (f === 'read' && node === 'n2' && s > 2 ? 'refuse' : undefined) },
    phases,
  );
  expect([injected(), reasons]).toEqual([[], [expect.stringMatching(/^"read" is not served at n2/)]]);
});

it('a run that avoids upgrades has no phases', async () => {
  const { injected, failures } = await play([], { ...upgrading, plan: { avoid: ['upgrade'] } }, phases);
  expect([injected(), failures]).toEqual([[], []]);
});

it('each kind of fault is tried, even if no scenario uses it', async () => {
  const faults = [{ kind: 'pause', nodes: ['n2'], s: 20, forS: 1 }];
  const script = { faults, course: { asked: ['pause'], timeLimitS: 2, reactive: { untilMs: 1 } } };
  const kindsAfter = async (ending: ScenarioPlan['ending'], plan = {}) =>
    (await play([], { ...script, plan }, { ending })).injected().map(({ kind }) => kind);
  expect(await kindsAfter({ triesEachKind: true })).toEqual(['pause']);
  expect(await kindsAfter({})).toEqual([]);
  expect(await kindsAfter({ triesEachKind: true }, { avoid: ['pause'] })).toEqual([]);
});
