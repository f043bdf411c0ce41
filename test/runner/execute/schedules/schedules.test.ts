/** How each kind of plan makes its calls and injects its faults, on a scripted cluster. */

import { describe, expect, it } from 'vitest';
import { runScript, type Script } from '../../scripted-cluster.ts';
import { rulesOfCampaigns, scenarioPlan } from '../../scripts.ts';

type Finished = Awaited<ReturnType<typeof runScript>>;
const faultSteps = ({ history }: Finished) =>
  history.filter(({ process, type }) => process === 'nemesis' && type === 'invoke').map(({ f }) => f);
const kill = { kind: 'kill', nodes: ['n2'], s: 1, forS: 0.5 };
const short = { timeLimitS: 4 };

describe('a steady load', () => {
  it('of a test keeps updates in flight at each node when a fault begins, and heals once', async () => {
    const run = await runScript({ faults: [kill], course: { ...short, rate: 5 }, rules: { checks: [] } });
    const killMs = run.injected()[0]?.atMs ?? 0;
    const latest = run.calls.filter(({ s, f }) => f === 'write' && 1000 * s <= killMs && 1000 * s > killMs - 5);
    expect([new Set(latest.map(({ node }) => node)).size, faultSteps(run)]).toEqual([
      3,
      ['start-kill', 'stop-kill', 'heal'],
    ]);
  });

  it('of a campaign injects each fault on time, and heals again after its recovery', async () => {
    const run = await runScript({
      faults: [{ ...kill, s: 0 }, kill],
      course: { timeLimitS: undefined },
      rules: { ...rulesOfCampaigns, checks: [] },
    });
    expect(run.injected().map(({ atMs }) => Math.floor(atMs))).toEqual([0, 1000]);
    expect(faultSteps(run).slice(-3)).toEqual(['stop-kill', 'heal', 'heal']);
  });

  it('of a test asks the nodes before its first fault', async () => {
    const { injected } = await runScript({ faults: [{ ...kill, s: 0 }], course: short });
    expect(injected()[0]?.atMs).toBeGreaterThan(20);
  });

  it('that is cut short heals at once, and injects no further fault', async () => {
    const run = await runScript({
      faults: [{ ...kill, s: 3 }],
      rules: { checks: [] },
      hooks: { shortage: ({ nowMs }) => (nowMs >= 1000 ? 'disk' : null) },
    });
    expect([faultSteps(run), Math.floor((run.history.find(({ f }) => f === 'heal')?.time ?? 0) / 1e9)]).toEqual([
      ['heal'],
      1,
    ]);
  });

  it('is silent during the fault "quiet"', async () => {
    const { calls } = await runScript({ faults: [{ kind: 'quiet', nodes: ['n1'], s: 1, forS: 1 }], course: short });
    expect(calls.filter(({ s }) => s > 1.1 && s < 1.9)).toEqual([]);
    expect(calls.filter(({ s }) => s > 2.1 && s < 3)).not.toEqual([]);
  });

  it.each<[object, object, number]>([
    [{ concurrency: 6 }, {}, 3],
    [{ concurrency: 5 }, {}, 5],
    [{ concurrency: 6 }, { reads: 0.1 }, 6],
  ])(
    'under scenarios gives each node a client that only reads, if it has two and the mix is open: %j %j',
    async (plan, mix, writers) => {
      const course = { timeLimitS: 1, rate: 0, mix, reactive: { untilMs: 500 }, scenarios: scenarioPlan([]) };
      const { calls } = await runScript({ plan, course: { ...course, rate: 400 }, rules: { checks: [] } });
      // The calls that Clew itself chooses, before the faults and at the end, come from any client.
      const ofLoad = calls.filter(({ f, s }) => f === 'write' && s > 0.2 && s < 0.8);
      expect(new Set(ofLoad.map(({ process }) => process)).size).toBe(writers);
    },
  );

  it('with conflicting updates writes the same key at another node at once', async () => {
    const pairsIn = async (course: object) => {
      const { calls } = await runScript({ course: { ...short, ...course }, rules: { checks: [] } });
      const writes = calls.filter(({ f }) => f === 'write');
      return writes.filter(({ s, key }, i) => s - (writes[i - 1]?.s ?? -1) < 1e-6 && key === writes[i - 1]?.key).length;
    };
    expect([(await pairsIn({ hasConflictingUpdates: true })) > 0, await pairsIn({})]).toEqual([true, 0]);
  });
});

describe('a listed plan', () => {
  const write = (atMs: number, thread: number) => ({ atMs, thread, f: 'write', key: 'k', value: atMs + thread });
  const runList = (course: object, script: Script = {}) =>
    runScript({
      rules: { checks: [], measuresFaults: false, requiresCoverage: false },
      plan: { course: { kind: 'listed', operations: [write(10, 0)], faults: [], healMs: [], ...course } },
      ...script,
    });
  const crash = (untilMs: number | null) => ({ faults: [{ kind: 'kill', node: 'n2', atMs: 100, untilMs }] });

  it('makes each call at its time, or as soon as its thread is free, and lasts until its healing', async () => {
    const run = await runList({ operations: [write(30, 1), write(10, 0), write(11, 0)], healMs: [500], ...crash(200) });
    expect(run.calls.map(({ s, process }) => [s, process])).toEqual([
      [0.01, 0],
      [0.012, 0],
      [0.03, 1],
    ]);
    expect([faultSteps(run), run.lastedMs]).toEqual([['start-kill', 'stop-kill', 'heal'], 500]);
  });

  it('with a final restart lasts until its nodes are back, unless they are to stay down', async () => {
    const rules = { checks: ['final-restart'] };
    expect((await runList(crash(2000), { rules })).lastedMs).toBe(2001);
    expect((await runList(crash(null), { rules })).lastedMs).toBe(101);
    expect((await runList(crash(2000))).lastedMs).toBe(12);
  });

  it('that settles heals after its last fault, and reads after the time to recover', async () => {
    const { calls, history } = await runList({ ...crash(2000), settles: true }, { fields: { recoversWithinS: 60 } });
    expect(history.find(({ f }) => f === 'heal')?.time).toBe(2e9);
    expect(calls.slice(1, 2).map(({ f, s }) => [f, Math.floor(s)])).toEqual([['read', 62]]);
  });
});

it('the observer hears of the healing once, and of no fault as a healing', async () => {
  const { events } = await runScript({ faults: [kill], course: short, rules: { checks: [] } });
  const steps = events.flatMap((event) =>
    event.kind === 'phase' ? event.phase : event.kind === 'fault' ? event.action : [],
  );
  expect(steps).toEqual(['start', 'run', 'start', 'stop', 'heal', 'check']);
});

it('the workload leaves its keys after the healing only in a run that has faults', async () => {
  const keysOf = async (script: Script) => {
    const { calls } = await runScript({ course: { timeLimitS: 4 }, rules: { checks: [] }, ...script });
    return new Set(calls.map(({ key }) => key)).size;
  };
  const counts = [await keysOf({ faults: [kill] }), await keysOf({})];
  expect(counts.map((count) => count > 5)).toEqual([true, false]);
});
