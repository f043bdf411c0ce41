import { describe, expect, it } from 'vitest';
import type { Evidence, FaultPlan, NemesisTarget } from '../../nemesis/fault.ts';
import { answer } from '../../nemesis/faults/answer.ts';
import { faultKinds as bundled, faultKindsOf } from '../../nemesis/index.ts';
import type { Ended } from '../../nemesis/nemesis.ts';
import { outage } from '../../nemesis/faults/outage.ts';
import { damagedBy, schedule } from '../../nemesis/schedule.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import { simulatedCluster, type SimulatedCluster } from '../../src/sim/engine/cluster.ts';
import { simulatorCapabilities } from '../../src/sim/engine/fault-control.ts';
import type { SimulatorKnobs } from '../../src/sim/engine/knobs.ts';
import { random } from '../../src/core/random.ts';
import { protocolClient } from '../../src/workloads/protocol-client.ts';
import { system as oneCopy } from '../../examples/one-copy.ts';
import { system as raft } from '../../systems/order/raft/system.ts';
import { searchSeeds } from '../seeds.ts';
import { recordedNemesis } from './recorded-nemesis.ts';

const faultKinds = [...bundled, answer, outage(['n3'])];

const nodesOf = (n: number) => Array.from({ length: n }, (_, i) => `n${i + 1}`);

const kindOf = (name: string) => {
  const kind = faultKinds.find((known) => known.name === name);
  if (kind === undefined) throw new Error(`no kind ${name}`);
  return kind;
};

interface Inflicted {
  readonly observed: Evidence;
  readonly evidence: Evidence;
  readonly lost: readonly string[];
  /** How many writes of so many succeeded after healing. */
  readonly served: number;
}

/** A fault on a Raft whose clients write all the time, from its beginning to its end and a while beyond. */
async function inflict(
  name: string,
  plan: FaultPlan,
  options: {
    readonly nodes?: number;
    readonly seed?: number;
    readonly forMs?: number;
    readonly simulator?: SimulatorKnobs;
    readonly during?: (target: NemesisTarget, cluster: SimulatedCluster) => Promise<void>;
  } = {},
): Promise<Inflicted> {
  const { nodes = 5, seed = 7, forMs = 1500 } = options;
  const cluster = simulatedCluster({
    deployment: { system: raft, module: '', mutant: null, settings: { snapshotEvery: 50 } },
    runId: 'test',
    nodes: nodesOf(nodes),
    seed,
    directory: null,
    simulator: options.simulator ?? {},
  });
  const { clock } = cluster;
  return cluster.drive(async () => {
    await cluster.start();
    let writing = true;
    const write = async (home: string): Promise<void> => {
      const client = protocolClient(cluster, home);
      for (let value = 1; writing; value++) {
        await client.command({ f: 'write', key: 'k', value });
        await clock.sleep(20);
      }
    };
    const writers = cluster.nodes.map(write);
    await clock.sleep(2000);
    const target = nemesisTarget(cluster.faults);
    const applied = await kindOf(name).apply(plan, target);
    await options.during?.(target, cluster);
    await clock.sleep(forMs);
    const observed = await applied.observe();
    const last = await applied.undo();
    await clock.sleep(300);
    for (const node of cluster.nodes) {
      const isUp = (await cluster.faults.observe(node)) !== null;
      expect([node, isUp]).toEqual([node, target.state(node).status !== 'lost']);
    }
    const { silent, errors, lost = [] } = await target.clear(5000);
    expect({ silent, errors }).toEqual({ silent: [], errors: [] });
    writing = false;
    await Promise.all(writers);
    await clock.sleep(2000);
    const client = protocolClient(cluster, 'n1');
    let served = 0;
    for (let value = 0; value < 10; value++) {
      if ((await client.command({ f: 'write', key: 'after', value })).type === 'ok') served++;
    }
    return { observed, evidence: last ?? observed, lost, served };
  });
}

const everyShape = [3, 5].flatMap((n) =>
  faultKinds.flatMap(({ name, shapes, campaigns = {} }) =>
    [...shapes(nodesOf(n), simulatorCapabilities), ...Object.keys(campaigns)].map((shape) => ({ name, shape, n })),
  ),
);

