/** The verdicts on a definition's claims, from scripted statuses. */

import { describe, expect, it } from 'vitest';
import { DigestWatch } from '../../../../src/runner/watch/replication/digests.ts';
import { positionsIn } from '../../../../src/runner/watch/replication/positions.ts';
import { claimVerdicts } from '../../../../src/runner/check/replication.ts';
import type { Run } from '../../../../src/runner/execute/run.ts';
import { runScript, scriptedSystemUnderTest, type Script } from '../../scripted-cluster.ts';
import { inRun, newRun, recordCall, replicated, rulesOfCampaigns, scenarioPlan } from '../../scripts.ts';

const { system } = scriptedSystemUnderTest();

it('a status has a position for each of its logs, and none if it is about shards', () => {
  expect(
    positionsIn({ commit: 4, digest: 'x', 'meta/applied': 2, 'meta/commit': 3, 'other/term': 1 }, system, 'n1'),
  ).toEqual([
    { node: 'n1', group: 'the log', applied: 4, value: 'x' },
    { node: 'n1', group: 'the log of meta', applied: 2, value: null },
  ]);
  expect(positionsIn({ applied: 4, leads: [] }, system, 'n1')).toEqual([]);
});

it.each<[string, boolean | undefined, string]>([
  ['n1 1 a, n2 1 a, n2 2 b', undefined, ''],
  ['n1 1 a, n2 1 b', undefined, 'suspected unresolved'],
  ['n1 1 a, n2 1 b', true, 'proven unresolved'],
  ['n1 1 a, n2 1 b', false, 'unresolved'],
  ['n1 1 a, n1 1 b', undefined, ''],
  ['n1 1 a, n1 1 b', true, 'proven'],
  ['n1 1 a, n2 1 b, n1 2 c', undefined, 'suspected unresolved'],
  ['n1 1 a, n2 1 b, n1 2 c, n2 2 c', undefined, 'suspected'],
  ['n1 5 a, n2 5 b, n1 2 c, n2 2 c', undefined, 'suspected unresolved'],
])('the digests "%s" (atomic: %s) prove a divergence only if they are atomic', (statuses, atomic, expected) => {
  const watch = new DigestWatch(system);
  for (const [node = '', applied, digest = ''] of statuses.split(', ').map((one) => one.split(' ')))
    watch.onStatus(node, { applied: Number(applied), digest, ...(atomic !== undefined && { atomic }) }, 0);
  expect((['proven', 'suspected', 'unresolved'] as const).filter((name) => watch[name] !== null).join(' ')).toBe(
    expected,
  );
});

describe('the claim majority-progress, where no outage has decided it,', () => {
  const verdictOf = (script: Script, liveness?: { valid: boolean }) => {
    const run = newRun({ fields: { claims: ['majority-progress'] }, rules: { checks: [] }, ...script });
    const { reason, summary } = claimVerdicts(run, liveness)['majority-progress'] ?? {};
    return reason ?? summary;
  };
  const withoutLast = { plan: { progress: { fromMs: 0, settleMs: 1, quorum: ['n1', 'n2'] } } };

  it('holds if a bare majority has passed the liveness phase', () => {
    expect(verdictOf(withoutLast, { valid: true })).toBe('n1, n2 served while the other nodes stayed out.');
    expect(verdictOf(withoutLast, { valid: false })).toMatch(/^the check of progress, which decides it/);
  });

  it('says what the run lacked', () => {
    expect(verdictOf({ nodes: ['n1', 'n2'] })).toBe('it needs at least three nodes');
    expect(verdictOf({ course: { asked: ['clock'] } })).toMatch(/^it needs one of the faults/);
    expect(verdictOf({ course: { asked: ['kill'] } })).toBe('no node stayed out while progress was checked');
  });
});

it.each<[string, Script, boolean]>([
  ['a test', {}, true],
  ['a test of one node', { nodes: ['n1'] }, false],
  ['a campaign on servers without a status', { rules: rulesOfCampaigns }, false],
  ['a campaign on servers with one', { ...replicated, rules: rulesOfCampaigns }, true],
  ['a campaign with scenarios', { rules: rulesOfCampaigns, course: { scenarios: scenarioPlan([]) } }, true],
])('whether situations are counted in %s', (_, script, expected) => {
  expect(newRun(script).watchers.replication.coverage() !== null).toBe(expected);
});

it('reads show that a system serves only until its workload has made an update', async () => {
  const updatesAfter = (...names: string[]) =>
    inRun({ workload: { updates: undefined } }, (run: Run) => {
      for (const f of names) recordCall(run, { f });
      return run.watchers.replication.view.updates;
    });
  expect([await updatesAfter('read', 'read'), await updatesAfter('write', 'read', 'read')]).toEqual([2, 1]);
});

it('a run records who has led, and which activities its faults could have interrupted', async () => {
  const { elections, pairs, situations } = await runScript({
    ...replicated,
    faults: [{ kind: 'kill', nodes: ['n1'], s: 1, forS: 1 }],
    course: { timeLimitS: 4 },
    rules: { checks: [] },
    hooks: { countsPairs: true },
  });
  expect([...new Set(elections.map(({ node }) => node))]).toEqual(['n1', 'n2']);
  expect(situations).toMatchObject({ leaderChanges: 2, recoveries: 1, bareMajorities: 1 });
  expect(pairs).toMatchObject({ observable: ['membership', 'recovery', 'upgrade'], hasLeaders: true });
});
