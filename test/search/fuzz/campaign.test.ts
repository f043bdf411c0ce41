import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { runCampaign } from '../../../src/search/fuzz/campaign.ts';
import type { CampaignOptions, CampaignProgress } from '../../../src/search/fuzz/campaign-api.ts';
import { resolveFuzz, type FuzzOptions } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../../src/search/fuzz/plan/strategy.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { commandToRepeat } from '../../../reports/campaign/summary.ts';
import { readCampaign } from '../../../src/store/campaign.ts';
import { readPlan } from '../../../src/store/read-plan.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'clew-campaign-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

const quiet = new AbortController().signal;

async function options(asked: Partial<FuzzOptions>, more: Partial<CampaignOptions> = {}): Promise<CampaignOptions> {
  const { storeDirectory: _store, ...resolved } = await resolveFuzz({
    system: 'raft',
    jobs: 1,
    shrink: false,
    ...asked,
  });
  return { ...resolved, directory, earlier: null, ...more };
}

const bytes = (file: string): Promise<string> => readFile(join(directory, file), 'utf8');

describe('a campaign', () => {
  it('writes the same bytes with one worker, with two, and after being resumed', { tags: ['long'] }, async () => {
    // A system whose runs are cheap: the campaign is what is tested.
    const asked = { system: 'paxos', seeds: '505..515', mutant: 'own-value' };
    await runCampaign(await options(asked), () => undefined, quiet);
    const one = [await bytes('results.jsonl'), await bytes('campaign.json')];
    expect(one[0]?.trimEnd().split('\n')).toHaveLength(11);

    await rm(directory, { recursive: true });
    await import('node:fs/promises').then(({ mkdir }) => mkdir(directory));
    const stop = new AbortController();
    const first = await runCampaign(
      await options({ ...asked, jobs: 2 }),
      (progress) => {
        if (progress.kind === 'runs' && progress.done >= 4) stop.abort();
      },
      stop.signal,
    );
    expect(first.isComplete).toBe(false);
    expect(first.record.runs).toBeLessThan(11);
    // A crash in the middle of a line loses that line.
    await writeFile(join(directory, 'results.jsonl'), `${await bytes('results.jsonl')}{"seed":515,"fai`);
    const second = await runCampaign(
      await options({ ...asked, jobs: 2 }, { earlier: (await readCampaign(directory)).timing }),
      () => undefined,
      quiet,
    );
    expect(second.isComplete).toBe(true);
    expect([await bytes('results.jsonl'), await bytes('campaign.json')]).toEqual(one);
  });

  it(
    'groups failures by class, counts them, and keeps a minimal schedule and report for each',
    { tags: ['long'] },
    async () => {
      const told: CampaignProgress[] = [];
      const { record } = await runCampaign(
        await options({ seeds: '1..16', mutant: 'ack-before-sync', shrink: true, jobs: 2 }),
        (progress) => told.push(progress),
        quiet,
      );
      // A run counts once as failed, and once in each of its classes.
      expect(record.failed).toBe(new Set(record.failures.flatMap(({ seeds }) => seeds)).size);
      const [found] = record.failures;
      expect(found?.failure).toMatch(/^(linearizable.*|invariants: (acknowledged|counted)-durable)$/);
      expect(found?.smallest?.operations).toBeLessThanOrEqual(4);
      const kept = join(directory, found?.smallest?.directory ?? '');
      const plan = await readPlan(join(kept, 'schedule.json'));
      expect(plan.found?.failure).toBe(found?.failure);
      expect(await readFile(join(kept, 'report.html'), 'utf8')).toMatch(
        /class="headline">(?:The invariant “.+”|Linearizability) was violated/,
      );
      expect(told.some(({ kind }) => kind === 'failure')).toBe(true);
      expect(told.some(({ kind }) => kind === 'shrunk')).toBe(true);
    },
  );

  it('starts no more runs after the first failure with fail-fast', { tags: ['long', 'exhaustive'] }, async () => {
    const { record, isComplete } = await runCampaign(
      await options({ seeds: '1..400', mutant: 'no-session', failFast: true }),
      () => undefined,
      quiet,
    );
    expect(record.failed).toBeGreaterThan(0);
    expect(record.runs).toBeLessThan(100);
    expect(isComplete).toBe(false);
  });

  it('starts no more runs when its time is up, but has one however short its budget is', async () => {
    const { record } = await runCampaign(
      await options({ system: 'paxos', seeds: '1..100000', jobs: 1, budget: '1ms' }),
      () => undefined,
      quiet,
    );
    expect(record.runs).toBe(1);
  });

  it('drops a run that outlasts the budget, and leaves it to be resumed', { tags: ['long'] }, async () => {
    const system = './test/search/fuzz/endless.ts';
    const draw = await drawFor((await options({ system })).requested);
    const isEndless = (seed: number): boolean => draw(seed).nodes.length === 5;
    let seed = 1;
    while (!isEndless(seed) || isEndless(seed + 1)) seed++;
    const asked = await options({ system, seeds: `${seed}..${seed + 1}`, jobs: 2 });
    // The budget is used up once the other run has ended, however slow the machine is.
    let budgetMs = Infinity;
    const { record, isComplete } = await runCampaign(
      {
        ...asked,
        get budgetMs() {
          return budgetMs;
        },
      },
      (progress) => {
        if (progress.kind === 'runs' && progress.done > 0) budgetMs = 1;
      },
      quiet,
    );
    expect({ runs: record.runs, isComplete }).toEqual({ runs: 1, isComplete: false });
    expect(JSON.parse(await bytes('results.jsonl'))).toMatchObject({ seed: seed + 1 });
  });

  it(
    'reports how many runs reached each probe, and which were never reached',
    { tags: ['long', 'exhaustive'] },
    async () => {
      const { record } = await runCampaign(await options({ seeds: '1..5' }), () => undefined, quiet);
      const won = record.coverage.find(({ probe }) => probe === 'election-won');
      expect(won?.runs).toBe(5);
      expect(won?.times).toBeGreaterThan(5);
      expect(record.coverage.some(({ probe }) => probe === 'role')).toBe(false);
    },
  );
});

