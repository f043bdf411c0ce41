/** How a run records its faults, and what its clients do around them. */

import { expect, it } from 'vitest';
import { optionsOf } from '../../../src/runner/execute/workload-options.ts';
import { runScript, type Script } from '../scripted-cluster.ts';
import { newRun, withFaultControl } from '../scripts.ts';

it('a power cut waits a moment until all servers have unsynced writes', async () => {
  const powerCutMs = async (writingFromMs: number) => {
    const { injected } = await runScript({
      faults: [{ kind: 'power', nodes: ['n2'], s: 2, forS: 0.5 }],
      course: { timeLimitS: 4 },
      cluster: (cluster) => {
        let firstAskedMs: number | undefined;
        const unsynced = async (node: string) => {
          const waitedMs = cluster.clock.now() - (firstAskedMs ??= cluster.clock.now());
          return { bytes: node !== 'n3' || waitedMs >= writingFromMs ? 1 : 0, names: 0 };
        };
        return withFaultControl({ unsynced, losePower: async () => true }, { power: true })(cluster);
      },
    });
    return injected()[0]?.atMs ?? NaN;
  };
  const atOnce = await powerCutMs(0);
  expect((await powerCutMs(10)) - atOnce).toBeCloseTo(10);
  expect((await powerCutMs(Infinity)) - atOnce).toBeCloseTo(30);
});

it('the keys that a crash has met are not written again before the final reads', async () => {
  const { history, calls, load } = await runScript({ faults: [{ kind: 'kill', nodes: ['n2'], s: 2, forS: 1 }] });
  const stop = history.findIndex(({ f }) => f === 'stop-kill');
  const writes = calls.filter(({ f, s }) => f === 'write' && 1000 * s < load.endMs);
  const healing = history.findLastIndex(({ f }) => f === 'heal');
  const keysOf = (some: typeof writes) => new Set(some.map(({ key }) => key));
  const before = keysOf(writes.filter(({ index }) => index < stop));
  // The first draw after the healing may have been made before it.
  const after = keysOf(writes.filter(({ index }) => index > healing).slice(1));
  expect([before.size > 0, after.size > 0, [...before].filter((key) => after.has(key))]).toEqual([true, true, []]);
});

it('"crashesAtOnce" counts a node as down until it has started again', async () => {
  const { injected } = await runScript({
    fields: { crashesAtOnce: 1 },
    cluster: (cluster) => withFaultControl({ isBack: cluster.faults.isUp?.bind(cluster.faults) })(cluster),
    faults: [
      { kind: 'kill', nodes: ['n1', 'n2', 'n3'], s: 1, forS: 1 },
      { kind: 'kill', nodes: ['n3'], s: 4, forS: 1 },
    ],
    rules: { checks: [] },
  });
  expect(injected()).toMatchObject([{ node: 'n1' }, { node: 'n3' }]);
});

it('a workload learns whether reads may be stale, and how much longer than a default it may wait', () => {
  const optionsFor = (script: Script) => {
    const { isLess, settlingGrace } = optionsOf(newRun(script), {});
    return [isLess, settlingGrace?.factor];
  };
  expect(optionsFor({})).toEqual([false, 3]);
  expect(optionsFor({ fields: { consistency: 'sequential', settlesWithinS: 1 } })).toEqual([true, undefined]);
});

it('the SQL of each operation can be read back, however many there are', () => {
  const { recorder, statements } = newRun();
  const indices = [0, 1, 2, 3].map((process) => {
    const call = recorder.invoke({ type: 'invoke', process, f: 'txn', value: null, time: 0 }, 0, 'n1');
    recorder.complete(call, { type: 'ok', value: null, statements: [{ text: `SELECT ${process}` } as never] }, 0);
    return call.index;
  });
  expect(indices.map((index) => statements.get(index))).toEqual([0, 1, 2, 3].map((i) => [{ text: `SELECT ${i}` }]));
  expect(statements.has(1)).toBe(false);
});
