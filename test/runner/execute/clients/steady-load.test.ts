import { expect, it } from 'vitest';
import { callAt } from '../../../../src/runner/execute/clients/requests.ts';
import { SteadyLoad } from '../../../../src/runner/execute/clients/steady-load.ts';
import type { Run } from '../../../../src/runner/execute/run.ts';
import { lift, limit } from '../../../../src/workloads/generator/index.ts';
import { inRun } from '../../scripts.ts';

/** Writes and reads in turn, and moves on to another key after every ten calls. */
const calls = lift((_, i) => ({ f: i % 2 === 0 ? 'write' : 'read', key: `k${Math.floor(i / 10)}`, value: i }));
const invocations = ({ history }: Run) => history.filter(({ type }) => type === 'invoke');
const forMs = ({ time }: Run, ms: number) => {
  const endMs = time.nowMs() + ms;
  return () => time.nowMs() >= endMs;
};

it('a load keeps its rate, however often it is stopped', () =>
  inRun({}, async (run) => {
    const load = new SteadyLoad(run, calls, 40);
    for (let i = 0; i < 50; i++) await load.until(forMs(run, 200));
    expect(invocations(run).length / (run.time.nowMs() / 1000)).toBeCloseTo(40, -1);
    expect(invocations(run).map(({ value }) => value)).toEqual(invocations(run).map((_, i) => i));
  }));

it('a load that is slowed down makes twenty calls a second, after a burst of twenty', () =>
  inRun({}, async (run) => {
    const load = new SteadyLoad(run, calls, 200);
    load.slowDown(1000);
    await load.until(forMs(run, 6000));
    expect(invocations(run).filter(({ time }) => time >= 1e9).length).toBeCloseTo(120, -1);
    expect(invocations(run).filter(({ time }) => time < 1e9).length).toBeGreaterThan(150);
  }));

it('a single call comes out of the load, which never makes it again', () =>
  inRun({}, async (run) => {
    const load = new SteadyLoad(run, calls, 0);
    const read = await callAt(run, load, { node: 'n2', call: ({ f }) => f === 'read' });
    expect(await callAt(run, load, { node: 'n2', call: ({ f }) => f === 'cas' })).toBeNull();
    await load.until(() => invocations(run).length === 2);
    expect([read?.node, ...invocations(run).map(({ value }) => value)]).toEqual(['n2', 1, 2]);
  }));

it('neither a load nor a single call begins while the clients are silenced', () =>
  inRun({}, async (run) => {
    const load = new SteadyLoad(run, calls, 0);
    const release = run.clients.hush();
    run.cluster.clock.after(300, () => void release());
    await load.during(() => callAt(run, load, { node: 'n1', call: () => true }));
    expect(invocations(run)[0]?.time).toBe(300e6);
  }));

it('a load leaves the keys that are retired', () =>
  inRun({}, async (run) => {
    const load = new SteadyLoad(run, calls, 0);
    load.retire(new Set(['k0', 'k1']));
    expect(load.draw(() => true)).toMatchObject({ key: 'k2', value: 20 });
  }));

it('a load ends with its generator, once the last call has completed', () =>
  inRun({}, async (run) => {
    const load = new SteadyLoad(run, limit(4, calls), 0);
    await load.until(() => false);
    expect([load.hasEnded(), run.history.length]).toEqual([true, 8]);
  }));
