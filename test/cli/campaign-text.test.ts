import { mkdir, writeFile } from 'node:fs/promises';
import { createColors } from 'picocolors';
import { expect, it } from 'vitest';
import { campaignBrief } from '../../src/cli/campaign-brief.ts';
import { campaignText } from '../../src/cli/campaign-text.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';
import { campaignStatistics } from '../../src/search/fuzz/check/statistics.ts';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';
import type { ShrunkSeed } from '../../src/search/fuzz/execute/work.ts';
import { smallestFrom } from '../../src/search/fuzz/shrink/shrink-class.ts';
import type { FailureClass } from '../../src/store/campaign.ts';
import { temporaryFolder } from '../temporary-folder.ts';

it('the summary names the probes that no run reached, and those that under a quarter did, the rarest first', async () => {
  const { requested } = await resolveFuzz({ system: 'raft' });
  const empty = campaignStatistics([]).record(requested, { smallest: new Map(), problems: new Map() }, '');
  const runsByProbe = { elected: 20, compacted: 5, truncated: 4, abdicated: 0, backtracked: 1 };
  const coverage = Object.entries(runsByProbe).map(([probe, runs]) => ({ probe, runs, times: runs }));
  const timing = { startedAt: '', seconds: 1, jobs: 1, busySeconds: 1 };
  const text = campaignText(
    { record: { ...empty, runs: 20, coverage }, timing, isComplete: true },
    { directory: 'campaign', report: 'report.html', isInterrupted: false },
    createColors(false),
    { verbose: true },
  );
  expect(text.split('\n').filter((line) => line.includes('coverage:'))).toEqual([
    '  coverage: few runs reached backtracked (1), truncated (4)',
    '  coverage: no run reached abdicated',
  ]);
});

it('the summary has statistics only on request, and gaps only if nothing has failed', async () => {
  const { requested } = await resolveFuzz({ system: 'raft' });
  const empty = campaignStatistics([]).record(requested, { smallest: new Map(), problems: new Map() }, '');
  const coverage = [{ probe: 'abdicated', runs: 0, times: 0 }];
  const timing = { startedAt: '', seconds: 1, jobs: 1, busySeconds: 1 };
  const printed = (failed: number, verbose: boolean) => {
    const failure = { failure: 'crashes', seeds: [3], count: 1, reason: 'n1 crashed', smallest: null };
    const record = { ...empty, runs: 20, failed, coverage, failures: failed === 0 ? [] : [failure] };
    const place = { directory: 'campaign', report: 'report.html', isInterrupted: false };
    const text = campaignText({ record, timing, isComplete: true }, place, createColors(false), { verbose });
    return ['no run reached', 'events/s'].filter((part) => text.includes(part));
  };
  expect(printed(0, false)).toEqual(['no run reached']);
  expect(printed(1, false)).toEqual([]);
  expect(printed(1, true)).toEqual(['no run reached', 'events/s']);
});

it.each([
  ['linearizable › stale read, needs only timing', true],
  ['linearizable › stale read, needs power', false],
])('a terminal and a pipe use the same words for the shrunk run of "%s"', async (failure, isTiming) => {
  const { requested } = await resolveFuzz({ system: 'raft' });
  const empty = campaignStatistics([]).record(requested, { smallest: new Map(), problems: new Map() }, '');
  const smallest = { seed: 3, directory: 'd', operations: 2, faults: 1, nodes: 3, isMinimal: false };
  const failures = [{ failure, seeds: [3], count: 1, reason: 'read 1', smallest }];
  const timing = { startedAt: '', seconds: 1, jobs: 1, busySeconds: 1 };
  const campaign = { record: { ...empty, runs: 1, failures }, timing, isComplete: true };
  const place = { directory: 'campaign', report: 'report.html', isInterrupted: false };
  const brief = JSON.stringify(await campaignBrief(campaign, place, createColors(false)));
  for (const text of [brief, campaignText(campaign, place, createColors(false))]) {
    expect(text).toMatch(/ {2}shrunk +2 operations and 1 fault/);
    expect(text.includes('count as timing')).toBe(isTiming);
  }
});

it.each([
  [
    [150, 250],
    1000,
    [
      '  cost: comparing the replicas took 400 reads, 17% of all calls: add "replicaDigest" to the definition to save them',
    ],
  ],
  [[150, 250], 2000, []],
  [[50, 50], 100, []],
  [[undefined, undefined], 0, []],
])('after %j reads of replicas, in runs with %i calls each, the summary says %j', async (reads, operations, lines) => {
  const { requested } = await resolveFuzz({ system: 'raft' });
  const runs = campaignStatistics([]);
  const run = { failures: [], unknown: null, hash: '', events: 0, operations, virtualMs: 0, coverage: {} };
  for (const [seed, replicaReads] of reads.entries()) runs.add({ ...run, seed, ...omitUndefined({ replicaReads }) });
  const record = runs.record(requested, { smallest: new Map(), problems: new Map() }, '');
  const text = campaignText(
    { record, timing: { startedAt: '', seconds: 1, jobs: 1, busySeconds: 1 }, isComplete: true },
    { directory: 'campaign', report: 'report.html', isInterrupted: false },
    createColors(false),
  );
  expect(text.split('\n').filter((line) => line.includes('cost:'))).toEqual(lines);
});

/** The summary for a terminal, and that for a pipe. */
async function summariesOf(found: Partial<FailureClass>, directory = 'campaign'): Promise<readonly string[]> {
  const { requested } = await resolveFuzz({ system: 'raft' });
  const empty = campaignStatistics([]).record(requested, { smallest: new Map(), problems: new Map() }, '');
  const failures = [{ failure: 'crashes', seeds: [3], count: 1, reason: 'n1 crashed', smallest: null, ...found }];
  const timing = { startedAt: '', seconds: 1, jobs: 1, busySeconds: 1 };
  const campaign = { record: { ...empty, runs: 1, failures }, timing, isComplete: false };
  const place = { directory, report: 'report.html', isInterrupted: true };
  const colours = createColors(false);
  return [JSON.stringify(await campaignBrief(campaign, place, colours)), campaignText(campaign, place, colours)];
}

it('damage to a disk has its own label', async () => {
  const faults = [{ kind: 'damage', node: 'n1', how: { kind: 'delete' }, changes: ['wal is deleted'], atMs: 1 }];
  const plan = { nodes: ['n1'], simulator: {}, course: { operations: [], faults } };
  const smallest = smallestFrom({ plan, seed: 3, isMinimal: true } as unknown as ShrunkSeed, 'd');
  for (const text of await summariesOf({ smallest })) {
    expect(text).toMatch(/ {2}damage +n1’s disk: wal is deleted/);
    expect(text).not.toContain('  hold ');
  }
});

const directory = temporaryFolder('stopped');

it('a stopped campaign names the schedule that it has kept of a class', async () => {
  for (const text of await summariesOf({}, directory)) expect(text).not.toContain('schedule.json');
  await mkdir(`${directory}/failures/seed-3`, { recursive: true });
  await writeFile(`${directory}/failures/seed-3/schedule.json`, '{}');
  for (const text of await summariesOf({}, directory))
    expect(text).toContain(`replay ${directory}/failures/seed-3/schedule.json`);
});
