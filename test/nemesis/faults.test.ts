import { describe, expect, test } from 'vitest';
import { random } from '../../src/core/random.ts';
import type { Evidence, FaultPlan, NemesisTarget } from '../../nemesis/fault.ts';
import { faultKinds } from '../../nemesis/index.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import { incomingPeers } from './incoming-peers.ts';
import { fakeCluster, realCapabilities as able, type FakeCluster } from './fake-cluster.ts';

const kindOf = (name: string) => {
  const kind = faultKinds.find((known) => known.name === name);
  if (kind === undefined) throw new Error(`no kind ${name}`);
  return kind;
};

interface Around {
  /** How long the fault is in force before it is measured. */
  readonly forMs?: number;
  readonly before?: (cluster: FakeCluster, target: NemesisTarget) => unknown;
  readonly during?: (cluster: FakeCluster, target: NemesisTarget) => unknown;
  readonly nodes?: number;
}

/** A fault from its beginning to its end: what it said, and whether anything of it was left. */
async function inflict(name: string, plan: FaultPlan, { forMs = 2000, before, during, nodes = 5 }: Around = {}) {
  const cluster = fakeCluster(nodes);
  const target = nemesisTarget(cluster);
  return cluster.clock.drive(async () => {
    await cluster.clock.sleep(500);
    await before?.(cluster, target);
    const applied = await kindOf(name).apply(plan, target);
    await during?.(cluster, target);
    await cluster.clock.sleep(forMs);
    const observed = await applied.observe();
    const last = await applied.undo();
    return { cluster, target, done: applied.done, observed, evidence: last ?? observed };
  });
}

const drawn = (name: string, shape: string, nodes: readonly string[], seed = 1) =>
  kindOf(name).draw(random(seed), nodes, shape);

const leads = (cluster: FakeCluster, node: string, term = 2) =>
  void Object.assign(cluster.node(node), { role: 'leader', term });

const everyShape = [2, 3, 4, 5, 7].flatMap((n) => {
  const nodes = Array.from({ length: n }, (_, i) => `n${i + 1}`);
  return faultKinds.flatMap(({ name, shapes }) => shapes(nodes, able).map((shape) => ({ name, shape, n, nodes })));
});

describe('every shape of every fault', () => {
  test.each(everyShape)(
    '$name $shape on $n nodes has a measured effect and is fully undone',
    async ({ name, shape, nodes }) => {
      for (const seed of nodes.length === 5 ? [1, 2, 3] : [1]) {
        const plan = drawn(name, shape, nodes, seed);
        expect(JSON.parse(JSON.stringify(plan)), 'a plan survives being written down').toEqual(plan);
        const { cluster, evidence } = await inflict(name, plan, { nodes: nodes.length });
        expect(evidence).toMatchObject({ effect: 'observed' });
        expect(cluster.whole()).toBe(true);
      }
    },
  );

  test.each(everyShape.filter(({ n }) => n === 5))(
    '$name $shape starts immediately',
    async ({ name, shape, nodes }) => {
      const cluster = fakeCluster();
      const tookMs = await cluster.clock.drive(async () => {
        const at = cluster.clock.now();
        await kindOf(name).apply(drawn(name, shape, nodes), nemesisTarget(cluster));
        return cluster.clock.now() - at;
      });
      expect(tookMs).toBeLessThan(50);
    },
  );

  test.each(everyShape.filter(({ n }) => n === 5))(
    '$name $shape is measured even if it is brief',
    async ({ name, shape, nodes }) => {
      const { evidence, cluster } = await inflict(name, drawn(name, shape, nodes), { forMs: 0 });
      expect(evidence).toMatchObject({ effect: 'observed' });
      expect(cluster.whole()).toBe(true);
    },
  );

  test.each(everyShape.filter(({ n }) => n === 5))(
    '$name $shape leaves nothing active if it fails to start',
    async ({ name, shape, nodes }) => {
      const cluster = fakeCluster();
      const action = ({ partition: 'cut', packet: 'shape', kill: 'kill', pause: 'pause', clock: 'skew' } as const)[
        name
      ];
      if (action === undefined) throw new Error(`no action for ${name}`);
      await cluster.clock.drive(async () => {
        cluster.state.failing.add(action);
        const target = nemesisTarget(cluster);
        const attempt = async () => {
          const applied = await kindOf(name).apply(drawn(name, shape, nodes), target);
          // Storms and flaps go on behind; there the error comes with the measurement.
          await applied.observe();
        };
        await expect(attempt()).rejects.toThrow(`${action} is out of order`);
        cluster.state.failing.clear();
        await target.clear(1000);
      });
      expect(cluster.whole()).toBe(true);
    },
  );
});

