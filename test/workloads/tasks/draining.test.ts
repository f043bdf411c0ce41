import { expect, it } from 'vitest';
import { prepareTest } from '../../../src/runner/run-test.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';

it('the queues are drained although a request takes longer than the shortest lease', async () => {
  const test = await prepareTest({
    system: 'task-queue',
    cluster: 'sim',
    faults: ['none'],
    timeLimitS: 4,
    nodes: 3,
    seed: 1,
  });
  const { plan, underTest } = test.next(0);
  const client = { ...plan.simulator.client, latencyUs: [200_000] };
  const { verdicts } = await simulate({ ...plan, simulator: { ...plan.simulator, client } }, underTest);
  expect(verdicts['tasks']).toMatchObject({ valid: true });
});
