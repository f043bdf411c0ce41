import { expect, it } from 'vitest';
import type { SimulatedHost } from '../../../src/sim/os/host.ts';
import { makeSimulation } from '../../../src/sim/programs/simulation.ts';

/** Returns a function that sends packets at once, after a pause, and resolves to the latency of the last in ms. */
function network(slowBusyLinks: boolean) {
  const deployment = { system: { name: 'the test' }, module: '/nowhere/definition.ts' };
  const simulator = { os: { slowBusyLinks }, network: { latencyUs: [1000] } };
  const { world, machines, drive } = makeSimulation({ nodes: ['n1', 'n2'], seed: 1, simulator, deployment } as never);
  return async (packets: number, { afterS = 0, isResponse = false } = {}): Promise<number> => {
    await drive(() => new Promise<void>((resolve) => world.time.control(afterS * 1e6, resolve)));
    const [from, to] = (isResponse ? machines.toReversed() : machines) as [SimulatedHost, SimulatedHost];
    let latencyUs = NaN;
    for (let i = 0; i < packets; i++) world.wires.pass(from, to, { low: 1 } as never, i, (us) => (latencyUs = us));
    return latencyUs / 1000;
  };
}

it('only a link that stays busy gets slower, and it recovers in a pause', async () => {
  const send = network(true);
  expect(await send(1000)).toBe(1);
  expect(await send(1000)).toBe(21);
  expect(await send(1, { isResponse: true })).toBe(1);
  expect(await send(100, { afterS: 10 })).toBe(1);
});

it('no link gets slower without the knob', async () => {
  expect(await network(false)(5000)).toBe(1);
});