describe('a fault that partly fails', () => {
  test.each([
    ['kill', 'kill n3', { shape: 'majority', nodes: ['n1', 'n2', 'n3'] }],
    ['pause', 'pause n3', { shape: 'majority', nodes: ['n1', 'n2', 'n3'] }],
    ['clock', 'skew n3', { shape: 'jump', nodes: ['n1', 'n2', 'n3'], offsetMs: 1000 }],
  ] as const)('%s releases the nodes that it already held', async (name, action, plan) => {
    const cluster = fakeCluster();
    cluster.state.failing.add(action);
    await cluster.clock.drive(async () => {
      await expect(kindOf(name).apply(plan, nemesisTarget(cluster))).rejects.toThrow('out of order');
    });
    expect(cluster.whole()).toBe(true);
  });

  test.each([
    ['kill', 'start n1', { shape: 'bounce', nodes: ['n1', 'n2'] }],
    ['kill', 'start n1', { shape: 'storm', seed: 1 }],
    ['pause', 'resume n1', { shape: 'flaps', nodes: ['n1', 'n3'], seed: 1 }],
  ] as const)('%s, repeating, reports the error once and can be ended (%s)', async (name, action, plan) => {
    const cluster = fakeCluster();
    await cluster.clock.drive(async () => {
      const applied = await kindOf(name).apply(plan, nemesisTarget(cluster));
      cluster.state.failing.add(action);
      await cluster.clock.sleep(5000);
      await expect(applied.observe()).rejects.toThrow('out of order');
      cluster.state.failing.clear();
      await applied.undo();
    });
    expect(cluster.whole()).toBe(true);
  });
});

