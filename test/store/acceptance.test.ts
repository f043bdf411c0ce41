/** Accepted failures, from the configuration to each kind of output. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { renderCampaign } from '../../reports/campaign/page.ts';
import { answerOf } from '../../reports/campaign/summary.ts';
import { renderCampaignJunit } from '../../reports/text/junit.ts';
import { campaignText } from '../../src/cli/campaign-text.ts';
import { scenario } from '../../src/public/scenario.ts';
import { runTest } from '../../src/runner/run-test.ts';
import { campaignStatistics } from '../../src/search/fuzz/check/statistics.ts';
import { acceptanceOf, acceptedFor, parseAcceptances } from '../../src/store/acceptance.ts';
import type { RequestedCampaign } from '../../src/store/campaign.ts';
import { planOf, several } from '../runner/several/plans.ts';
import { system } from '../runner/several/several.clew.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { executeAndStore } from '../../src/runner/store/execute-and-store.ts';
import { readPlan } from '../../src/store/read-plan.ts';

const known = { failure: 'crashes: *ping*', reason: 'issue 12' };
const stale = { failure: 'progress: *', reason: 'issue 7' };

it.each([
  ['errors: server error (book)', true],
  ['errors: server error', false],
  ['errors: *', true],
  ['*error*book*', true],
  ['*book*error*', false],
  ['errors: server error (book)*)', false],
  ['errors: .*', false],
])('the pattern "%s" matches the whole class: %s', (failure, isMatch) => {
  expect(acceptanceOf([{ failure, reason: 'known' }], 'errors: server error (book)') !== undefined).toBe(isMatch);
});

it('an entry for another system does not apply', () => {
  expect(acceptedFor([known, { ...stale, system: 'other' }], 'mine')).toEqual([known]);
});

it.each([
  ['crashes', /^accept: expected a list/],
  [['crashes'], /^accept\[0\]: expected an object/],
  [[{ failure: 'crashes' }], /"reason" has to say why/],
  [[known, { failure: /crashes/, reason: 'known' }], /^accept\[1\]: "failure" has to be a class/],
  [[{ ...known, sistem: 'mine' }], /"sistem".*system/],
])('a wrong entry is refused (%#)', (value, message) => {
  expect(() => parseAcceptances(value, 'accept')).toThrow(message);
});

describe('a campaign', () => {
  const requested: RequestedCampaign = {
    system: 'mine',
    mutant: null,
    workload: null,
    nodes: null,
    faults: null,
    beyondBudget: false,
    settings: {},
    firstSeed: 1,
    lastSeed: 3,
  };
  const timing = { startedAt: '2026-01-01T00:00:00Z', seconds: 1, jobs: 1, busySeconds: 1 };
  const crash = 'crashes: a bug in ping';
  const lost = 'promise: wrong answer (like)';
  function campaignOf(...runs: readonly (readonly string[])[]) {
    const sum = campaignStatistics([], [], [known, stale]);
    for (const [place, classes] of runs.entries()) {
      const failures = classes.map((failure) => ({ failure, reason: 'why' }));
      sum.add({
        seed: place + 1,
        failures,
        unknown: null,
        hash: '',
        events: 0,
        operations: 0,
        virtualMs: 0,
        coverage: {},
      });
    }
    const record = sum.record(requested, { smallest: new Map(), problems: new Map() }, '');
    const plain = { bold: String, dim: String, green: String, red: String, yellow: String };
    const where = { directory: 'here', report: 'there', isInterrupted: false };
    return { sum, record, text: campaignText({ record, timing, isComplete: true }, where, plain) };
  }

  it('passes with only accepted failures, and every output shows them and the entry without a match', async () => {
    const { sum, record, text } = campaignOf([crash], [], [crash]);
    expect(answerOf(record)).toBe('valid');
    expect(record).toMatchObject({ failed: 0, accepted: 2, unmatched: [stale], failures: [{ count: 2 }] });
    expect(sum.toShrink(false)).toEqual([]);
    const junit = renderCampaignJunit(record, timing);
    expect(junit).toMatch(/tests="2" failures="0" errors="0" skipped="1"/);
    for (const output of [text, junit, await renderCampaign(record, timing)])
      expect(output).toMatch(/a bug in ping[^]*issue 12[^]*had the accepted failure .{1,6}progress: \*/);
  });

  it('counts a failure behind an accepted one, and shows how to accept it', () => {
    const { sum, record, text } = campaignOf([crash], [crash, lost, 'statements: sane'], []);
    expect(answerOf(record)).toBe('invalid');
    expect(record).toMatchObject({ failed: 1, accepted: 1 });
    expect(sum.toShrink(false)).toEqual([lost, 'statements: sane']);
    expect(sum.toShrink(true)).toEqual([lost]);
    expect(text).toContain(`accept: [{ failure: "${lost}", reason: "…" }]`);
  });
});

