/** Scenarios that start each call themselves, on a scripted cluster. */

import { expect, it } from 'vitest';
import { restartBudget } from '../../../../nemesis/scenarios/parameters.ts';
import type { ScenarioPlan } from '../../../../nemesis/scenarios/plan.ts';
import { runScript, type Moment, type Script } from '../../scripted-cluster.ts';
import { callWatch, replicated, rulesOfCampaigns, scenarioPlan, withFaultControl } from '../../scripts.ts';

const crashes = ['majorityCrash', 'majorityCrash', 'majorityCrash'];

async function play(first: readonly string[], script: Script = {}, changes: Partial<ScenarioPlan> = {}, count = 10) {
  const scenarios = scenarioPlan(first, {
    load: 'directed',
    faults: 'primitive',
    checksReplicas: true,
    ending: { limitsRestarts: true },
    ...changes,
  });
  const trials = { count, violations: 1, moves: [], faults: {} };
  const run = await runScript({
    ...replicated,
    cluster: withFaultControl(callWatch),
    rules: { ...rulesOfCampaigns, checks: rulesOfCampaigns.checks.filter((name) => name !== 'final-restart') },
    course: { timeLimitS: undefined, rate: 0, asked: ['kill', 'partition'], trials, scenarios },
    plan: { simulator: { os: { statusMs: 300 } } },
    ...script,
    fields: { recoversWithinS: 2, settlesWithinS: 2, ...script.fields },
  });
  return { ...run, count: run.scenarios.length, failed: run.failures.map(({ check }) => check) };
}

it.each([true, false])(
  'a correct system gets all scenarios and the final reads (replicas compared: %s)',
  async (checksReplicas) => {
    const names = ['deposedLeader', 'majorityCrash', 'divergingLogs'];
    const { failures, scenarios, trialStartsMs, load } = await play(names, {}, { checksReplicas });
    expect([failures, scenarios.map(({ name }) => name)]).toEqual([[], names]);
    expect(trialStartsMs).toEqual(scenarios.map(({ fromMs }) => fromMs));
    expect(load.endMs).toBeLessThan(Infinity);
  },
);

it('no scenario begins beyond the limits of the plan', async () => {
  expect((await play(crashes, {}, {}, 2)).count).toBe(2);
  expect((await play(crashes, {}, { ending: { callsMax: 1 } })).count).toBe(1);
  expect((await play(crashes, {}, { ending: { lastStartMs: 1 } })).count).toBe(1);
});

it('the run ends with the scenario that has lost data, and makes no final reads', async () => {
  const { count, failed, load } = await play(crashes, {
    serve: (call) => (call.f === 'read' && call.restarts > 0 ? { value: -1 } : replicated.serve(call)),
  });
  expect([count, failed, load.endMs]).toEqual([1, ['linearizable'], Infinity]);
});

it.each([true, false])(
  'the run ends with the scenario after which the digests differ (replicas compared: %s)',
  async (checksReplicas) => {
    const status = (moment: Moment) => ({
      ...replicated.status(moment),
      applied: 1,
      digest: moment.restarts > 0 ? moment.node : 'same',
    });
    const { count, failed, load } = await play(
      crashes,
      { status, fields: { claims: ['replicas-agree'] } },
      { checksReplicas },
    );
    expect([count, failed, load.endMs]).toEqual([1, ['replicas-agree'], Infinity]);
  },
);

it('stale reads end the scenarios only if they last, and the final reads then decide', async () => {
  const staleFor = (seconds: number) =>
    play(crashes, {
      fields: { consistency: 'convergence' },
      serve: (call) =>
        call.f === 'read' && call.restarts > 0 && call.upS < seconds ? { value: null } : replicated.serve(call),
    });
  const [brief, lasting] = [await staleFor(1.5), await staleFor(Infinity)];
  expect([brief.count, lasting.count]).toEqual([3, 1]);
  expect(lasting.load.endMs).toBeLessThan(Infinity);
});

it.each([true, false])(
  'the scenarios end if the system no longer serves (replicas compared: %s)',
  async (checksReplicas) => {
    const serve: Script['serve'] = ({ peers, s }) => (peers.length < 3 || s > 0.2 ? 'refuse' : undefined);
    expect((await play(crashes, { serve }, { checksReplicas })).count).toBe(1);
  },
);

it('no scenario follows the crash of a program', async () => {
  const events = [{ s: 0.01, node: 'n3', kind: 'crash', name: 'boom' }] as const;
  const { count, failed } = await play(crashes, { events });
  expect([count, failed]).toEqual([0, ['crashes']]);
});

it('the scenarios of a run end when it has used up its restarts', async () => {
  const { injected, count } = await play(Array<string>(20).fill('majorityCrash'), {}, {}, 20);
  expect([count, injected().length]).toEqual([Math.ceil(restartBudget.least / 3), 3 * count]);
});

it('a run on native programs records which sites its scenarios have tried', async () => {
  const sites = { listen: () => () => undefined, heldBy: () => null, coverFunctions: () => undefined };
  const cluster: Script['cluster'] = (plain) => ({
    ...withFaultControl({ ...callWatch, sites })(plain),
    native: () => ({ unsupported: new Set() }),
  });
  const run = await play(['majorityCrash'], { cluster }, { triedSites: [] });
  expect([run.failures, run.count, run.sites !== null]).toEqual([[], 1, true]);
});