describe('measurement detects a fault that had no effect', () => {
  const idle = (...actions: Parameters<FakeCluster['state']['idle']['add']>) => ({
    before: (cluster: FakeCluster) => actions.map((action) => cluster.state.idle.add(action)),
  });
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

  test.each(everyShape.filter(({ n, name }) => n === 5 && name === 'partition'))('$name $shape', async ({ shape }) => {
    const { evidence } = await inflict('partition', drawn('partition', shape, nodes), idle('cut'));
    expect(evidence).toMatchObject({ effect: 'absent' });
    expect(evidence.detail).toContain('still carried traffic');
  });

  test.each(everyShape.filter(({ n, name }) => n === 5 && name === 'packet'))('$name $shape', async ({ shape }) => {
    const { evidence } = await inflict('packet', drawn('packet', shape, nodes), idle('shape'));
    // A limit that nobody reaches may be in force.
    expect(evidence.effect).toBe(shape.startsWith('bandwidth') ? 'unknown' : 'absent');
  });

  test.each(everyShape.filter(({ n, name }) => n === 5 && name === 'kill'))('$name $shape', async ({ shape }) => {
    expect((await inflict('kill', drawn('kill', shape, nodes), idle('kill'))).evidence.effect).toBe('absent');
  });

  test.each(everyShape.filter(({ n, name }) => n === 5 && name === 'pause'))('$name $shape', async ({ shape }) => {
    const { evidence } = await inflict('pause', drawn('pause', shape, nodes), idle('pause'));
    expect(evidence.effect).toBe('absent');
    expect(evidence.detail).toContain('still answered while paused');
  });

  test.each(everyShape.filter(({ n, name }) => n === 5 && name === 'clock'))('$name $shape', async ({ shape }) => {
    expect((await inflict('clock', drawn('clock', shape, nodes), idle('skew'))).evidence.effect).toBe('absent');
  });

  test('a cut that misses one of its edges', async () => {
    const leak = (cluster: FakeCluster) => void (cluster.state.cuts = cluster.state.cuts.slice(1));
    const { evidence } = await inflict('partition', { shape: 'one-way-in', node: 'n1' }, { during: leak });
    expect(evidence).toMatchObject({ effect: 'absent' });
    expect(evidence.detail).toContain('1 of 4 cut links still carried traffic');
  });

  test('a cut that took effect late', async () => {
    const late = async (cluster: FakeCluster) => {
      const { cuts } = cluster.state;
      cluster.state.cuts = [];
      await cluster.clock.sleep(1500);
      cluster.state.cuts = cuts;
    };
    const { evidence } = await inflict('partition', { shape: 'one-way-in', node: 'n1' }, { during: late, forMs: 500 });
    expect(evidence.effect).toBe('absent');
  });

  test.each(['one', 'majority', 'flaps'])('a pause (%s) that only blocks queries to the node', async (shape) => {
    const { evidence } = await inflict('pause', drawn('pause', shape, nodes), {
      before(cluster, target) {
        cluster.state.idle.add('pause');
        const { observe } = cluster;
        const unlessPaused = (node: string) =>
          target.state(node).status === 'running' ? observe(node) : Promise.resolve(null);
        Object.assign(cluster, { observe: unlessPaused });
      },
    });
    expect(evidence.effect).toBe('absent');
    expect(evidence.detail).toContain('but still sent messages to');
  });

  test('a strobe that never flips', async () => {
    const plan = { shape: 'strobe', nodes: ['n1'], offsetMs: 1000, periodMs: 10 };
    const { evidence } = await inflict('clock', plan, { during: (cluster) => void cluster.state.idle.add('skew') });
    expect(evidence.effect).toBe('absent');
  });

  test('a strobe with the wrong offset', async () => {
    const plan = { shape: 'strobe', nodes: ['n1'], offsetMs: 1000, periodMs: 10 };
    const { evidence } = await inflict('clock', plan, {
      during(cluster) {
        cluster.state.idle.add('skew');
        cluster.node('n1').skew = { offsetMs: 500, rate: 1, at: 0 };
      },
    });
    expect(evidence).toEqual({ effect: 'absent', detail: 'n1 was off by 500 ms in a strobe of 1 s' });
  });

  test('a jump of several clocks, reported in one sentence', async () => {
    const { evidence } = await inflict('clock', { shape: 'jump', nodes: ['n1', 'n2'], offsetMs: 1000 });
    expect(evidence).toEqual({ effect: 'observed', detail: 'n1, n2 were off by 1 s as asked' });
  });

  test('a jump of the wrong size', async () => {
    const plan = { shape: 'jump', nodes: ['n1'], offsetMs: 1000 };
    const { evidence } = await inflict('clock', plan, {
      during: (cluster) => void (cluster.node('n1').skew = { offsetMs: 900, rate: 1, at: 0 }),
    });
    expect(evidence.effect).toBe('absent');
    expect(evidence.detail).toContain('off by 900 ms, expected 1 s');
  });

  test('a drift at the wrong rate', async () => {
    const plan = { shape: 'drift', nodes: ['n1'], rate: 1.5 };
    const { evidence } = await inflict('clock', plan, {
      during: (cluster) => void (cluster.node('n1').skew = { offsetMs: 0, rate: 1.2, at: cluster.clock.now() }),
    });
    expect(evidence.effect).toBe('absent');
  });

  test('but accepts a drift that a busy node applied late', async () => {
    const plan = { shape: 'drift', nodes: ['n1'], rate: 0.7 };
    const { evidence } = await inflict('clock', plan, {
      before(cluster) {
        const { skew } = cluster;
        cluster.skew = async (node, value) => {
          await cluster.clock.sleep(300);
          return skew(node, value);
        };
      },
    });
    expect(evidence.effect).toBe('observed');
  });

  test('a kill that the process survives', async () => {
    const { evidence } = await inflict(
      'kill',
      { shape: 'one', nodes: ['n1'] },
      {
        during: (cluster) => (cluster.node('n1').incarnation -= 1),
      },
    );
    expect(evidence).toMatchObject({ effect: 'absent', detail: 'n1 is still the same process after the kill' });
  });
});

