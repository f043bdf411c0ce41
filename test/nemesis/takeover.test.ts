import { describe, expect, it } from 'vitest';
import type { FaultKind } from '../../nemesis/fault.ts';
import { clock } from '../../nemesis/faults/clock.ts';
import { faultKindsOf, survivedFaults } from '../../nemesis/index.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { slowRate } from '../../nemesis/faults/takeover.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import { simulatedCluster } from '../../src/sim/engine/cluster.ts';
import { simulatorCapabilities } from '../../src/sim/engine/fault-control.ts';
import { drawKnobs } from '../../src/sim/engine/draw-knobs.ts';
import { random } from '../../src/core/random.ts';
import { administered, protocolClient } from '../../src/workloads/protocol-client.ts';
import { raftDefaults } from '../../systems/order/raft/settings.ts';
import { system as raft } from '../../systems/order/raft/system.ts';

const nodesOf = (n: number): readonly string[] => Array.from({ length: n }, (_, i) => `n${i + 1}`);

function kindOf(): FaultKind {
  const kind = faultKindsOf(raft).find(({ name }) => name === 'takeover');
  if (kind === undefined) throw new Error('raft has no fault takeover');
  return kind;
}

/** Who leads at a time while the fault lasts, and how the cluster does after it. */
async function inflict(shape: string, n: number) {
  const nodes = nodesOf(n);
  const cluster = simulatedCluster({
    deployment: { system: raft, module: '', mutant: null, settings: {} },
    runId: 'test',
    nodes,
    seed: 3,
    directory: null,
  });
  return cluster.drive(async () => {
    await cluster.start();
    const client = protocolClient(cluster, 'n1');
    const write = async (value: number) => (await client.command({ f: 'write', key: 'x', value })).type;
    expect(await write(1)).toBe('ok');
    const target = nemesisTarget(administered(cluster));
    const fault = await kindOf().apply(kindOf().draw(random(5), nodes, shape), target);
    let rivals: readonly string[] = [];
    while (rivals.length < 2 && cluster.clock.now() < 10_000) {
      await cluster.clock.sleep(1);
      rivals = await target.leaders();
    }
    const evidence = await fault.observe();
    await fault.undo();
    return { rivals, evidence, after: await write(2) };
  });
}

describe('a takeover', () => {
  it.each([3, 4, 5].flatMap((n) => ['asked', 'slow'].map((shape) => ({ shape, n }))))(
    'lets two of $n nodes lead at a time ($shape)',
    async ({ shape, n }) => {
      const { rivals, evidence, after } = await inflict(shape, n);
      expect(rivals).toHaveLength(2);
      expect(evidence.effect).toBe('observed');
      expect(evidence.detail).toMatch(/^another node took over \d+ times?$/);
      expect(after).toBe('ok');
    },
  );

  it('is a default fault for the read-levels workload only', () => {
    const names = (workload: string): readonly string[] =>
      survivedFaults(raft, { name: workload }).map(({ name }) => name);
    expect(names('read-levels')).toEqual([...names('register'), 'takeover']);
  });
});

it('clock faults stay within the drift that Raft’s leases tolerate', () => {
  const seeds = Array.from({ length: 300 }, (_, seed) => seed);
  const rates = seeds.map((seed) => Number(clock.draw(random(seed), nodesOf(3), 'timers')['rate']));
  const worlds = seeds.flatMap((seed) => drawKnobs(seed).clock?.rates ?? []);
  /** How many faults there are at most at a time. */
  const atOnce = seeds.map((seed) => {
    const faults = schedule({
      seed,
      faults: [clock],
      intervalMs: 1000,
      timeLimitMs: 60_000,
      nodes: nodesOf(3),
      capabilities: simulatorCapabilities,
    });
    return Math.max(
      ...faults.map(
        ({ atMs }) => faults.filter((other) => other.atMs <= atMs && atMs < other.atMs + other.forMs).length,
      ),
    );
  });
  const slowest = Math.min(...rates);
  // A fault that makes clocks fast brings them less far apart than one that makes them slow.
  expect(Math.max(...rates)).toBeLessThan(1 / slowest);
  const furthest = (slowest ** -Math.max(...atOnce) / slowRate) * (Math.max(...worlds) / Math.min(...worlds));
  expect(furthest).toBeLessThan(raftDefaults.clockRatioMost);
});
