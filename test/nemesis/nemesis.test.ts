import { describe, expect, test } from 'vitest';
import { missed } from '../../nemesis/effects/alive.ts';
import type { FaultKind, NemesisTarget, ScheduledFault } from '../../nemesis/fault.ts';
import { faultKinds } from '../../nemesis/index.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import { playSchedule } from '../../nemesis/timed.ts';
import { fakeCluster, type FakeCluster } from './fake-cluster.ts';
import { recordedNemesis } from './recorded-nemesis.ts';

const planned: readonly ScheduledFault[] = [
  { id: 0, kind: 'partition', plan: { shape: 'one-way-in', node: 'n1' }, atMs: 1000, forMs: 2000 },
  { id: 1, kind: 'kill', plan: { shape: 'one', nodes: ['n2'] }, atMs: 1500, forMs: 500 },
  { id: 2, kind: 'pause', plan: { shape: 'one', nodes: ['n3'] }, atMs: 1800, forMs: 500 },
];

function on(
  work: (cluster: FakeCluster, made: ReturnType<typeof recordedNemesis>) => Promise<void>,
  kinds: readonly FaultKind[] = faultKinds,
) {
  return async () => {
    const cluster = fakeCluster();
    await cluster.clock.drive(async () => {
      await cluster.clock.sleep(500);
      await work(cluster, recordedNemesis(nemesisTarget(cluster), kinds, planned));
    });
  };
}

test(
  'the nemesis’s operations come at their scheduled times',
  on(async (cluster) => {
    const { nemesis, timing, invocations } = recordedNemesis(nemesisTarget(cluster), faultKinds, [], {
      measures: false,
    });
    await playSchedule(nemesis, planned, timing);
    expect(invocations.map(({ atMs, f, value }) => [atMs, f, value])).toEqual([
      [1000, 'start-partition', { id: 0 }],
      [1500, 'start-kill', { id: 1 }],
      [1800, 'start-pause', { id: 2 }],
      [2000, 'stop-kill', { id: 1 }],
      [2300, 'stop-pause', { id: 2 }],
      [3000, 'stop-partition', { id: 0 }],
    ]);
  }),
);

test(
  'a fault ends once, however often its end is called',
  on(async (_, { nemesis, invocations }) => {
    const primitives = [{ kind: 'pause', node: 'n1' }] as const;
    for (const { end } of [await nemesis.inject({ primitives }), await nemesis.inject(planned[1] as ScheduledFault)])
      await Promise.all([end(), end()]).then(end);
    expect(invocations.map(({ f }) => f)).toEqual(['start-pause', 'start-kill', 'stop-pause', 'stop-kill']);
  }),
);

test(
  'an operation in progress is interrupted when the run ends, and nothing follows it',
  on(async (cluster) => {
    const abort = new AbortController();
    const { nemesis, completions } = recordedNemesis(nemesisTarget(cluster), faultKinds, [], { signal: abort.signal });
    const { end } = await nemesis.inject(planned[0] as ScheduledFault);
    const ending = end();
    await cluster.clock.sleep(1);
    abort.abort();
    expect([await ending, await nemesis.heal()]).toEqual([null, null]);
    await nemesis.inject({ primitives: [{ kind: 'kill', node: 'n2' }] });
    expect(completions.slice(1)).toEqual([{ type: 'info', value: { id: 0 }, error: 'interrupted' }]);
    expect(cluster.node('n2').status).not.toBe('dead');
  }),
);

test.each([
  [['a bit of wal'], { effect: 'observed', detail: 'a bit of wal' }],
  [[], { effect: 'unknown', detail: 'n1 had no file that could be damaged' }],
])('damage is recorded with the files that it has changed: %j', async (changes, evidence) => {
  const damage = (seed: number) => ({ kind: 'damage', node: 'n1', how: { seed } });
  const records = () => [
    { ...damage(1), changes },
    { ...damage(2), changes: ['other'] },
    { kind: 'kill', node: 'n1' },
  ];
  const { nemesis } = recordedNemesis({ ...nemesisTarget(fakeCluster()), records } as NemesisTarget, []);
  const { end } = await nemesis.inject({ primitives: [damage(1) as never], begin: async () => async () => undefined });
  expect(await end()).toMatchObject(evidence);
});

