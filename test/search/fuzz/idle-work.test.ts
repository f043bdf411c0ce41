/** The rule `skipsIdleWork`, which the plans of 0.10.0 lack. */

import { expect, it } from 'vitest';
import type { Outcome } from '../../../src/runner/execute/outcome.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../../src/search/fuzz/plan/strategy.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { systemUnderTestOf } from './plans.ts';

const { requested } = await resolveFuzz({ system: 'raft' });
const { rules } = (await drawFor(requested))(1);

/** Executes a plan with the rule and without it. Its liveness phase begins at 4 s. */
async function runs(rate: number, schedule: readonly object[] = [], changes: Partial<RunPlan> = {}) {
  const plan = {
    format: 'clew-schedule',
    version: 10,
    clew: '0.0.0',
    system: 'raft',
    mutant: null,
    workload: 'register',
    nodes: ['n1', 'n2', 'n3'],
    concurrency: 3,
    seed: 2,
    settings: {},
    simulator: {},
    rules,
    progress: { fromMs: 4000, settleMs: 10_000, quorum: ['n1', 'n2', 'n3'] },
    course: { kind: 'drawn', nemesis: 'timed', rate, mix: {}, lasting: [], schedule },
    ...changes,
  } as RunPlan;
  const { skipsIdleWork: _left, ...earlier } = plan.rules;
  const underTest = systemUnderTestOf(plan);
  return { now: await simulate(plan, underTest), before: await simulate({ ...plan, rules: earlier }, underTest) };
}

const between = ({ history }: Outcome, fromMs: number, toMs: number) =>
  history.filter(({ time }) => time >= fromMs * 1e6 && time < toMs * 1e6);

it('the load slows down only while the liveness phase waits for stable roles, and that wait is as long as before', async () => {
  const { now, before } = await runs(200);
  expect(between(now, 0, 4500)).toEqual(between(before, 0, 4500));
  const calls = (run: Outcome): number => between(run, 5000, 7000).filter(({ type }) => type === 'invoke').length;
  expect(calls(before)).toBeGreaterThan(200);
  expect(calls(now)).toBeGreaterThan(20);
  expect(calls(now)).toBeLessThan(60);
  for (const { verdicts, lastedMs } of [now, before]) {
    expect(verdicts['progress']?.valid).toBe(true);
    expect(lastedMs).toBeGreaterThanOrEqual(7000);
  }
});

it('a fault that looks for the leader finds the same one at the same time, in fewer events', async () => {
  const { now, before } = await runs(
    10,
    [{ id: 0, kind: 'kill', plan: { shape: 'primaries', otherwise: 'n1' }, atMs: 1000, forMs: 1000 }],
    { progress: null },
  );
  expect(now.injected()[0]).toMatchObject({ kind: 'kill', node: now.elections[0]?.node });
  expect(now.history).toEqual(before.history);
  expect(now.events).toBeLessThan(before.events);
});