describe('every shape of every fault, on a simulated Raft', () => {
  const hasEffect = async (
    { name, shape, n }: (typeof everyShape)[number],
    seeds: readonly number[],
  ): Promise<void> => {
    for (const seed of seeds) {
      const plan = kindOf(name).draw(random(seed), nodesOf(n), shape);
      expect(JSON.parse(JSON.stringify(plan)), 'a plan survives being written down').toEqual(plan);
      const { evidence, lost, served } = await inflict(name, plan, { nodes: n });
      expect([seed, evidence]).toMatchObject([seed, { effect: 'observed' }]);
      expect(lost).toEqual(kindOf(name).damaging?.includes(shape) === true ? [plan['node']] : []);
      expect(served).toBe(10);
    }
  };
  const effect = '$name $shape on $n nodes has a measured effect and leaves nothing';
  it.each(everyShape)(effect, (shape) => hasEffect(shape, [1]));
  it.each(everyShape.filter(({ n }) => n === 5))(
    `${effect}, whomever it hits`,
    { tags: ['long', 'exhaustive'] },
    (shape) => hasEffect(shape, [2, 3]),
  );

  it.each(everyShape.filter(({ n, shape }) => n === 5 && shape !== 'unseat' && shape !== 'last-words'))(
    '$name $shape is measured even if it is brief',
    { tags: ['long'] },
    async ({ name, shape }) => {
      const plan = kindOf(name).draw(random(4), nodesOf(5), shape);
      // An immediate power cut tears a record only if one is being written.
      const { evidence } = await searchSeeds(
        { first: 7, count: 50 },
        (seed) => inflict(name, plan, { seed, forMs: 0 }),
        (run) => shape !== 'torn' || run.evidence.effect !== 'unknown',
      );
      expect(evidence).toMatchObject({ effect: 'observed' });
    },
  );
});

it('an outage hits a dependency, and ends by itself', async () => {
  const plan = kindOf('outage').draw(random(1), nodesOf(3), 'kill');
  expect(plan).toMatchObject({ node: 'n3' });
  const states: string[] = [];
  const { evidence } = await inflict(
    'outage',
    { ...plan, afterMs: 100, downMs: 400 },
    {
      nodes: 3,
      forMs: 500,
      async during(target, { clock }) {
        for (const ms of [50, 250, 1500]) await clock.sleep(ms).then(() => states.push(target.state('n3').status));
      },
    },
  );
  expect([states, evidence.effect]).toEqual([['running', 'dead', 'running'], 'observed']);
});

it('an outage lasts 90 s, unless the system sets outageS', () => {
  const lengthOf = (setting: { readonly outageS?: number }) => {
    const kind = faultKindsOf({ needs: { n3: () => new Response() }, ...setting }).find(
      ({ name }) => name === 'outage',
    );
    return kind?.takesMs;
  };
  expect([lengthOf({}), lengthOf({ outageS: 300 })]).toEqual([95_000, 305_000]);
  expect(outage(['n3'], 300).draw(random(1), nodesOf(3), 'kill')).toMatchObject({ downMs: 300_000 });
});

it('an outage may cut one node off from a dependency', async () => {
  const plan = kindOf('outage').draw(random(1), nodesOf(3), 'cut');
  const { evidence } = await inflict('outage', { ...plan, afterMs: 0, downMs: 900 }, { nodes: 3, forMs: 1000 });
  expect(evidence.detail).toMatch(/n3 received nothing from n[12]/);
});

it('a node that exited on a failed sync is restarted, even if a pause outlasts that fault', async () => {
  const { served } = await inflict(
    'disk',
    { shape: 'io-error', nodes: ['n3'] },
    {
      // The node has 200 ms to start after the pause.
      simulator: { process: { startUs: [15_000] } },
      async during(target, { clock }) {
        await clock.sleep(200);
        const release = await target.holdPaused('n3');
        clock.after(1600, () => void release());
      },
    },
  );
  expect(served).toBe(10);
});

it('the effect on a slow but idle node is unknown, not absent', async () => {
  // All but the first node of this system are idle without clients.
  const cluster = simulatedCluster({
    deployment: { system: oneCopy, module: '', mutant: null, settings: {} },
    runId: 'test',
    nodes: nodesOf(3),
    seed: 1,
    directory: null,
  });
  await cluster.drive(async () => {
    await cluster.start();
    const target = nemesisTarget(cluster.faults);
    const slow = await kindOf('pause').apply({ shape: 'slow', nodes: ['n3'], perEventMs: 3 }, target);
    expect(await slow.observe()).toEqual({ effect: 'unknown', detail: 'n3 had nothing to do' });
    await slow.undo();
  });
});

