/** The watchers of a run, on a scripted cluster. A test that nothing aborts lasts a little over 8 s. */

import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../src/cluster/cluster.ts';
import type { Json } from '../../../../src/definitions/protocol.ts';
import type { Tick } from '../../../../src/runner/execute/run-events.ts';
import { runScript, type Moment, type Script, type ScriptedEvent } from '../../scripted-cluster.ts';
import { reactions } from '../../../../src/store/rules.ts';

const campaign = {
  ...reactions.search,
  endsEarly: { accepted: [] },
  checksIncrementally: false,
  requiresCoverage: false,
};
const crash = (s: number, name = 'boom') => ({ s, node: 'n1', kind: 'crash', name }) as const;
const assertion = { s: 3, node: 'n1', kind: 'violation', name: 'balance' } as const;
const loses: Script['serve'] = ({ f, s }) => (f === 'write' && s > 3 ? 'lose' : undefined);
const status = () => ({ role: 'follower' });

describe('a run is aborted', () => {
  const twoLeaders = ({ s }: Moment) => ({ role: s > 3 ? 'leader' : 'follower', term: 1 });
  const diverged = ({ node, s }: Moment) => ({ applied: Math.floor(s), digest: s >= 3 ? node : '', atomic: true });
  const agree = { claims: ['replicas-agree'] };
  it.each([
    ['at a crash with --fail-fast', { events: [crash(3)], rules: reactions.stop }, 3],
    ['at an assertion with --fail-fast', { events: [assertion], rules: reactions.stop }, 3],
    ['when a node is out of memory', { events: [crash(3, 'out of memory')] }, 3],
    ['a second after an assertion in a campaign', { events: [assertion], rules: campaign, status }, 4],
    [
      'at two leaders of a term in a campaign',
      { status: twoLeaders, rules: campaign, fields: { claims: ['one-leader-per-term'] } },
      3,
    ],
    ['at digests that differ with --fail-fast', { status: diverged, rules: reactions.stop, fields: agree }, 3],
    ['where the run that it replays was interrupted', { course: { lastCallMs: 3000 } }, 3],
  ])('%s', async (_title, script, atS) => {
    const { end, lastedMs } = await runScript(script);
    expect([end.isComplete, Math.floor(lastedMs / 1000)]).toEqual([false, atS]);
  });

  it.each([
    ['with --fail-fast', { rules: reactions.stop }],
    ['in a campaign', { rules: campaign, status }],
  ])('soon after a lost write %s', async (_title, script) => {
    const { end, failures } = await runScript({ ...script, serve: loses });
    expect([end.isComplete, failures[0]?.check]).toEqual([false, 'linearizable']);
  });

  it('when a host is out of reach, or a client has a bug', async () => {
    const after3 =
      ({ clock }: Cluster, message: string) =>
      () =>
        clock.now() > 4000 ? new Error(message) : null;
    const times: number[] = [];
    const hooks: Script['hooks'] = { onOperation: ({ time }) => times.push(time) };
    await expect(runScript({ hooks, cluster: (cluster) => ({ lost: after3(cluster, 'h1 is gone') }) })).rejects.toThrow(
      'h1 is gone',
    );
    const withMistake = (cluster: Cluster) => ({
      clients: { ...cluster.clients, mistakes: { early: after3(cluster, 'a bug') } },
    });
    await expect(runScript({ hooks, cluster: withMistake })).rejects.toThrow('a bug');
    expect(Math.max(...times)).toBeLessThan(3.6e9);
  });

  it.each([
    ['at a crash in a default test', { events: [crash(3)] }, 'crashes'],
    ['at an assertion in a default test', { events: [assertion] }, 'invariants'],
    ['at a lost write in a default test', { serve: loses }, 'linearizable'],
    ['at digests that differ in a default test', { status: diverged, fields: agree }, 'replicas-agree'],
    [
      'at an accepted assertion',
      { events: [assertion], status, rules: { ...campaign, endsEarly: { accepted: ['invariants'] } } },
      'invariants',
    ],
    [
      'at an assertion with --without invariants',
      { events: [assertion], rules: reactions.stop, plan: { without: ['invariants'] } },
      undefined,
    ],
  ])('but not %s', async (_title, script, check) => {
    const { end, failures } = await runScript(script);
    expect([end.isComplete, failures[0]?.check]).toEqual([true, check]);
  });
});

it('a campaign restarts a crashed server after growing delays, until it is in a crash loop', async () => {
  const { journal, end } = await runScript({ events: [1, 2, 3, 4, 5].map((s) => crash(s)), rules: campaign });
  expect(journal.filter((line) => line.startsWith('restart'))).toEqual(
    [100, 200, 400, 800].map((ms) => `restart n1 in ${ms} ms`),
  );
  expect(end.isComplete).toBe(false);
});

it('a long test reports each class of violation once, while it runs', async () => {
  const checks: string[] = [];
  const run = await runScript({
    events: [crash(2), crash(4)],
    course: { timeLimitS: 61, rate: 2 },
    hooks: { onViolation: (check) => checks.push(check) },
  });
  expect(checks).toEqual(['crashes']);
  expect(run.events.filter((event) => event.kind === 'message').map(({ text }) => text)).toEqual([
    'violation found after 2.0 s: n1 crashed: boom',
  ]);
  expect(run.ticks.find(({ violation }) => violation !== undefined)?.timeS).toBeLessThan(3);
});