describe('an effect that another fault explains is not evidence', () => {
  const unobserved = (evidence: Evidence) => {
    expect(evidence).toMatchObject({ effect: 'unknown' });
  };

  test('a partition around a node that is dead', async () => {
    const around = { during: (_: FakeCluster, target: NemesisTarget) => target.holdDead('n1') };
    unobserved(
      (await inflict('partition', { shape: 'one', groups: [['n1'], ['n2', 'n3', 'n4', 'n5']] }, around)).evidence,
    );
  });

  test('a partition between nodes that are all paused', async () => {
    const around = {
      during: (cluster: FakeCluster, target: NemesisTarget) => Promise.all(cluster.nodes.map(target.holdPaused)),
    };
    unobserved((await inflict('partition', { shape: 'one-way-out', node: 'n1' }, around)).evidence);
  });

  test('a partition while all links are silent anyway', async () => {
    const hush = (cluster: FakeCluster) =>
      void (cluster.state.cuts = cluster.nodes.flatMap((a) => cluster.nodes.map((b) => [a, b] as const)));
    const { evidence } = await inflict('partition', { shape: 'one-way-in', node: 'n1' }, { during: hush });
    unobserved(evidence);
    expect(evidence.detail).toContain('everything is silent');
  });

  test('a partition is measured on the links whose ends are up', async () => {
    const around = { during: (_: FakeCluster, target: NemesisTarget) => target.holdDead('n2') };
    const { evidence } = await inflict('partition', { shape: 'one-way-in', node: 'n1' }, around);
    expect(evidence).toMatchObject({ effect: 'observed' });
    expect(evidence.detail).toContain('3 of 4 cut links seen silent');
  });

  test('a partition with a node that came back during it', async () => {
    const around = {
      during: async (cluster: FakeCluster, target: NemesisTarget) => {
        const start = await target.holdDead('n1');
        await cluster.clock.sleep(3000);
        await start();
      },
      forMs: 0,
    };
    expect((await inflict('partition', { shape: 'one-way-in', node: 'n1' }, around)).evidence.effect).toBe('observed');
    expect((await inflict('partition', { shape: 'one-way-out', node: 'n1' }, around)).evidence.effect).toBe('observed');
  });

  test('a partition around a node that restarted too late to send anything', async () => {
    const around = {
      before: (cluster: FakeCluster) => cluster.state.idle.add('cut'),
      during: async (cluster: FakeCluster, target: NemesisTarget) => {
        const start = await target.holdDead('n1');
        cluster.clock.after(350, () => void start());
      },
      forMs: 0,
    };
    unobserved((await inflict('partition', { shape: 'one-way-out', node: 'n1' }, around)).evidence);
  });

  test('a kill of a node that was down already', async () => {
    const around = { before: (_: FakeCluster, target: NemesisTarget) => target.holdPaused('n1') };
    unobserved((await inflict('kill', { shape: 'one', nodes: ['n1'] }, around)).evidence);
  });

  test('a kill of a node that another fault keeps down', async () => {
    const around = { during: (_: FakeCluster, target: NemesisTarget) => target.holdDead('n1') };
    const { evidence, observed, cluster } = await inflict('kill', { shape: 'one', nodes: ['n1'] }, around);
    expect(observed.effect).toBe('observed');
    expect(evidence).toEqual({ effect: 'unknown', detail: 'n1 fell silent and is held down by another fault' });
    expect(cluster.node('n1').status).toBe('dead');
  });

  test('a pause of a dead node', async () => {
    const around = { before: (_: FakeCluster, target: NemesisTarget) => target.holdDead('n1') };
    const { evidence } = await inflict('pause', { shape: 'one', nodes: ['n1'] }, around);
    expect(evidence).toEqual({ effect: 'unknown', detail: 'n1 was dead meanwhile' });
  });

  test('a pause of a node that had crashed, and is restarted meanwhile', async () => {
    const around = {
      before: (_: FakeCluster, target: NemesisTarget) => void (target.isUp = () => false),
      during(cluster: FakeCluster, target: NemesisTarget) {
        target.isUp = () => true;
        cluster.node('n1').status = 'running';
      },
    };
    const { evidence } = await inflict('pause', { shape: 'one', nodes: ['n1'] }, around);
    expect(evidence).toEqual({ effect: 'unknown', detail: 'n1 was dead meanwhile' });
  });

  test('a pause of a node that exited by itself', async () => {
    const around = { during: (cluster: FakeCluster) => void (cluster.node('n1').status = 'dead') };
    unobserved((await inflict('pause', { shape: 'one', nodes: ['n1'] }, around)).evidence);
  });

  test('the clock of a node that is down', async () => {
    const around = { during: (_: FakeCluster, target: NemesisTarget) => target.holdDead('n1') };
    for (const plan of [
      { shape: 'jump', nodes: ['n1'], offsetMs: 1000 },
      { shape: 'drift', nodes: ['n1'], rate: 2 },
      { shape: 'strobe', nodes: ['n1'], offsetMs: 1000, periodMs: 10 },
    ]) {
      unobserved((await inflict('clock', plan, around)).evidence);
    }
  });

  test('packets dropped while a partition drops some too', async () => {
    const around = { before: (_: FakeCluster, target: NemesisTarget) => target.addCut([['n1', 'n2']]) };
    unobserved((await inflict('packet', { shape: 'loss-all', loss: 0.5 }, around)).evidence);
  });

  test('packet loss on a cluster that does not count', async () => {
    const around = { before: (cluster: FakeCluster) => void (cluster.state.counts = false) };
    unobserved((await inflict('packet', { shape: 'loss-all', loss: 0.5 }, around)).evidence);
  });

  test('delay on links that are cut', async () => {
    const around = {
      before: (cluster: FakeCluster, target: NemesisTarget) =>
        target.addCut(cluster.nodes.flatMap((node) => [['n1', node] as const, [node, 'n1'] as const])),
    };
    unobserved(
      (await inflict('packet', { shape: 'delay-one', node: 'n1', delayMs: 50, jitterMs: 0 }, around)).evidence,
    );
  });

  test('delay on links of which one direction is cut', async () => {
    const around = {
      before: (cluster: FakeCluster, target: NemesisTarget) =>
        target.addCut(cluster.nodes.filter((node) => node !== 'n1').map((node) => ['n1', node] as const)),
    };
    unobserved(
      (await inflict('packet', { shape: 'delay-one', node: 'n1', delayMs: 50, jitterMs: 0 }, around)).evidence,
    );
  });

  test('delay on the links of a node that has exited, despite earlier measurements', async () => {
    const around = { before: (cluster: FakeCluster) => void (cluster.node('n1').status = 'dead') };
    unobserved(
      (await inflict('packet', { shape: 'delay-one', node: 'n1', delayMs: 50, jitterMs: 0 }, around)).evidence,
    );
  });

  test('a clock that two faults skew shows the sum, which both of them expect', async () => {
    const around = {
      before: (_: FakeCluster, target: NemesisTarget) => target.addSkew('n1', { offsetMs: -3000, rate: 1.1 }),
    };
    for (const plan of [
      { shape: 'jump', nodes: ['n1'], offsetMs: 1000 },
      { shape: 'strobe', nodes: ['n1'], offsetMs: 1000, periodMs: 10 },
    ]) {
      expect((await inflict('clock', plan, around)).evidence.effect).toBe('observed');
    }
  });
});

