/** Conformance tests for the effect of faults on nodes, for every cluster and any software. */

import { describe, expect, test } from 'vitest';

import type { Json, NodeId } from '../../src/definitions/protocol.ts';
import type { Cluster, NodeEvent } from '../../src/cluster/cluster.ts';
import type { Observation } from '../../src/cluster/faults.ts';

/** Silence this long on a link that is alive does not happen: hosts ping about every 100 ms. */
export const silentMs = 600;

/** A cluster of three nodes, and how one looks at it. */
export interface Looking {
  readonly check: (what: string, body: () => Promise<void>) => void;
  readonly observation: (node: NodeId) => Promise<Observation>;
  /** Waits until `holds` does; fails with what it last saw. */
  readonly eventually: <T>(look: () => Promise<T>, holds: (seen: T) => boolean, withinMs?: number) => Promise<T>;
  /** Since when `listener` has heard nothing of `speaker`, in ms. */
  readonly heard: (listener: NodeId, speaker: NodeId) => Promise<number>;
  /** Resolves when all hear each other. */
  readonly allHear: () => Promise<unknown>;
  readonly restart: (node: NodeId) => Promise<void>;
}

export function lookAt(of: () => Cluster): Looking {
  const observation = async (node: NodeId): Promise<Observation> => {
    const seen = await of().faults.observe(node);
    if (seen === null) throw new Error(`${node} can't be observed`);
    return seen;
  };
  const eventually: Looking['eventually'] = async (look, holds, withinMs = 20_000) => {
    const { clock } = of();
    const deadline = clock.now() + withinMs;
    for (;;) {
      const seen = await look();
      if (holds(seen)) return seen;
      if (clock.now() > deadline) throw new Error(`not within ${withinMs} ms: ${JSON.stringify(seen)}`);
      await clock.sleep(20);
    }
  };
  const hearing = async (): Promise<boolean> => {
    const { faults, nodes } = of();
    const seen = await Promise.all(nodes.map((node) => faults.observe(node)));
    return seen.every((each) => each !== null && Object.values(each.heardMs).every((ms) => ms < silentMs));
  };
  return {
    check: (what, body) => {
      test(what, () => of().drive(body));
    },
    observation,
    eventually,
    heard: async (listener, speaker) => (await observation(listener)).heardMs[speaker] ?? Infinity,
    allHear: () => eventually(hearing, (hear) => hear),
    async restart(node) {
      await of().faults.kill(node);
      await of().faults.start(node);
    },
  };
}

export interface Machines extends Looking {
  readonly cluster: () => Cluster;
  readonly events: readonly NodeEvent[];
  /** Has the node keep this number, on its disk. */
  readonly write: (node: NodeId, value: number) => Promise<unknown>;
  /** What a node has after a restart. */
  readonly kept: (node: NodeId) => Promise<Json>;
}