test(
  'completions say what was done, and whether it had an effect',
  on(async (cluster, { invoke }) => {
    expect(await invoke({ f: 'start-kill', value: { id: 1 } })).toEqual({
      type: 'info',
      value: { id: 1, kind: 'kill', shape: 'one', done: { nodes: ['n2'] } },
    });
    expect(cluster.node('n2').status).toBe('dead');
    expect(await invoke({ f: 'stop-kill', value: { id: 1 } })).toEqual({
      type: 'info',
      value: {
        id: 1,
        kind: 'kill',
        shape: 'one',
        evidence: { effect: 'observed', detail: 'n2 fell silent and came back as another process' },
      },
    });
    expect(cluster.whole()).toBe(true);
    const healed = { ended: [], started: [], silent: [], errors: [] };
    expect(await invoke({ f: 'heal', value: null })).toEqual({ type: 'info', value: healed });
  }),
);

describe('errors are recorded, not thrown', () => {
  test(
    'while a fault starts: it is not active, and had no effect',
    on(async (cluster, { invoke }) => {
      cluster.state.failing.add('cut');
      // The place in the code of others follows.
      const error = expect.stringMatching(/^cut is out of order/) as string;
      expect(await invoke({ f: 'start-partition', value: { id: 0 } })).toMatchObject({
        type: 'info',
        error,
        value: { id: 0, done: null, error },
      });
      expect(await invoke({ f: 'stop-partition', value: { id: 0 } })).toMatchObject({
        value: {
          evidence: {
            effect: 'absent',
            detail: expect.stringMatching(/^could not be started: cut is out of order/) as string,
          },
        },
      });
    }),
  );

  test(
    'while a fault ends: its evidence is kept, and healing ends it',
    on(async (cluster, { invoke }) => {
      await invoke({ f: 'start-kill', value: { id: 1 } });
      cluster.state.failing.add('start');
      expect(await invoke({ f: 'stop-kill', value: { id: 1 } })).toMatchObject({
        error: 'ending it: start is out of order',
        value: { evidence: { effect: 'observed' }, error: 'ending it: start is out of order' },
      });
      cluster.state.failing.clear();
      const healed = await invoke({ f: 'heal', value: null });
      expect(healed).toMatchObject({ value: { ended: [{ id: 1 }], silent: [], errors: [] } });
      expect(healed.error).toBeUndefined();
      expect(cluster.whole()).toBe(true);
    }),
  );

  test(
    'while a fault is measured: it still ends',
    on(
      async (cluster, { invoke }) => {
        await invoke({ f: 'start-kill', value: { id: 1 } });
        expect(await invoke({ f: 'stop-kill', value: { id: 1 } })).toMatchObject({
          error: 'measuring it: lost the glasses',
          value: { evidence: { effect: 'unknown' } },
        });
        expect(cluster.whole()).toBe(true);
      },
      [
        {
          ...(faultKinds[2] as FaultKind),
          async apply(plan, target) {
            const applied = await (faultKinds[2] as FaultKind).apply(plan, target);
            return {
              ...applied,
              observe: () => Promise.reject(new Error('lost the glasses')),
              undo: () => applied.undo().then(() => undefined),
            };
          },
        },
      ],
    ),
  );

  for (const returned of ['observed', undefined]) {
    const applied = {
      done: null,
      observe: () => Promise.resolve(returned as never),
      undo: () => Promise.resolve(undefined),
    };
    test(
      `if observe() returns ${String(returned)}: the evidence says what it has to return`,
      on(
        async (_, { invoke }) => {
          await invoke({ f: 'start-kill', value: { id: 1 } });
          const detail = expect.stringContaining('observe() must return { effect') as string;
          expect(await invoke({ f: 'stop-kill', value: { id: 1 } })).toMatchObject({
            value: { evidence: { effect: 'unknown', detail } },
          });
        },
        [{ ...(faultKinds[2] as FaultKind), apply: () => Promise.resolve(applied) }],
      ),
    );
  }

  test(
    'for a scheduled fault of an unknown kind',
    on(async (_, { invoke }) => {
      expect((await invoke({ f: 'start-kill', value: { id: 1 } })).error).toContain('knows no such kind');
    }, []),
  );
});

