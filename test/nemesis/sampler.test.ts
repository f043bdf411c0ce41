import { expect, it } from 'vitest';
import { effectSampler } from '../../nemesis/effects/sampler.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import type { Trouble } from '../../nemesis/target/primitive-faults.ts';
import { allEdges, edgesOf } from '../../nemesis/topology.ts';
import type { FaultControl } from '../../src/cluster/faults.ts';
import { simulatedCluster } from '../../src/sim/engine/cluster.ts';
import { system } from '../../systems/order/raft/system.ts';

const nodes = ['n1', 'n2', 'n3'];
const edges = allEdges(nodes);

interface Options {
  /** This method of the cluster does nothing. */
  readonly broken?: keyof FaultControl;
  readonly beside?: Trouble;
  readonly isSampled?: boolean;
}

/** The primitive fault lasts through the first election, which syncs on each node. */
async function sampled(trouble: Trouble, { broken, beside, isSampled = true }: Options = {}) {
  const deployment = { system, module: '', mutant: null, settings: {} };
  const cluster = simulatedCluster({ deployment, runId: 'test', nodes, seed: 1, directory: null });
  const control = { ...cluster.faults, ...(broken && { [broken]: () => Promise.resolve() }) };
  const target = nemesisTarget(control);
  const sampler = effectSampler(target, control, () => false);
  const work = async () => {
    await cluster.start();
    await cluster.clock.sleep(150);
    if (beside !== undefined) await sampler().target.hold(beside);
    const sampling = sampler();
    await (isSampled ? sampling.target : target).hold(trouble);
    await cluster.clock.sleep(2000);
    return { effect: (await sampling.evidence())?.effect, hash: cluster.hash() };
  };
  return cluster.drive(work).finally(() => cluster.stop());
}

it.each<readonly [string, keyof FaultControl, Trouble]>([
  ['a cut', 'cut', { kind: 'partition', edges: edgesOf('n1', nodes) }],
  ['a clog', 'clog', { kind: 'packet', clogged: [['n1', 'n2']] }],
  ['loss', 'shape', { kind: 'packet', rules: [{ edges, loss: 0.3 }] }],
  ['duplication', 'shape', { kind: 'packet', rules: [{ edges, duplicate: 0.3 }] }],
  ['reordering', 'shape', { kind: 'packet', rules: [{ edges, reorder: 0.3 }] }],
  ['a delay', 'shape', { kind: 'packet', rules: [{ edges, delayMs: 5 }] }],
  ['a pause', 'pause', { kind: 'pause', node: 'n1' }],
  ['a slow node', 'slow', { kind: 'pause', node: 'n1', perEventMs: 5 }],
  ['a slow disk', 'disk', { kind: 'disk', node: 'n1', trouble: { kind: 'slow', syncMs: 40 } }],
  ['a stalled disk', 'disk', { kind: 'disk', node: 'n1', trouble: { kind: 'stall' } }],
  ['a jump of a clock', 'skew', { kind: 'clock', node: 'n1', skew: { offsetMs: 300, rate: 1 } }],
  ['fast timers', 'timers', { kind: 'clock', node: 'n1', timerRate: 1.1 }],
])('samples show %s only if it works, and leave the run unchanged', async (_, broken, trouble) => {
  const { hash } = await sampled(trouble, { isSampled: false });
  expect(await sampled(trouble)).toEqual({ effect: 'observed', hash });
  expect(await sampled(trouble, { broken })).toMatchObject({ effect: 'unknown' });
});

it.each<Trouble>([
  { kind: 'partition', edges: edgesOf('n1', nodes) },
  { kind: 'packet', rules: [{ edges, loss: 0.5 }] },
])('the packets that another $kind fault drops are no effect of a loss', async (beside) => {
  expect(await sampled({ kind: 'packet', rules: [{ edges, loss: 1e-9 }] }, { beside })).toMatchObject({
    effect: 'unknown',
  });
});
