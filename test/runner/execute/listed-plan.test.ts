/** The plan that repeats a run of a scripted cluster without drawing anything. */

import { expect, it } from 'vitest';
import type { ListedSchedule } from '../../../src/store/plan.ts';
import { runScript, type Script } from '../scripted-cluster.ts';
import { rulesOfCampaigns } from '../scripts.ts';

const kill = { kind: 'kill', nodes: ['n2'], s: 1, forS: 0.5 };
const crash = { s: 0.7, node: 'n3', kind: 'crash', name: 'boom' } as const;

async function listedOf(script: Script) {
  const run = await runScript({ ...script, course: { timeLimitS: 3, ...script.course } });
  const plan = run.listed();
  return {
    run,
    plan,
    course: plan.course as ListedSchedule,
    checks: plan.rules.checks.filter((name) => name.startsWith('final')),
  };
}

it('a complete run is listed with each call, its faults, its healing and its final restart', async () => {
  const { run, plan, course, checks } = await listedOf({ faults: [kill] });
  expect(course.operations.map(({ atMs, f, key, node }) => [atMs, f, key, node])).toEqual(
    run.calls.map(({ time, f, key }) => [time / 1e6, f, key, undefined]),
  );
  expect(course).toMatchObject({
    kind: 'listed',
    healMs: [2250],
    faults: ['n2', 'n1', 'n2', 'n3'].map((node) => ({ kind: 'kill', node })),
  });
  expect([course.comparedAtMs !== undefined, checks, plan.rules.measuresFaults]).toEqual([
    true,
    ['final-state', 'final-restart'],
    false,
  ]);
  expect((await runScript({}, plan)).listed()).toEqual(plan);
});

it('a run without a final restart does not get one in its list', async () => {
  const { course, checks } = await listedOf({});
  expect([course.comparedAtMs, checks]).toEqual([undefined, ['final-state']]);
});

it('the list of a run that a crash has ended lasts until that crash, and checks no final state', async () => {
  for (const rules of [{ onCrash: 'stop' }, { ...rulesOfCampaigns, onCrash: 'stop' }]) {
    const { course, checks } = await listedOf({ events: [crash], rules, course: { rate: 5 } });
    expect([Math.floor((course.healMs[0] ?? 0) / 100), checks]).toEqual([7, []]);
  }
});