describe('healing', () => {
  test(
    'ends active faults in reverse order, with evidence, and can be repeated',
    on(async (cluster, { invoke, heal }) => {
      for (const { id, kind } of planned) await invoke({ f: `start-${kind}`, value: { id } });
      const { ended, ...rest } = await heal();
      expect(ended.map(({ id, evidence }) => [id, evidence.effect])).toEqual([
        [2, 'observed'],
        [1, 'observed'],
        [0, 'observed'],
      ]);
      expect(rest).toEqual({ started: [], silent: [], errors: [] });
      expect(cluster.whole()).toBe(true);
      expect(await heal()).toEqual({ ended: [], started: [], silent: [], errors: [] });
    }),
  );

  test(
    'waits for nodes to respond, and names those that do not',
    on(async (cluster, { invoke }) => {
      await invoke({ f: 'start-pause', value: { id: 2 } });
      cluster.state.idle.add('resume').add('start');
      const healed = await invoke({ f: 'heal', value: null });
      expect(healed.value).toMatchObject({ silent: ['n3'] });
      expect(healed.error).toContain('n3 does not answer 15 s after healing');
    }),
  );
});

test('a long schedule of overlapping faults has effects, and is fully undone', async () => {
  for (const seed of [1, 2, 3, 4]) {
    const cluster = fakeCluster();
    const { capabilities, nodes, clock } = cluster;
    const possible = faultKinds.filter(({ shapes }) => shapes(nodes, capabilities).length > 0);
    const faults = schedule({ seed, faults: possible, intervalMs: 1500, timeLimitMs: 60_000, nodes, capabilities });
    const effects: unknown[] = [];
    await clock.drive(async () => {
      const made = recordedNemesis(nemesisTarget(cluster), faultKinds, faults);
      await playSchedule(made.nemesis, faults, made.timing);
      for (const { error, value } of made.completions) {
        expect(error).toBeUndefined();
        const { evidence } = value as { evidence?: { effect: unknown } };
        if (evidence !== undefined) effects.push(evidence.effect);
      }
      expect(cluster.whole()).toBe(true);
    });
    expect(effects).toHaveLength(faults.length);
    expect(effects).not.toContain('absent');
    expect(effects.filter((effect) => effect === 'observed').length / effects.length).toBeGreaterThan(0.8);
  }
});

