// @module-tag long

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { answerOf, describeOutcome } from '../../../../reports/campaign/summary.ts';
import { dataChanges } from '../../../../src/cluster/servers/data-changes.ts';
import { systemUnderTestOf } from '../../../../src/runner/resolve/extensions.ts';
import { classOf } from '../../../../src/store/failures.ts';
import { ReferenceInstance } from '../../../../src/runner/check/races/instance.ts';
import { campaignStatistics } from '../../../../src/search/fuzz/check/statistics.ts';
import { runCampaign } from '../../../../src/search/fuzz/campaign.ts';
import type { SeedResult } from '../../../../src/store/seed-results.ts';
import { resolveFuzz } from '../../../../src/search/fuzz/resolve/campaign-options.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import { runSeed } from '../../../../src/search/fuzz/execute/work.ts';
import { installed } from '../../../../src/sim/servers/postgres/installed.ts';
import type { Acceptance } from '../../../../src/store/acceptance.ts';
import { describeUnobserved, type Compared } from '../../../../src/store/compared.ts';
import type { RunPlan } from '../../../../src/store/plan.ts';
import type { NeededServer, ServerSystem } from '../../../../src/definitions/server.ts';
import { run, trialPlan } from './runs.ts';
import { suspectList } from '../../../../src/search/fuzz/check/suspects.ts';
import type { Suspect } from '../../../../src/store/campaign.ts';

const secret = resolve(import.meta.dirname, 'secret-polls.clew.ts');
const planFor = (mode: string, count = 6, system = secret) =>
  trialPlan({ system, settings: { mode } }, { count, moves: ['overtake'] });
const failure = 'races: wrong state (vote)';

it('the changes of a table count equal rows', () => {
  expect(dataChanges({ a: [1, 1, 2], b: [1], c: [1] }, { a: [2, 1, 2], b: [1] })).toEqual({
    a: [2],
    'a (rows replaced)': 1,
    'c (rows replaced)': 1,
  });
});

