import { expect, it } from 'vitest';
import { linearizable } from '../../../checkers/linearizability/linearizable.ts';
import { register as model } from '../../../checkers/models/register.ts';
import { nemesisTarget } from '../../../nemesis/target/target.ts';
import { simulatedCluster } from '../../../src/sim/engine/cluster.ts';
import { drawKnobs } from '../../../src/sim/engine/draw-knobs.ts';
import { stagger, timeLimit } from '../../../src/workloads/generator/index.ts';
import { random } from '../../../src/core/random.ts';
import { Clients } from '../../../src/runner/execute/clients/clients.ts';
import { recorder } from '../../../src/runner/execute/recorder.ts';
import { register } from '../../../src/workloads/register.ts';
import { system as raft } from '../../../systems/order/raft/system.ts';
import { heldMb } from './held.ts';

/** A second of a Raft with clients and some faults, checked. Returns how many events there were. */
async function shortRun(seed: number): Promise<number> {
  const nodes = ['n1', 'n2', 'n3'];
  const cluster = simulatedCluster({
    deployment: { system: raft, module: '', mutant: null, settings: {} },
    runId: 'memory',
    nodes,
    seed,
    directory: null,
    simulator: { ...drawKnobs(seed), freeze: false },
  });
  const { clock } = cluster;
  const dice = random(seed, 'memory');
  const log = recorder(() => undefined);
  await cluster.drive(async () => {
    await cluster.start();
    const target = nemesisTarget(cluster.faults);
    clock.after(300, () => {
      void target.holdDead(dice.pick(nodes)).then((release) => clock.after(100, () => void release()));
      void target.addClog([['n1', 'n2']]);
      void target.addDiskTrouble(dice.pick(nodes), { kind: 'torn' });
      void target.holdPaused(dice.pick(nodes)).then((release) => clock.after(50, () => void release()));
    });
    const startMs = cluster.clock.now();
    const clients = new Clients({
      clock,
      startMs: () => startMs,
      nodeCount: nodes.length,
      gapMs: 0,
      concurrency: 4,
      open: (thread, process) => ({ client: register.open(cluster, nodes[thread % 3] ?? '', process) }),
      seed,
      record: log,
      log: () => undefined,
    });
    await clients.use(() =>
      clients.run(timeLimit(1, stagger(0.05, register.generator({ seed, concurrency: 4, nodes })))),
    );
  });
  expect(linearizable(model, { budgetMs: 10_000 }).check(log.history.toArray()).valid).not.toBe(false);
  return cluster.events();
}

it('memory is flat over 10,000 short runs in one process', { timeout: 600_000 }, async () => {
  const at = new Map<number, number>();
  let events = 0;
  for (let seed = 1; seed <= 10_000; seed++) {
    events += await shortRun(seed);
    if (seed === 1000 || seed === 5000 || seed === 10_000) at.set(seed, heldMb());
  }
  expect(events).toBeGreaterThan(1_000_000);
  // A leak of a hundred bytes a run would be a megabyte.
  expect((at.get(10_000) ?? Infinity) - (at.get(1000) ?? 0)).toBeLessThan(1);
  expect((at.get(10_000) ?? Infinity) - (at.get(5000) ?? 0)).toBeLessThan(0.7);
});