describe('a fault of any kind on nodes that were already down proves nothing', () => {
  const onOne: readonly (readonly [kind: string, plan: ScheduledFault['plan']])[] = [
    ['kill', { shape: 'one', nodes: ['n2'] }],
    ['kill', { shape: 'bounce', nodes: ['n2'] }],
    ['pause', { shape: 'one', nodes: ['n2'] }],
    ['partition', { shape: 'one', groups: [['n2'], ['n1', 'n3', 'n4', 'n5']] }],
    ['partition', { shape: 'random', edges: [['n1', 'n2']] }],
    ['clock', { shape: 'jump', nodes: ['n2'], offsetMs: 1000 }],
    ['packet', { shape: 'loss-one', node: 'n2', loss: 0.5 }],
  ];
  const endedOn = async (
    kind: string,
    plan: ScheduledFault['plan'],
    prepare: (cluster: FakeCluster, target: NemesisTarget) => Promise<unknown>,
  ): Promise<unknown> => {
    const cluster = fakeCluster();
    return cluster.clock.drive(async () => {
      await cluster.clock.sleep(500);
      const target = nemesisTarget(cluster);
      const { invoke } = recordedNemesis(target, faultKinds, [{ id: 0, kind, plan, atMs: 0, forMs: 1000 }]);
      await prepare(cluster, target);
      await invoke({ f: `start-${kind}`, value: { id: 0 } });
      await cluster.clock.sleep(1000);
      return (await invoke({ f: `stop-${kind}`, value: { id: 0 } })).value;
    });
  };
  const isMissed = { evidence: { effect: 'unknown', isMissed: true } };

  test.each(onOne)('%s %j', async (kind, plan) => {
    expect(await endedOn(kind, plan, (_cluster, target) => target.holdDead('n2'))).toMatchObject(isMissed);
    expect(await endedOn(kind, plan, () => Promise.resolve())).toMatchObject({ evidence: { effect: 'observed' } });
  });

  test('also if the node exited by itself', async () => {
    const plan = { shape: 'loss-one', node: 'n2', loss: 0.5 };
    expect(await endedOn('packet', plan, (cluster) => cluster.kill('n2'))).toMatchObject(isMissed);
  });

  test('but not if it is up and too busy to respond', async () => {
    const plan = { shape: 'loss-one', node: 'n2', loss: 0.5 };
    const ended = endedOn('packet', plan, (cluster, target) => {
      const { observe } = cluster;
      const busyUntil = cluster.clock.now() + 900;
      target.observe = async (node) =>
        node === 'n2' && cluster.clock.now() < busyUntil ? cluster.clock.sleep(500).then(() => null) : observe(node);
      target.isUp = () => true;
      return Promise.resolve();
    });
    expect(await ended).toMatchObject({ evidence: { effect: 'observed' } });
  });

  test('client and move faults count as targeting all nodes', () => {
    const all = new Set(['n1', 'n2']);
    expect(missed({}, all, ['n1', 'n2'])).toMatchObject({ isMissed: true, detail: 'n1, n2 were down before it began' });
    expect(missed({}, new Set(['n1']), ['n1', 'n2'])).toBeNull();
  });
});

describe('a fault that nodes start with', () => {
  const traitors: FaultKind = {
    ...(faultKinds[0] as FaultKind),
    name: 'traitors',
    isInborn: true,
    apply: (_plan, target) =>
      Promise.resolve({
        done: { nodes: ['n1'] },
        observe: async () =>
          (await target.observe('n1')) === null
            ? { effect: 'unknown', detail: 'did not answer' }
            : { effect: 'observed', detail: 'n1 is a traitor' },
        undo: () => Promise.resolve(undefined),
      }),
  };
  const isObserved = { value: { evidence: { effect: 'observed' } } };

  /** What is said of it in the end, after so much has happened at its beginning and later. */
  const endedAfter = (
    begin: (cluster: FakeCluster) => Promise<unknown>,
    goOn: (cluster: FakeCluster) => Promise<unknown>,
  ): Promise<unknown> => {
    const cluster = fakeCluster();
    return cluster.clock.drive(async () => {
      const fault = { id: 0, kind: 'traitors', plan: { shape: 'twins' }, atMs: 0, forMs: 1000 };
      const { invoke } = recordedNemesis(nemesisTarget(cluster), [traitors], [fault]);
      await begin(cluster);
      await invoke({ f: 'start-traitors', value: { id: 0 } });
      await cluster.clock.sleep(500);
      await goOn(cluster);
      return invoke({ f: 'stop-traitors', value: { id: 0 } });
    });
  };

  test('is measured while they are up', async () => {
    expect(
      await endedAfter(
        () => Promise.resolve(),
        (cluster) => cluster.kill('n1'),
      ),
    ).toMatchObject(isObserved);
  });

  test('counts as applied even if they do not respond at first', async () => {
    const ended = endedAfter(
      (cluster) => cluster.pause('n1'),
      (cluster) => cluster.resume('n1'),
    );
    expect(await ended).toMatchObject(isObserved);
  });
});
