/** @module-tag long */

import { expect, it } from 'vitest';
import { ClusterView } from '../../nemesis/scenarios/view.ts';
import { Waits } from '../../nemesis/scenarios/waits.ts';
import { classOf } from '../../src/store/failures.ts';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { prepareTest } from '../../src/runner/run-test.ts';
import { shrinkListed } from '../../src/search/fuzz/shrink/shrink-listed.ts';
import { withScenarioChanges } from '../../src/store/plan.ts';
import { run } from '../runner/check/races/runs.ts';
import { planOfProfile } from '../search/fuzz/plans.ts';

it.each([
  ['storms', 'storm'],
  ['connectedMinorities', 'connectedMinority'],
] as const)('a correct protocol passes a run of %s', async (profile, scenario) => {
  const { failures, unknown, played } = await run(await planOfProfile(profile, { system: 'multi-paxos' }));
  expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
  expect(played.map(({ name }) => name)).toContain(scenario);
});

it('in a test, no fault of a storm waits for its measurement', async () => {
  const faults = ['partition', 'pause', 'membership'];
  const { plan } = (await prepareTest({ system: 'raft', cluster: 'sim', seed: 1, faults, rate: 20 })).next(0);
  const first = Array<string>(5).fill('storm');
  const { history, played } = await run(withScenarioChanges(plan, { essentials: [], first, random: [] }));
  const own = history.filter(({ process, time }) => process === 'nemesis' && time / 1e6 < (played.at(-1)?.atMs ?? 0));
  const tookMs = own.flatMap(({ type, time }, i) =>
    type === 'invoke' ? [] : [(time - (own[i - 1]?.time ?? 0)) / 1e6],
  );
  expect(own.map(({ f }) => f)).toContain('stop-membership');
  expect(Math.max(...tookMs)).toBeLessThan(500);
});

it('a failure in a storm replays from its list, and shrinks to fewer faults', async () => {
  const options = { system: 'raft', mutant: 'prev-term-unchecked' };
  for (let seed = 1; seed <= 50; seed++) {
    const plan = withScenarioChanges(await planOfProfile('storms', options, seed), {
      first: Array<string>(9).fill('storm'),
    });
    const outcome = await run(plan);
    const [failure] = outcome.failures.map(classOf);
    if (failure === undefined || outcome.injected().length < 10) continue;
    expect((await run(outcome.listed())).failures.map(classOf)).toContain(failure);
    const shrunk = await shrinkListed(outcome, await systemUnderTestOf(plan), failure, {
      budgetMs: 15_000,
      onProgress: () => undefined,
    });
    const again = await run(shrunk.plan);
    expect(again.failures.map(classOf)).toContain(failure);
    expect(again.injected().length).toBeLessThan(outcome.injected().length);
    return;
  }
  expect.fail('no storm has shown the bug');
});

it.each([
  ['a slow failover sets the durations', 5000, true, 5000],
  ['a success without an outage does not', 10, true, 1000],
  ['a failover that never comes does not', 5000, false, 1000],
])('under a directed load, %s', async (_what, tookMs, isServed, expectedMs) => {
  const view = new ClusterView(
    ['n1'],
    { isCut: () => false, state: () => ({ status: 'running', since: 0 }) },
    () => true,
  );
  const served = Promise.withResolvers<boolean>();
  let nowMs = 0;
  const pause = (ms: number): Promise<boolean> => {
    nowMs += ms;
    if (nowMs >= tookMs) served.resolve(isServed);
    return Promise.resolve(true);
  };
  const wait = new Waits({
    view,
    pause,
    nowMs: () => nowMs,
    mayHideLeader: true,
    recoveryMs: 10_000,
    backoffMs: () => 0,
  });
  expect(await wait.measureFailover(['n1'], served.promise)).toBe(isServed);
  expect(wait.failoverMs()).toBe(expectedMs);
});