it('a shortage brings the healing forward, and the rest of the time is listed as not checked', async () => {
  const run = await runScript({
    course: { timeLimitS: 40 },
    hooks: { shortage: ({ nowMs }) => (nowMs >= 4000 ? 'disk' : null) },
  });
  expect(run.cutoff).toEqual({ atMs: 4000, resource: 'disk' });
  expect(run.checkNamed('time-limit')).toMatchObject({ reason: 'it ran for only 10 % of its time, 4.0 of 40 s' });
  expect([run.end.isComplete, Math.floor(run.lastedMs / 1000)]).toEqual([true, 9]);
  const replay = await runScript({ course: { timeLimitS: 40, cutoff: run.cutoff }, hooks: { shortage: () => 'heap' } });
  expect([replay.cutoff, replay.hash]).toEqual([run.cutoff, run.hash]);
});

it('a shortage after the healing changes nothing', async () => {
  expect((await runScript({ hooks: { shortage: ({ nowMs }) => (nowMs > 6100 ? 'disk' : null) } })).cutoff).toBeNull();
});

it('ticks have the counts, the rate, the faults and the leader of the highest term', async () => {
  // Each node would lead from the second that its term has.
  const termOf = (node: string): number => ({ n1: 1, n2: 3 })[node] ?? 99;
  const run = await runScript({
    faults: [{ kind: 'kill', nodes: ['n2'], s: 4, forS: 1.5 }],
    status: ({ node, s, restarts }) => ({
      term: termOf(node),
      role: s >= termOf(node) && restarts === 0 ? 'leader' : 'follower',
    }),
    hooks: { place: { number: 2, total: 5 } },
  });
  const at = (s: number) => run.ticks.find(({ timeS }) => timeS >= s) as Tick;
  expect([0.5, 2, 3.5, 4.5, 5.9].map(at).map(({ leader, faults }) => [leader, faults])).toEqual([
    [undefined, []],
    ['n1', []],
    ['n2', []],
    ['n1', ['kill']],
    ['n1', []],
  ]);
  const { timeS, ok, fail, rate, done, total } = at(5.9);
  const completed = (type: string, fromS = 0) =>
    run.history.filter((one) => one.type === type && one.time > fromS * 1e9 && one.time <= timeS * 1e9).length;
  expect([ok, fail, done, total]).toEqual([completed('ok'), completed('fail'), 1, 5]);
  expect(Math.abs(rate - completed('ok', timeS - 1) - completed('fail', timeS - 1))).toBeLessThan(8);
  expect(run.events.filter((event) => event.kind === 'fault').map(({ action }) => action)).toEqual([
    'start',
    'stop',
    'start',
    'stop',
  ]);
});

it('probes are counted, and an assertion that has not come true counts 0', async () => {
  const probe = (name: string, detail: Json): ScriptedEvent => ({ s: 1, node: 'n1', kind: 'probe', name, detail });
  const { coverage, figures } = await runScript({
    fields: { figures: [{ probe: 'batch' }] },
    events: [
      probe('batch', 2),
      probe('batch', 2),
      probe('batch', 7),
      probe('sometimes: full', false),
      probe('flag', false),
    ],
  });
  expect(coverage).toEqual({ batch: 3, flag: 1, 'sometimes: full': 0 });
  expect([...(figures.get('batch') ?? [])]).toEqual([
    [2, 2],
    [7, 1],
  ]);
});

it('the last lines end with the comparison, and exceptions count until the cluster is removed', async () => {
  const log = (s: number, name: string): ScriptedEvent => ({ s, node: 'n1', kind: 'log', name });
  const { lastLines, verdicts } = await runScript({
    events: [log(2, 'compacting'), log(9, 'TypeError: x is not a function'), log(9, '    at main (server.js:3:1)')],
    cluster: ({ clock }) => ({ settle: () => clock.sleep(3000) }),
  });
  expect(lastLines().map(({ text, ageMs }) => [text, Math.floor(ageMs / 1000)])).toEqual([['compacting', 6]]);
  expect(verdicts['logged-exceptions']?.warning).toMatch(/^n1 logged TypeError: x is not a function/);
});

it('the caller hears of a stall before the healing ends it, and the workload hears of the healing once', async () => {
  const seen: string[] = [];
  await runScript({
    fields: { recoversWithinS: 1 },
    course: { timeLimitS: 20, rate: 10 },
    serve: ({ s }) => (s > 1 && s < 15 ? 'refuse' : undefined),
    workload: { onHealing: () => seen.push('healing') },
    hooks: { onStart: () => seen.push('start'), onStall: (atMs) => seen.push(`stall at ${atMs}`) },
  });
  expect(seen.slice(0, 3)).toEqual(['start', 'stall at 15000', 'healing']);
  expect(seen.filter((one) => one === 'healing')).toHaveLength(1);
});

describe('a test of 100 s', () => {
  const lengthS = async (script: Script) => {
    const { calls } = await runScript({ course: { timeLimitS: 100, rate: 5 }, ...script });
    return Math.round((calls.at(-1)?.s ?? 0) / 5) * 5;
  };

  it('ends after 45 s if no call has succeeded', async () => {
    expect(await lengthS({ serve: () => 'refuse' })).toBe(45);
  });

  it('goes on if one has', async () => {
    expect(await lengthS({ serve: ({ s }) => (s < 40 ? 'refuse' : undefined) })).toBe(100);
  });
});