/** Declares the tests for nodes n1, n2 and n3. */
export function machineConformance(machines: Machines): void {
  const { cluster, events, write, kept, check, observation, eventually, heard, allHear, restart } = machines;
  const [a, b, c] = ['n1', 'n2', 'n3'] as const;
  /** On a busy machine it may have been silent for a moment. */
  const hears = (listener: NodeId, speaker: NodeId): Promise<number> =>
    eventually(
      () => heard(listener, speaker),
      (ms) => ms < silentMs,
    );

  describe('disks', () => {
    check('keep what was synced when the process is killed, and when the power fails, if supported', async () => {
      const { capabilities, kill, losePower, start } = cluster().faults;
      await write(c, 4);
      await restart(c);
      expect(await kept(c)).toBe(4);
      if (capabilities.power !== true) return;
      await write(c, 5);
      await kill(c);
      expect(await losePower?.(c)).toBe(true);
      await start(c);
      expect(await kept(c)).toBe(5);
    });
  });

  describe('processes', () => {
    check('are new after a restart, with their own incarnation', async () => {
      const before = await observation(c);
      await restart(c);
      const after = await observation(c);
      expect(after.incarnation).not.toBe(before.incarnation);
    });

    check('that are killed twice, or started twice, are left as they are', async () => {
      const { faults } = cluster();
      await faults.kill(c);
      await faults.kill(c);
      expect(await faults.observe(c)).toBeNull();
      await faults.start(c);
      const { incarnation } = await observation(c);
      await faults.start(c);
      expect((await observation(c)).incarnation).toBe(incarnation);
    });

    check('report their start and their exit', async () => {
      const times = (kind: NodeEvent['kind']): number =>
        events.filter((event) => event.node === c && event.kind === kind).length;
      expect(times('exit')).toBeGreaterThan(0);
      await eventually(
        () => Promise.resolve(times('start') - times('exit')),
        (alive) => alive === 1,
      );
    });

    check('do nothing while paused, and resume where they were', async () => {
      const { faults } = cluster();
      const { incarnation } = await observation(a);
      await faults.pause(a);
      expect(await faults.observe(a)).toBeNull();
      expect(await faults.observe(b)).not.toBeNull();
      await faults.resume(a);
      expect((await observation(a)).incarnation).toBe(incarnation);
    });

    check('can be killed while paused', async () => {
      const { faults } = cluster();
      await write(b, 6);
      await faults.pause(b);
      await faults.kill(b);
      await faults.start(b);
      expect(await kept(b)).toBe(6);
    });
  });

  describe('clocks', () => {
    check('jump independently of each other', async () => {
      const { faults } = cluster();
      if (faults.capabilities.clock !== true) return;
      await faults.skew(a, { offsetMs: 60_000, rate: 1 });
      expect((await observation(a)).skewMs).toBeCloseTo(60_000, -1);
      expect((await observation(b)).skewMs).toBeCloseTo(0, -1);
      await faults.skew(a, { offsetMs: 0, rate: 1 });
      expect((await observation(a)).skewMs).toBeCloseTo(0, -1);
    });

    check('drift at their rate, and keep drifting through a restart', async () => {
      const { faults, clock } = cluster();
      if (faults.capabilities.clock !== true) return;
      await faults.skew(a, { offsetMs: -1_000, rate: 3 });
      await clock.sleep(500);
      const drifted = (await observation(a)).skewMs;
      expect(drifted).toBeGreaterThan(-1_000 + 2 * 450);
      await restart(a);
      expect((await observation(a)).skewMs).toBeGreaterThan(drifted);
      await faults.skew(a, { offsetMs: 0, rate: 1 });
    });
  });

  describe('networks', () => {
    check('connect every node to every other', async () => {
      await allHear();
      const { rttMs, heardMs } = await eventually(
        () => observation(a),
        ({ rttMs: rtts }) => rtts[b] !== undefined && rtts[c] !== undefined,
      );
      expect(Object.keys(heardMs).toSorted()).toEqual([b, c]);
      expect(Object.values(rttMs).every((ms) => ms >= 0 && ms < 1_000)).toBe(true);
    });

    check('block both directions of cut edges and no others, and recover when healed', async () => {
      const { faults, clock } = cluster();
      await allHear();
      await faults.cut([[a, b], [b, a]]); // prettier-ignore
      await clock.sleep(1_500);
      expect(await heard(b, a)).toBeGreaterThan(1_000);
      expect(await heard(a, b)).toBeGreaterThan(1_000);
      await hears(c, a);
      await hears(c, b);
      await hears(a, c);
      // The line of clients is none of the nodes' edges.
      await write(b, 7);
      const dropped = await faults.dropped();
      if (dropped !== null) expect(dropped).toBeGreaterThan(0);
      await faults.cut([]);
      await allHear();
    });

    check('can be cut one way', async () => {
      const { faults, clock } = cluster();
      await allHear();
      await faults.cut([[a, b]]);
      await clock.sleep(700);
      expect(await heard(b, a)).toBeGreaterThan(500);
      await hears(c, a);
      await hears(c, b);
      await faults.cut([]);
      await allHear();
    });

    check('have exactly the cuts last requested', async () => {
      const { faults, clock } = cluster();
      await allHear();
      await faults.cut([[a, b], [b, a]]); // prettier-ignore
      await faults.cut([[b, c], [c, b]]); // prettier-ignore
      await clock.sleep(1_500);
      expect(await heard(c, b)).toBeGreaterThan(1_000);
      await hears(b, a);
      await faults.cut([]);
      await faults.cut([]);
      await allHear();
    });

    check('stay cut while a node restarts', async () => {
      const { faults, clock } = cluster();
      await faults.cut([[a, b], [b, a]]); // prettier-ignore
      await restart(b);
      await clock.sleep(1_200);
      expect(await heard(b, a)).toBeGreaterThan(1_000);
      expect(await heard(a, b)).toBeGreaterThan(1_000);
      await faults.cut([]);
      await allHear();
    });

    check('lose every packet at total loss, if supported', async () => {
      const { faults, clock } = cluster();
      if (faults.capabilities.loss !== true) return;
      await allHear();
      await faults.shape([{ edges: [[a, c], [c, a]], loss: 1 }]); // prettier-ignore
      await clock.sleep(1_500);
      expect(await heard(c, a)).toBeGreaterThan(1_000);
      await hears(b, a);
      await faults.shape([]);
      await allHear();
    });

    check('duplicate and reorder packets, and limit bandwidth, if supported', async () => {
      const { capabilities, dropped, shape } = cluster().faults;
      await allHear();
      for (const [capability, effect] of [
        ['duplicate', { duplicate: 1 }],
        ['reorder', { reorder: 0.5 }],
        ['bandwidth', { bandwidthKbps: 1 }],
      ] as const) {
        if (capabilities[capability] !== true) continue;
        await shape([{ edges: [[a, b]], ...effect }]);
        const before = (await dropped()) ?? NaN;
        await eventually(dropped, (count) => (count ?? 0) > before);
      }
      await shape([]);
      await allHear();
    });

    check('are slower where there is delay, also while a node restarts, if supported', async () => {
      const { faults, clock } = cluster();
      if (faults.capabilities.delay !== true) return;
      const onlyThatEdgeIsSlow = () =>
        eventually(
          () => observation(a),
          ({ rttMs }) => (rttMs[b] ?? 0) >= 79 && (rttMs[c] ?? Infinity) < 79,
        );
      await allHear();
      await faults.shape([{ edges: [[a, b]], delayMs: 80 }]);
      await onlyThatEdgeIsSlow();
      await restart(b);
      await allHear();
      await clock.sleep(600);
      expect((await observation(a)).rttMs[b]).toBeGreaterThanOrEqual(79);
      await faults.shape([]);
      await allHear();
    });
  });
}