it.each([1, 2, 3])(
  'a long schedule of overlapping faults has effects, and is fully undone (seed %d)',
  { tags: ['long'] },
  async (seed) => {
    const cluster = simulatedCluster({
      deployment: { system: raft, module: '', mutant: null, settings: { snapshotEvery: 50 } },
      runId: 'test',
      nodes: nodesOf(5),
      seed,
      directory: null,
    });
    const { nodes, clock } = cluster;
    const { capabilities } = cluster.faults;
    const faults = schedule({
      seed,
      faults: faultKinds.filter(({ shapes }) => shapes(nodes, simulatorCapabilities).length > 0),
      intervalMs: 1500,
      timeLimitMs: 60_000,
      nodes,
      capabilities,
      damageMax: 2,
    });
    const evidence: Ended[] = [];
    await cluster.drive(async () => {
      await cluster.start();
      const startMs = clock.now();
      let writing = true;
      const writers = nodes.map(async (home) => {
        const client = protocolClient(cluster, home);
        for (let value = 1; writing; value++) {
          await client.command({ f: 'write', key: 'k', value });
          await clock.sleep(20);
        }
      });
      const made = recordedNemesis(nemesisTarget(cluster.faults), faultKinds, faults);
      const operations = faults
        .flatMap(({ id, kind, atMs, forMs }) => [
          { at: atMs, f: `start-${kind}`, value: { id } },
          { at: atMs + forMs, f: `stop-${kind}`, value: { id } },
        ])
        .sort((a, b) => a.at - b.at);
      for (const { at, f, value } of operations) {
        await clock.sleep(Math.max(0, startMs + at - clock.now()));
        const done = await made.invoke({ f, value });
        expect([f, value, done.error]).toEqual([f, value, undefined]);
        if (f.startsWith('stop')) evidence.push(done.value as Ended);
      }
      const healed = await made.heal();
      expect(healed).toMatchObject({ silent: [], errors: [] });
      expect(healed.lost ?? []).toEqual(damagedBy(faults, faultKinds).toSorted());
      writing = false;
      await Promise.all(writers);
    });
    expect(evidence).toHaveLength(faults.length);
    expect(evidence.filter((ended) => ended.evidence.effect === 'absent')).toEqual([]);
    expect(evidence.filter((ended) => ended.evidence.effect === 'observed').length / evidence.length).toBeGreaterThan(
      0.6,
    );
  },
);

it('a real cluster does not wait long for idle disks once another has stalled', async () => {
  const cluster = simulatedCluster({
    deployment: { system: oneCopy, module: '', mutant: null, settings: {} },
    runId: 'test',
    nodes: nodesOf(3),
    seed: 1,
    directory: null,
  });
  await cluster.drive(async () => {
    await cluster.start();
    const target = nemesisTarget(cluster.faults);
    const real = { ...target, capabilities: { ...target.capabilities, real: true } } as const;
    const fault = await kindOf('disk').apply({ shape: 'stall', nodes: nodesOf(3) }, real);
    await protocolClient(cluster, 'n1').command({ f: 'write', key: 'k', value: 1 });
    const startMs = cluster.clock.now();
    expect(await fault.observe()).toMatchObject({
      effect: 'observed',
      detail: expect.stringContaining('attempted no sync') as string,
    });
    expect(cluster.clock.now() - startMs).toBeLessThan(1000);
  });
});

it.each([
  { shape: 'stall', pendingMs: 0.1, syncs: 1, effect: 'observed' },
  { shape: 'stall', pendingMs: 0.1, syncs: 2, effect: 'absent' },
  { shape: 'stall', pendingMs: 0, syncs: 1, effect: 'absent' },
  { shape: 'io-error', pendingMs: 0.1, syncs: 1, effect: 'unknown' },
  { shape: 'io-error', pendingMs: 0, syncs: 1, effect: 'absent' },
])('only a pending sync may complete after a disk fault: %j', async ({ shape, pendingMs, syncs, effect }) => {
  const cluster = simulatedCluster({
    deployment: { system: oneCopy, module: '', mutant: null, settings: {} },
    runId: 'test',
    nodes: nodesOf(1),
    seed: 1,
    directory: null,
  });
  await cluster.drive(async () => {
    await cluster.start();
    const target = nemesisTarget(cluster.faults);
    let disk = { syncs: 0, waitingMs: pendingMs, lastSyncMs: null, droppedBytes: 0 };
    const observe = async (node: string) => {
      const seen = await target.observe(node);
      return seen && { ...seen, disk };
    };
    const fault = await kindOf('disk').apply({ shape, nodes: ['n1'] }, { ...target, observe });
    disk = { ...disk, syncs, waitingMs: 500 };
    expect(await fault.observe()).toMatchObject({ effect });
  });
});
