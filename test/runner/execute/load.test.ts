/** Shrinking keeps only the times of calls that depend on each other, and lets their generator make them again. */

import { expect, it } from 'vitest';
import { runScript } from '../scripted-cluster.ts';
import { lift, phases, sleep } from '../../../src/workloads/generator/index.ts';

const write = (value: number) => ({ f: 'write', key: 'k', value });

async function callsOf(generator: () => unknown, times: readonly (readonly [atMs: number, thread: number])[]) {
  const operations = times.map(([atMs, thread]) => ({ atMs, thread, f: 'write', value: null }));
  const course = { kind: 'listed', operations, faults: [], healMs: [], generated: { mix: {} } };
  const { calls } = await runScript({ workload: { generator }, rules: { checks: [] }, plan: { course } });
  return calls.map(({ value, process, s }) => [value, process, s]);
}

it('each listed time gets the next call of the generator, on the listed thread', async () => {
  const generator = () => lift([write(1), sleep(0.001), write(2), write(3)]);
  expect(
    await callsOf(generator, [
      [100, 2],
      [200, 1],
    ]),
  ).toEqual([
    [1, 2, 0.1],
    [2, 1, 0.2],
  ]);
});

it('the calls end with the generator, and one that waits for an earlier call comes later', async () => {
  const generator = () => phases(lift([write(1)]), lift([write(2)]));
  expect(
    await callsOf(generator, [
      [100, 0],
      [100, 1],
      [300, 2],
    ]),
  ).toEqual([
    [1, 0, 0.1],
    [2, 1, 0.102],
  ]);
});