it('the stored reason of a run is that of a failure which is not accepted', { tags: ['long'] }, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'clew-accept-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const plan = planOf('crash+likes', 'ping@10 like@1000 like@1001 likes@1200');
  const { failures = [] } = await executeAndStore(plan, await systemUnderTestOf(plan), { directory }, silentObserver, {
    accept: [known],
  });
  expect(failures).toMatchObject([{ accepted: known.reason }, { failure: 'promise: wrong answer (like)' }]);
  expect(JSON.parse(readFileSync(join(directory, 'results.json'), 'utf8'))).toMatchObject({
    reason: failures[1]?.reason,
  });
  expect((await readPlan(join(directory, 'schedule.json'))).found?.failure).toBe(failures[1]?.failure);
});

it(
  'a test with only accepted failures has exit code 0, and its report and JUnit file say so',
  { tags: ['long'] },
  async () => {
    const storeDirectory = mkdtempSync(join(tmpdir(), 'clew-accept-'));
    onTestFinished(() => rmSync(storeDirectory, { recursive: true }));
    const accept = [{ failure: 'errors: server error (ping)', reason: 'issue 12' }, stale];
    const { exitCode, runs, unmatched } = await runTest({
      system: several,
      cluster: 'sim',
      faults: ['none'],
      settings: { bugs: '500' },
      seed: 1,
      timeLimitS: 2,
      rate: 50,
      failFast: true,
      accept,
      storeDirectory,
    });
    expect({ exitCode, unmatched }).toEqual({ exitCode: 0, unmatched: [stale] });
    const read = (file: string): string => readFileSync(join(runs[0]?.directory ?? '', file), 'utf8');
    expect(read('junit.xml')).toContain('failures="0" errors="0"');
    // So short a run may never get to the rare operation.
    const skipped = [...read('junit.xml').matchAll(/name="([^"]*)" time="[\d.]+"><skipped/g)].map(([, name]) => name);
    expect(skipped.filter((name) => name !== 'operation poll')).toEqual(['errors']);
    expect(read('report.html')).toContain('is accepted: issue 12');
  },
);

it('a scenario goes on after an accepted crash, and fails after another', async () => {
  const play = (accept: readonly (typeof known)[]) =>
    scenario({ system, settings: { bugs: 'crash' }, accept }, async (t) => {
      void t.client('anna').ping();
      await t.runFor('1s');
    });
  expect((await play([known, stale])).accepted).toMatchObject({ failures: { length: 1 }, unmatched: [stale] });
  await expect(play([stale])).rejects.toThrow('a bug in ping');
});

it.each([
  ['races: wrong state (POST /graphql)', true],
  ['races: * (POST /graphql)', true],
  ['races: * (POST /graphql Like)', true],
  ['races: * (POST /graphql Pin)', false],
  ['races: * (POST /graph)', false],
])('whether %s accepts a race of the GraphQL operation Like is %s', (failure, isAccepted) => {
  expect(acceptanceOf([{ failure, reason: 'known' }], 'races: wrong state (POST /graphql Like)') !== undefined).toBe(
    isAccepted,
  );
});
