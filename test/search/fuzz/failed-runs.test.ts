/**
 * What a campaign does with a run that has failed: when the run ends, what is recorded, and how it is summed up.
 *
 * @module-tag long
 */

import { expect, it } from 'vitest';
import { renderCampaign } from '../../../reports/campaign/page.ts';
import { renderGithubCampaign } from '../../../reports/text/github.ts';
import { campaignText } from '../../../src/cli/campaign-text.ts';
import { withRules } from '../../../src/runner/plan/rules.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { seedFailures } from '../../../src/search/fuzz/check/seed-failures.ts';
import { campaignStatistics } from '../../../src/search/fuzz/check/statistics.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { runSeed } from '../../../src/search/fuzz/execute/work.ts';
import { learningStrategies } from '../../../src/search/fuzz/plan/learning.ts';
import { applyStrategies, drawFor } from '../../../src/search/fuzz/plan/strategy.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { mayMatchCheck } from '../../../src/store/acceptance.ts';
import { completePlan, proposedPart } from '../../../src/store/proposed-plan.ts';
import { runOf } from '../../runner/several/plans.ts';

async function campaignWith(bug: string, system = './test/verdicts/ids.clew.mjs') {
  const { requested } = await resolveFuzz({ system, settings: { bug }, faults: ['kill'] });
  return { requested, draw: await drawFor(requested) };
}

const operations = [1, 2].map((atMs) => ({ atMs, thread: 0, f: 'generate', key: 'ids', value: null }));
const twoCalls = { progress: null, course: { kind: 'listed', operations, faults: [], healMs: [] } } as const;

it.each([
  ['append', true],
  ['append: lost › needs kill', true],
  ['append › *', true],
  ['*lost', true],
  ['appendix', false],
  ['crashes: *append*', false],
])('the entry "%s" may match the checker append: %s', (pattern, expected) => {
  expect(mayMatchCheck(pattern, 'append')).toBe(expected);
});

it.each([
  ['crashes: *', true],
  ['monotonic-terms', false],
])('with "%s" accepted, a run ends when a term falls: %s', async (failure, ends) => {
  const { requested, draw } = await campaignWith('term-falls');
  const strategies = await learningStrategies(requested, draw, undefined, [], [{ failure, reason: 'known' }]);
  const plan = completePlan(proposedPart(applyStrategies(strategies, 1) ?? draw(1), draw), draw, 'the plan');
  const { verdicts, lastedMs } = await runOf({ ...plan, ...twoCalls, course: { ...twoCalls.course, healMs: [5000] } });
  expect(verdicts['monotonic-terms']?.valid).toBe(false);
  expect(lastedMs - (verdicts['monotonic-terms']?.atMs ?? 0) < 1000).toBe(ends);
});

it.each([
  [[], 'after a short wait'],
  [['always'], '10 s after the last operation'],
])('with %j accepted, replicas that differ after an invalid history fail %s', async (accepted, when) => {
  const { draw } = await campaignWith('diverges');
  const plan = withRules({ ...draw(1), ...twoCalls }, { endsEarly: { accepted } });
  const underTest = await systemUnderTestOf(plan);
  const checkers = () => [{ name: 'always', check: () => ({ valid: false, reason: 'it always fails' }) }];
  const workload = { ...underTest.workload, checkers };
  const { verdicts } = await simulate(plan, { ...underTest, workload }, { replicas: { timeoutMs: 10_000 } });
  expect(verdicts['replicas-agree']?.reason).toContain(when);
});

it.each([
  ['crashes: *', true],
  ['invariants: *', false],
])('with "%s" accepted, a run ends when the invariant breaks: %s', async (failure, ends) => {
  const { requested, draw } = await campaignWith('none', './test/search/fuzz/broken-invariant.clew.mjs');
  const strategies = await learningStrategies(requested, draw, undefined, [], [{ failure, reason: 'known' }]);
  const plan = {
    ...(applyStrategies(strategies, 1) ?? draw(1)),
    ...twoCalls,
    course: { ...twoCalls.course, healMs: [5000] },
  };
  const { verdicts, lastedMs } = await runOf(plan);
  expect(verdicts['invariants']?.valid).toBe(false);
  expect(lastedMs < 5000).toBe(ends);
});

it.each([
  [['invariants: *'], true],
  [['linearizable'], true],
  [['invariants: *', 'linearizable'], false],
])('with %j accepted, a steady load ends at a stale read or a forbidden line: %s', async (accepted, ends) => {
  const { draw } = await campaignWith('none', './test/search/fuzz/unreplicated.clew.mjs');
  const drawn = draw(1);
  const course = {
    kind: 'drawn',
    nemesis: 'timed',
    rate: 20,
    mix: { activeKeys: 1 },
    schedule: [],
    lasting: [],
  } as const;
  const progress = { fromMs: 6000, settleMs: 1000, quorum: drawn.nodes };
  const plan = withRules({ ...drawn, course, progress }, { endsEarly: { accepted } });
  const underTest = await systemUnderTestOf(plan);
  const outcome = await simulate(plan, underTest, { replicas: 'skip' });
  expect(outcome.lastedMs).toBeGreaterThan(1000);
  expect(outcome.lastedMs < progress.fromMs).toBe(ends);
  for (const { failures } of [outcome, await simulate(outcome.listed(), underTest, { replicas: 'skip' })])
    expect(failures.map(({ check }) => check).sort()).toEqual(['invariants', 'linearizable']);
});

it('the actions before a failure begin at its scenario, and not at an extra step', async () => {
  const plan = { ...(await campaignWith('same-id')).draw(1), ...twoCalls };
  const played = ['storm', 'rollingRestart', 'delayMessages'].map((name, i) => ({ name, atMs: i / 10 }));
  const scenarios = played.slice(0, 2).map(({ name, atMs }) => ({ name, fromMs: atMs, toMs: null }));
  const [first] = seedFailures(plan, (await systemUnderTestOf(plan)).system, {
    ...(await runOf(plan)),
    played,
    scenarios,
  });
  expect(first?.after).toEqual(['rollingRestart', 'delayMessages']);
});

it('summaries have one headline for wrong data, and the name of each variant', async () => {
  const sum = campaignStatistics([]);
  for (const [seed, bug] of ['same-id', 'diverges', 'two-leaders'].entries()) {
    const { draw } = await campaignWith(bug);
    // The run lasts until every node has reported its status.
    const course = { ...twoCalls.course, healMs: [2000] };
    sum.add(await runSeed(() => ({ ...draw(1), ...twoCalls, course }), seed));
  }
  const record = sum.record((await campaignWith('none')).requested, { smallest: new Map(), problems: new Map() }, '');
  const timing = { startedAt: '2026-01-01T00:00:00Z', seconds: 1, jobs: 1, busySeconds: 1 };
  const text = campaignText(
    { record, timing, isComplete: true },
    { directory: 'here', report: 'there', isInterrupted: false },
    { bold: String, dim: String, green: String, red: String, yellow: String },
  );
  expect(text.match(/(?<=\n✗ ).*?(?= {2})/g)).toEqual(['one-leader-per-term', 'wrong data']);
  for (const { failure } of record.failures) expect(text).toContain(`accept: [{ failure: "${failure}"`);
  for (const output of [text, await renderCampaign(record, timing), renderGithubCampaign(record, timing)])
    expect(output).toMatch(/wrong data.*2 variants/i);
});
