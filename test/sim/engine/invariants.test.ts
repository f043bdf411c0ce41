import { describe, expect, it } from 'vitest';
import type { Invariant } from '../../../src/definitions/protocol.ts';
import type { NodeEvent } from '../../../src/cluster/cluster.ts';
import { simulatedCluster } from '../../../src/sim/engine/cluster.ts';
import { invariantChecks } from '../../../src/sim/engine/invariants.ts';
import type { SimulatorOptions } from '../../../src/sim/engine/knobs.ts';
import { system as chatter } from './chatter.ts';

const nodes = ['n1', 'n2', 'n3'];

function cluster(invariants: readonly Invariant[], simulator: Partial<SimulatorOptions> = {}, system = chatter) {
  const made = simulatedCluster({
    deployment: { system: { ...system, invariants }, module: '', mutant: null, settings: {} },
    runId: 'test',
    nodes,
    seed: 1,
    directory: null,
    simulator,
  });
  const violations: NodeEvent[] = [];
  made.onEvent((event) => {
    if (event.kind === 'violation') violations.push(event);
  });
  return { made, violations };
}

const heardAtMost = (most: number): Invariant => ({
  name: 'quiet',
  promise: `nobody hears more than ${most} rumours`,
  watch: (state) => ({
    onEvent(node) {
      const inside = state.node(node) as { readonly heard: number } | null;
      const heard = inside?.heard ?? 0;
      return heard > most ? `${node} heard ${heard}` : null;
    },
  }),
});

describe('invariants', () => {
  it('report a violation once, with its node and time', async () => {
    const { made, violations } = cluster([heardAtMost(10), heardAtMost(1_000_000)]);
    await made.drive(async () => {
      await made.start();
      await made.clock.sleep(2000);
    });
    expect(violations.map(({ name, detail }) => [name, detail])).toEqual([
      ['quiet', `${violations[0]?.node ?? ''} heard 11`],
    ]);
    expect(violations[0]?.at).toBeLessThan(made.clock.now());
  });

  it.each([
    [nodes, [['quiet', expect.stringContaining('none has the method "inspect"')]]],
    [['n1', 'n2'], []],
  ])('that read state fail only if all nodes lack inspect: %j', async (lacking, expected) => {
    const onDisk: Invariant = {
      name: 'on-disk',
      promise: 'few values are stored',
      watch: (state) => ({ onEvent: (node) => (state.disk(node).values.size > 1000 ? 'too many' : null) }),
    };
    const create: typeof chatter.create = (env) =>
      Object.assign(chatter.create(env), lacking.includes(env.self) && { inspect: undefined });
    const { made, violations } = cluster([heardAtMost(1_000_000), onDisk], {}, { ...chatter, create });
    await made.drive(async () => {
      await made.start();
      await made.clock.sleep(500);
    });
    expect(violations.map(({ name, detail }) => [name, detail])).toEqual(expected);
  });

  it('do not take a node that died in an event for one without inspect', () => {
    const disk = { values: new Map(), logs: new Map() };
    const reasons: string[] = [];
    const state = { nodes: ['n1'], node: () => null, disk: () => disk };
    const checks = invariantChecks([heardAtMost(1)], state, (_node, _name, why) => reasons.push(why));
    for (const inspected of [{ heard: 0 }, null, { heard: 2 }]) checks.happened('n1', inspected, disk);
    expect(reasons).toEqual(['n1 heard 2']);
  });

  it('see a down node as null, and its disk as it was durable at the crash', async () => {
    const seen: unknown[] = [];
    const { made } = cluster([
      {
        name: 'spy',
        promise: 'nothing',
        watch: (state) => ({
          onEvent() {
            if (state.node('n3') === null) seen.push(state.disk('n3').logs.get('heard')?.records.length);
            return null;
          },
        }),
      },
    ]);
    await made.drive(async () => {
      await made.start();
      await made.clock.sleep(1000);
      seen.length = 0;
      await made.faults.kill('n3');
      await made.clock.sleep(300);
    });
    expect(new Set(seen).size).toBe(1);
    expect(seen[0]).toBeGreaterThan(10);
  });

  it('see a response after its handler has returned', async () => {
    const answered: unknown[] = [];
    const { made } = cluster([
      {
        name: 'spy',
        promise: 'nothing',
        watch: () => ({
          onReply(node, request, response) {
            answered.push([node, request.f, response.type]);
            return null;
          },
        }),
      },
    ]);
    await made.drive(async () => {
      await made.start();
      await made.connect('n2').request({ f: 'sum' }, 500);
    });
    expect(answered).toEqual([['n2', 'sum', 'ok']]);
  });

  it('that throw count as violated, and the run continues', async () => {
    const { made, violations } = cluster([
      {
        name: 'clumsy',
        promise: 'nothing',
        watch: () => ({
          onEvent() {
            throw new Error('no such node');
          },
        }),
      },
    ]);
    await made.drive(async () => {
      await made.start();
      await made.clock.sleep(500);
    });
    expect(violations.map(({ detail }) => detail)).toEqual(['the invariant itself failed: no such node']);
  });
});

describe('buggify', () => {
  const counts = async (live: number, perMille: number, untilMs: number | null = null): Promise<readonly number[]> => {
    const tally = new Map<string, number>();
    const made = simulatedCluster({
      deployment: {
        system: {
          ...chatter,
          create(env) {
            const points = Array.from({ length: 20 }, (_, i) => `point-${i}`);
            return {
              ...chatter.create(env),
              onTimer() {
                for (const point of points) if (env.buggify(point)) tally.set(point, (tally.get(point) ?? 0) + 1);
                env.setTimer('tell', 10);
              },
            };
          },
        },
        module: '',
        mutant: null,
        settings: {},
      },
      runId: 'test',
      nodes,
      seed: 1,
      directory: null,
      simulator: { buggify: { live, perMille, untilMs } },
    });
    await made.drive(async () => {
      await made.start();
      await made.clock.sleep(10_000);
    });
    return [...tally.values()];
  };

  it('enables some points, which then sometimes return true', async () => {
    const seen = await counts(0.4, 100);
    expect(seen.length).toBeGreaterThan(3);
    expect(seen.length).toBeLessThan(15);
    for (const times of seen) {
      // Three nodes call it 1,000 times each.
      expect(times).toBeGreaterThan(200);
      expect(times).toBeLessThan(400);
    }
  });

  it('stops at the configured time', async () => {
    for (const times of await counts(0.4, 100, 2000)) {
      // A fifth of the time.
      expect(times).toBeGreaterThan(30);
      expect(times).toBeLessThan(90);
    }
  });

  it('is off by default', async () => {
    expect(await counts(0, 1000)).toEqual([]);
  });
});

it('reseeding in mid-run changes the future and not the past', async () => {
  const course = async (salt: number): Promise<readonly string[]> => {
    const { made } = cluster([]);
    const hashes: string[] = [];
    await made.drive(async () => {
      await made.start();
      for (let i = 0; i < 10; i++) {
        await made.clock.sleep(100);
        hashes.push(made.hash());
        if (i === 4) made.rng.reseed(salt);
      }
    });
    return hashes;
  };
  const first = await course(0);
  const other = await course(7);
  expect(other.slice(0, 5)).toEqual(first.slice(0, 5));
  expect(other.slice(6)).not.toEqual(first.slice(6));
  expect(await course(7)).toEqual(other);
});
