/** Which exits of a service count as crashes, and how they are named. */

import { expect, it } from 'vitest';
import type { Cluster } from '../../../src/cluster/cluster.ts';
import { wordsOf } from '../../../src/cluster/node-log.ts';
import { simulatedServices } from '../../../src/sim/programs/cluster.ts';
import { system } from './start-up/start-up.clew.ts';
import { crashKind } from '../../../src/store/crashes.ts';
import { withProgram } from '../../../src/core/crash-output.ts';

const module = `${import.meta.dirname}/start-up/start-up.clew.ts`;

type Script = (cluster: Cluster) => Promise<unknown>;

/** Starts the service, plays the script, and waits three seconds. */
async function play(mode: string, script?: Script, { nodes = ['n1'] } = {}) {
  const cluster = simulatedServices({
    deployment: { system, module, mutant: null, settings: { mode } },
    runId: 'test',
    seed: 1,
    directory: null,
    nodes: [...nodes, 'redis'],
    simulator: { pingEveryUs: null },
  });
  const crashes: string[] = [];
  let starts = 0;
  cluster.onEvent((event) => {
    if (event.kind === 'crash') crashes.push(wordsOf(event));
    if (event.kind === 'start' && event.node === 'n1') starts++;
  });
  try {
    await cluster.drive(async () => {
      await cluster.start();
      await script?.(cluster);
      await cluster.clock.sleep(3000);
    });
    return { crashes, starts, serves: nodes.every((node) => cluster.listens(node)) };
  } finally {
    await cluster.stop();
  }
}

const restart: Script = async ({ faults }) => {
  await faults.kill('n1');
  await faults.start('n1');
};

const restartWhileDown: Script = async (cluster) => {
  await cluster.faults.kill('redis');
  await restart(cluster);
  await cluster.clock.sleep(20_000);
  await cluster.faults.start('redis');
};

const restartWhileCut: Script = async (cluster) => {
  await cluster.faults.cut([['n1', 'redis']]);
  await restart(cluster);
  await cluster.clock.sleep(5000);
  await cluster.faults.cut([]);
};

it.each([
  ['connects first', 'down', restartWhileDown],
  ['connects first', 'unreachable', restartWhileCut],
  ['listens first', 'down', restartWhileDown],
])('a service that %s and exits while Redis is %s is restarted with back-off', async (mode, _, script) => {
  const { crashes, starts, serves } = await play(mode, script);
  expect({ crashes, serves }).toEqual({ crashes: [], serves: true });
  expect(starts).toBeGreaterThan(2);
  expect(starts).toBeLessThan(15);
});

it('a node that a fault has killed is not restarted', async () => {
  const { serves } = await play('connects first', async (cluster) => {
    await restartWhileDown(cluster);
    await cluster.faults.kill('n1');
  });
  expect(serves).toBe(false);
});

it.each([restart, restartWhileDown])(
  'an exit at start-up while no dependency is down is a crash (%#)',
  async (script) => {
    const { crashes } = await play('starts once', script);
    expect(crashes).toEqual([expect.stringMatching(/code 1 while it was still starting: .*a bug at the start/)]);
  },
);

it('a node that loses a race at its first start has crashed, and the cluster starts', async () => {
  const { crashes, serves } = await play('races', undefined, { nodes: ['n1', 'n2'] });
  expect(crashes.map((message) => crashKind(withProgram({ message })))).toEqual([
    expect.stringMatching(/code #: Error: the schema exists at server/),
  ]);
  expect(serves).toBe(true);
});

it('a service that never starts aborts the run', async () => {
  await expect(play('never starts')).rejects.toThrow(/^n1 exited with Error: a bug at the start at \S+$/);
});

it('a crash is named after the uncaught error, also if a handler exits later and prints nothing', async () => {
  const { crashes } = await play('exits in its handler');
  expect(crashes.map((message) => crashKind(withProgram({ message })))).toEqual([
    expect.stringMatching(/code #: Error: the job failed at \S*job$/),
  ]);
});