describe('a clock that another fault strobes at the same time', () => {
  const strobing = (offsetMs: number, periodMs: number): Around => ({
    before: async (_, target) => kindOf('clock').apply({ shape: 'strobe', nodes: ['n1'], offsetMs, periodMs }, target),
  });

  test.each([
    { shape: 'jump', nodes: ['n1'], offsetMs: 1000 },
    { shape: 'drift', nodes: ['n1'], rate: 1.2 },
    { shape: 'strobe', nodes: ['n1'], offsetMs: -60_000, periodMs: 24 },
    { shape: 'strobe', nodes: ['n1'], offsetMs: 1000, periodMs: 5 },
  ])('still shows the first fault’s own effect: %j', async (plan) => {
    for (let periodMs = 5; periodMs < 25; periodMs++) {
      const { evidence } = await inflict('clock', plan, { ...strobing(-1000, periodMs), forMs: 100 + 7 * periodMs });
      expect([periodMs, evidence]).toMatchObject([periodMs, { effect: 'observed' }]);
    }
  });

  test('does not hide that the first fault had no effect', async () => {
    const around: Around = {
      async before(cluster, target) {
        await strobing(-1000, 7).before?.(cluster, target);
        cluster.state.idle.add('skew');
      },
    };
    for (const plan of [
      { shape: 'jump', nodes: ['n1'], offsetMs: 5000 },
      { shape: 'strobe', nodes: ['n1'], offsetMs: -60_000, periodMs: 24 },
    ]) {
      expect((await inflict('clock', plan, around)).evidence.effect).toBe('absent');
    }
  });
});

