import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { kill } from '../../../nemesis/faults/kill.ts';
import { recordedNemesis } from '../../nemesis/recorded-nemesis.ts';
import { nemesisTarget } from '../../../nemesis/target/target.ts';
import { serverCluster } from '../../../src/cluster/servers/cluster.ts';
import { servicePlatform } from '../../../src/sim/programs/platform.ts';
import { system } from './shutdown.clew.ts';

const isLinux = process.platform === 'linux' && process.arch === 'x64';

it.each<readonly [string, string, number]>([
  ['node', 'code 7', 300],
  ['deaf', 'SIGKILL', 2000],
  ...(isLinux ? [['shell', 'code 7', 300] as const] : []),
])('a clean shutdown of the program %s ends with %s after %d ms, which is no crash', async (program, status, ms) => {
  const module = resolve(import.meta.dirname, 'shutdown.clew.ts');
  const deployment = { system, module, mutant: null, settings: { program } };
  const options = { deployment, runId: 'test', nodes: ['n1'], seed: 1, directory: null };
  const cluster = serverCluster(options, servicePlatform(options));
  const ends: string[] = [];
  cluster.onEvent(({ kind, name }) => ['exit', 'crash'].includes(kind) && ends.push(name));
  try {
    await cluster.drive(async () => {
      await cluster.start();
      await cluster.clock.sleep(500);
      const startMs = cluster.clock.now();
      // As in a campaign, the fault's end limits the grace period.
      const plan = { shape: 'shutdown', nodes: ['n1'], graceMs: 10_000 };
      const fault = { id: 0, kind: 'kill', plan, atMs: 0, forMs: 2000 };
      const nemesis = recordedNemesis(nemesisTarget(cluster.faults), [kill], [fault], { measures: false });
      await nemesis.invoke({ f: 'start-kill', value: { id: 0 } });
      expect(ends).toEqual([expect.stringContaining(status)]);
      expect(cluster.clock.now() - startMs).toBeCloseTo(ms, -2);
    });
  } finally {
    await cluster.stop();
  }
});