describe.runIf(installed().found.length > 0)('a service whose responses hide its state', () => {
  it('fails by its tables; a replay then costs two starts, and a further candidate of shrinking one', async () => {
    const plan = await planFor('careless');
    const underTest = await systemUnderTestOf(plan);
    const activities: string[] = [];
    const outcome = await simulate(plan, underTest, {
      stopsAtFirstRace: 'always',
      onActivity: ({ text, suspect }) => activities.push(suspect?.failure ?? text),
    });
    expect(outcome.failures.map(classOf)).toEqual([failure]);
    expect(activities.indexOf(`confirming ${failure}`)).toBe(activities.indexOf(failure) + 1);
    const alone = outcome.confirmed?.get(failure);
    const reason = alone?.failures[0]?.reason ?? '';
    expect(reason).toMatch(/db\.votes in the database was a list of [23] elements, but a list of 1 element/);

    const stored = { ...(alone?.listed() as RunPlan), found: { failure, reason } };
    const database = (underTest.system as ServerSystem).needs?.['db'] as Required<NeededServer>;
    const starts = vi.spyOn(database.simulated as { load(): Promise<void> }, 'load');
    expect((await simulate(stored, underTest)).failures.map(classOf)).toEqual([failure]);
    expect(starts).toHaveBeenCalledTimes(2);

    const reference = new ReferenceInstance();
    for (const expected of [4, 5]) {
      const { failures } = await simulate(stored, underTest, { races: 'unconfirmed', reference });
      expect(failures.map(classOf)).toEqual([failure]);
      expect(starts).toHaveBeenCalledTimes(expected);
    }
    await reference.stop();
  });

  it(
    'ends the first run of a campaign at its first race, and repeats it whole once that race is accepted',
    { tags: ['exhaustive'] },
    async () => {
      const resolved = await resolveFuzz({ system: secret, settings: { mode: 'careless' }, seeds: '1', jobs: 1 });
      const directory = mkdtempSync(join(tmpdir(), 'clew-first-race-'));
      onTestFinished(() => rmSync(directory, { recursive: true }));
      const comparison = async (accept: readonly Acceptance[]) => {
        // The interrupt saves shrinking, and the report.
        const stop = new AbortController();
        const options = { ...resolved, accept, directory, earlier: null };
        await runCampaign(options, ({ kind }) => kind === 'failure' && stop.abort(), stop.signal);
        const { failures, compared } = JSON.parse(readFileSync(join(directory, 'results.jsonl'), 'utf8')) as SeedResult;
        expect(failures).not.toEqual([]);
        return { trials: compared?.trials ?? 0, skipped: compared?.skipped ?? 0 };
      };
      const { trials, skipped } = await comparison([]);
      expect(skipped).toBeGreaterThan(0);
      const accept = [{ failure: 'races: *', reason: 'known' }];
      // A merge repeats nothing, so that run has no verdict.
      const merged = campaignStatistics([], [], accept);
      merged.add(JSON.parse(readFileSync(join(directory, 'results.jsonl'), 'utf8')) as SeedResult);
      expect(merged.record(resolved.requested, { smallest: new Map(), problems: new Map() }, '')).toMatchObject({
        judged: 0,
        undecided: [{ reason: expect.stringContaining('accepted since') as string }],
      });
      const resumed = await comparison(accept);
      expect(resumed.trials).toBeGreaterThan(trials);
      expect(resumed.skipped).toBe(0);
    },
  );

  it('passes when it is correct, although its rows have counters, times and random texts', async () => {
    const { failures, unknown, compared } = await run(await planFor('fixed'));
    expect({ failures, unknown, undecided: compared?.undecided }).toEqual({
      failures: [],
      unknown: null,
      undecided: {},
    });
    expect(describeUnobserved(compared as Compared).join()).toMatch(/the effect of vote: the tables were compared/);
  });

  it('is observed once it has a read', async () => {
    const { compared } = await run(await planFor('fixed', 6, resolve(import.meta.dirname, 'polls.clew.ts')));
    expect(compared?.observed).toMatchObject({ vote: true });
  });

  it('passes although a numeric column holds a number from a sequence', async () => {
    const { failures, compared } = await run(await planFor('fixed', 3, resolve(import.meta.dirname, 'prizes.clew.ts')));
    expect(failures).toEqual([]);
    expect(compared?.ignored).toEqual({ '(data).db.prizes[].ticket': 'id' });
  });

  it('fails if one operation undoes the count of another', { tags: ['exhaustive'] }, async () => {
    const { failures } = await run(await planFor('fixed', 6, resolve(import.meta.dirname, 'likes.clew.ts')));
    expect(failures.map(classOf)).toEqual(['races: wrong state (save)']);
  });

  it('is no suspect for a value that it draws at its start', async () => {
    const { failures, compared } = await run({ ...(await planFor('named', 2)), seed: 5 });
    expect(compared?.ignored).toMatchObject({ 'vote.thanks': 'value' });
    expect({ failures, suspects: compared?.suspects }).toEqual({ failures: [], suspects: undefined });
  });

  it(
    'has no verdict if a race does not show after a fresh start, unless that race is accepted',
    { tags: ['exhaustive'] },
    async () => {
      const plan = await planFor('late', 7);
      const result = await runSeed(() => plan, 1);
      const { requested } = await resolveFuzz({ system: secret });
      const recordWith = (accept: readonly Acceptance[]) => {
        const sum = campaignStatistics([], [], accept);
        sum.add({ ...result, unknown: null });
        return sum.record(requested, { smallest: new Map(), problems: new Map() }, '');
      };
      const record = recordWith([]);
      expect(answerOf(record)).toBe('unknown');
      expect(record.undecided?.[0]?.reason).toContain(failure);
      expect(describeOutcome({ ...record, runs: 2 })).toBe('1 of 2 runs judged, 1 unconfirmed suspect');
      expect(answerOf(recordWith([{ failure, reason: 'known' }]))).toBe('valid');

      const suspects = suspectList(() => false);
      suspects.add(result);
      const first = () => suspects.addTo(record).suspects?.[0] as Suspect;
      const directory = mkdtempSync(join(tmpdir(), 'clew-suspect-'));
      onTestFinished(() => rmSync(directory, { recursive: true }));
      await suspects.store(first(), plan, directory, new AbortController().signal);
      const report = readFileSync(join(directory, first().directory ?? '', 'report.html'), 'utf8');
      expect(report).toContain('a suspect did not fail again by itself');
      expect(report).toContain('the changed rows of the database');
    },
  );
});

it.runIf(installed().found.length > 0)('a restore sets sequences back, except those for blocks of ids', async () => {
  const { failures, compared } = await run(
    await planFor('fixed', 2, resolve(import.meta.dirname, 'sequences.clew.ts')),
  );
  expect(failures).toEqual([]);
  expect(compared?.undecided).toEqual({});
  expect(compared?.ignored).toEqual({ 'draw.id': 'id' });
});