describe('faults that target leaders', () => {
  test('isolate each node that claims to be leader', async () => {
    const before = (cluster: FakeCluster) => {
      leads(cluster, 'n2', 3);
      leads(cluster, 'n5', 7);
    };
    const { done } = await inflict('partition', { shape: 'primaries', otherwise: 'n1' }, { before });
    expect(done).toMatchObject({ nodes: ['n5', 'n2'], groups: [['n5'], ['n2'], ['n1', 'n3', 'n4']] });
  });

  test('put the leader into a minority', async () => {
    const plan = drawn('partition', 'leader-minority', ['n1', 'n2', 'n3', 'n4', 'n5']);
    const hears: unknown[] = [];
    const { done } = await inflict('partition', plan, {
      before: (cluster) => leads(cluster, 'n4'),
      during: (cluster) => void hears.push(incomingPeers(cluster.nodes, cluster.state.cuts)['n4']?.length),
    });
    expect(done).toMatchObject({ leader: 'n4' });
    expect(hears).toEqual([2]);
  });

  test.each(['partition', 'kill', 'pause'])('%s hits the fallback node if there is no leader', async (name) => {
    const { done, evidence } = await inflict(name, { shape: 'primaries', otherwise: 'n3' });
    expect(done).toMatchObject({ nodes: ['n3'] });
    expect(evidence.effect).toBe('observed');
  });

  test.each(['kill', 'pause'])('%s hits the current leader', async (name) => {
    const plan = { shape: 'primaries', otherwise: 'n3' };
    const { done } = await inflict(name, plan, { before: (cluster) => leads(cluster, 'n2') });
    expect(done).toMatchObject({ nodes: ['n2'] });
  });
});

