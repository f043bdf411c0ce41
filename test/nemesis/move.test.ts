import { expect, it } from 'vitest';
import { faultKindsOf } from '../../nemesis/index.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import { simulatedCluster } from '../../src/sim/engine/cluster.ts';
import { random } from '../../src/core/random.ts';
import { administered, protocolClient } from '../../src/workloads/protocol-client.ts';
import { system } from '../../systems/transactions/shards/system.ts';

it('the move fault moves data and keeps it readable; its effect is unknown if no node responds', async () => {
  const nodes = ['n1', 'n2', 'n3'];
  const kind = faultKindsOf(system).find(({ name }) => name === 'move');
  const cluster = simulatedCluster({
    deployment: { system, module: '', mutant: null, settings: {} },
    runId: 'test',
    nodes,
    seed: 1,
    directory: null,
  });
  const inflict = async (shape: string, forMs: number) => {
    const plan = kind?.draw(random(1), nodes, shape) ?? { shape };
    const fault = await kind?.apply(plan, nemesisTarget(administered(cluster)));
    await cluster.clock.sleep(forMs);
    const evidence = await fault?.observe();
    await fault?.undo();
    return evidence;
  };
  const thatMoved: unknown = expect.stringMatching(/^moved data \d+ times$/);
  await cluster.drive(async () => {
    await cluster.start();
    const client = protocolClient(cluster, 'n1');
    const keys = ['k0', 'k1', 'k2', 'k3', 'k4', 'k5'];
    const steps = (f: string) => ({ f: 'txn', value: keys.map((key) => [f, key, f === 'w' ? key : null]) });
    expect(await client.command(steps('w'))).toMatchObject({ type: 'ok' });
    expect(await inflict('many', 3000)).toMatchObject({
      effect: 'observed',
      detail: thatMoved,
    });
    expect((await client.command(steps('r'))).value).toEqual(keys.map((key) => ['r', key, key]));
    await Promise.all(nodes.map((node) => cluster.faults.kill(node)));
    expect(await inflict('one', 100)).toEqual({ effect: 'unknown', detail: 'no node responded' });
  });
});
