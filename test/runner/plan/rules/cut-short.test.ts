/**
 * A correct system is not invalid, wherever its run is interrupted.
 *
 * @module-tag long
 */

import { expect, it } from 'vitest';
import { random } from '../../../../src/core/random.ts';
import { prepareTest } from '../../../../src/runner/run-test.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import { systems } from '../../../../systems/index.ts';

const timeLimitS = 10;

/** Interrupts one run at `times` random operations. The first of them is among the final reads. */
async function* interruptedRuns(system: string, workload: string, times: number) {
  const { plan, underTest } = (
    await prepareTest({ system, workload, cluster: 'sim', seed: 1, timeLimitS, rate: 15 })
  ).next(0);
  const { history } = await simulate(plan, underTest);
  const prng = random(1, `${system} ${workload}`);
  const final = history.slice(history.findLastIndex(({ time }) => time < timeLimitS * 1e9));
  for (let i = 0; i < times; i++) {
    const last = prng.pick(i === 0 ? final : history).index;
    const interrupt = new AbortController();
    const run = await simulate(plan, underTest, {
      signal: interrupt.signal,
      onOperation({ index }) {
        if (index >= last) interrupt.abort();
      },
    });
    yield { ...run, underTest };
  }
}

it('a saga that is in progress is listed as not checked, also by the listed plan', async () => {
  for await (const { failures, checks, listed, underTest } of interruptedRuns('saga', 'sagas', 100)) {
    expect(failures).toEqual([]);
    if (!checks.some(({ name, status }) => name === 'all-or-compensated (final state)' && status === 'not-checked'))
      continue;
    expect((await simulate(listed(), underTest)).failures).toEqual([]);
    return;
  }
  expect.unreachable('no run was interrupted during a saga');
});

it.for(systems)(
  '$name has no failure under any of its workloads',
  { tags: ['exhaustive'] },
  async ({ name, workloads }) => {
    for (const workload of workloads)
      for await (const { failures } of interruptedRuns(name, workload, 4)) expect(failures, workload).toEqual([]);
  },
);