describe('repeating faults', () => {
  test('a storm kills repeatedly, leaves no node dead, and is deterministic for a seed', async () => {
    const logs = [];
    for (let i = 0; i < 2; i++) {
      const { cluster } = await inflict('kill', { shape: 'storm', seed: 7 }, { forMs: 10_000 });
      logs.push(cluster.log);
      expect(cluster.log.filter((line) => line.startsWith('kill')).length).toBeGreaterThan(15);
      expect(new Set(cluster.log).size).toBe(10);
    }
    expect(logs[0]).toEqual(logs[1]);
    const other = await inflict('kill', { shape: 'storm', seed: 8 }, { forMs: 10_000 });
    expect(other.cluster.log).not.toEqual(logs[0]);
  });

  test('a bounce restarts its nodes immediately', async () => {
    const { cluster } = await inflict(
      'kill',
      { shape: 'bounce', nodes: ['n1', 'n2'] },
      {
        during: async ({ clock, node }) => {
          await clock.sleep(200);
          expect([node('n1').status, node('n2').status]).toEqual(['running', 'running']);
        },
      },
    );
    expect(cluster.log).toEqual(['kill n1', 'kill n2', 'start n1', 'start n2']);
  });

  test('flaps are brief, and many', async () => {
    const { cluster } = await inflict('pause', { shape: 'flaps', nodes: ['n1', 'n3'], seed: 3 }, { forMs: 5000 });
    expect(cluster.log.filter((line) => line === 'pause n1').length).toBeGreaterThan(5);
    expect(new Set(cluster.log)).toEqual(new Set(['pause n1', 'resume n1', 'pause n3', 'resume n3']));
  });

  test('a strobe flips every few ms', async () => {
    const plan = { shape: 'strobe', nodes: ['n1'], offsetMs: 1000, periodMs: 10 };
    const { cluster } = await inflict('clock', plan, { forMs: 1000 });
    expect(cluster.log.length).toBeGreaterThan(80);
  });
});

describe('missing cluster capabilities', () => {
  const nodes = ['n1', 'n2', 'n3'];
  const without = (...names: (keyof typeof able)[]) => ({
    ...able,
    ...Object.fromEntries(names.map((name) => [name, 'not here'])),
  });

  test('limit the packet fault to the remaining shapes, or none', () => {
    const shapes = kindOf('packet').shapes;
    const others = ['duplicate', 'reorder', 'bandwidth'] as const;
    expect(shapes(nodes, without('delay', ...others))).toEqual(['loss-all', 'loss-one', 'loss-random']);
    expect(shapes(nodes, without('loss', ...others))).toEqual(['delay-all', 'delay-one', 'delay-random']);
    expect(shapes(nodes, without('loss', 'delay', ...others))).toEqual([]);
  });

  test.each([
    ['partition', 'cut'],
    ['kill', 'kill'],
    ['pause', 'pause'],
    ['clock', 'clock'],
  ] as const)('%s needs %s', (name, capability) => {
    expect(kindOf(name).shapes(nodes, without(capability))).toEqual([]);
    expect(kindOf(name).shapes(nodes, able)).not.toEqual([]);
  });

  test('a single node can’t be partitioned', () => {
    expect(faultKinds.filter(({ shapes }) => shapes(['n1'], able).length > 0).map(({ name }) => name)).toEqual([
      'kill',
      'pause',
      'clock',
    ]);
  });
});

describe('an invalid fault plan from a file is a usage error', () => {
  test.each([
    ['partition', { shape: 'tower' }, 'unknown shape of partition "tower"'],
    ['partition', { shape: 'one' }, '"groups" is missing; it should be a list of groups of nodes'],
    [
      'partition',
      { shape: 'one-way-in', node: 'n9' },
      'unknown node in the fault plan "one-way-in" "n9"; did you mean',
    ],
    ['partition', { shape: 'random', edges: [['n1']] }, '"edges" is [["n1"]]; it should be a list of [from, to] pairs'],
    ['packet', { shape: 'loss-all', loss: 'much' }, '"loss" is "much"; it should be a number'],
    ['packet', { shape: 'loss-some' }, 'unknown shape of packet'],
    ['kill', { shape: 'on', nodes: ['n1'] }, 'unknown shape of kill "on"; did you mean "one"?'],
    ['kill', { shape: 'one', nodes: [] }, '"nodes" is []; it should be a list of nodes'],
    ['pause', { shape: 'all', nodes: ['n1'] }, 'unknown shape of pause'],
    ['clock', { shape: 'drift', nodes: ['n1'] }, '"rate" is missing; it should be a number'],
  ])('%s %j', async (name, plan, message) => {
    await expect(inflict(name, plan)).rejects.toThrow(message);
  });
});