describe('a failing run whose plan a strategy proposed', () => {
  it('can be replayed from its file, and shrunk by a later session', { tags: ['long', 'exhaustive'] }, async () => {
    const forgetful = { system: 'canary', settings: { forgetfulPerMille: 1000 }, workload: 'register', nodes: 3 };
    const first = await options({ ...forgetful, faults: ['none'], seeds: '500' });
    const draw = await drawFor(first.requested);
    const strategies = [{ next: () => draw(1), observe: () => undefined }];
    const { record } = await runCampaign({ ...first, strategies }, () => undefined, quiet);
    expect(record).toMatchObject({ failures: [{ seeds: [500] }], proposed: [500] });
    expect(commandToRepeat(500, record, 'there')).toMatch(/ replay there\/plans\/500.json$/);
    const plan = await readPlan(join(directory, 'plans/500.json'));
    const { hash } = await simulate(plan, await systemUnderTestOf(plan));
    expect(JSON.parse(await bytes('results.jsonl'))).toMatchObject({ seed: 500, hash, plan: { seed: 1 } });

    const later = await runCampaign({ ...first, shrinkMs: 0 }, () => undefined, quiet);
    const smallest = later.record.failures[0]?.smallest;
    expect(smallest?.seed).toBe(500);
    expect(await readPlan(join(directory, smallest?.directory ?? '', 'schedule.json'))).toMatchObject({ seed: 1 });
  });
});

describe('the options of a campaign', () => {
  it.each([
    [{ system: 'raft', seeds: '9..3' }, '--seeds 9..3: the last seed is before the first'],
    [{ system: 'raft', seeds: 'all' }, '--seeds all: expected a number, or a range such as 1..1000'],
    [{ system: 'raft', budget: 'soon' }, '--budget soon: expected a time, such as 90s, 10m or 8h'],
    [{ system: 'rafd' }, 'unknown system "rafd"; did you mean "raft"?'],
    [{ system: 'raft', mutant: 'stale-reed' }, 'unknown mutant of raft "stale-reed"; did you mean "stale-read"?'],
    [{ system: 'raft', workload: 'bonk' }, 'unknown workload "bonk"'],
    [{ system: 'raft', workload: 'kv-sessions' }, 'raft has no workload kv-sessions (it has: register, append, set'],
    [{ system: 'raft', faults: ['partion'] }, 'unknown fault "partion"; did you mean "partition"?'],
    [{ system: 'raft', nodes: 0 }, 'nodes must be a whole number from 1 to 20, not 0'],
  ] satisfies [FuzzOptions, string][])('are rejected if invalid: %o', async (asked, why) => {
    await expect(resolveFuzz(asked)).rejects.toThrow(why);
  });
});
