import { describe, expect, it } from 'vitest';
import { renderCampaign } from '../../../reports/campaign/page.ts';
import { renderGithubCampaign } from '../../../reports/text/github.ts';
import { renderCampaignJunit } from '../../../reports/text/junit.ts';
import type { CampaignRecord } from '../../../src/store/campaign.ts';

const record: CampaignRecord = {
  version: 1,
  clew: '0.1.0',
  asked: {
    system: 'raft',
    mutant: null,
    workload: null,
    nodes: null,
    faults: null,
    beyondBudget: false,
    settings: {},
    firstSeed: 1,
    lastSeed: 2000,
  },
  runs: 1200,
  failed: 0,
  unknown: 0,
  events: 5,
  operations: 5,
  virtualMs: 90_000,
  failures: [],
  coverage: [
    { probe: 'election-won', runs: 1200, times: 4000 },
    { probe: 'abdicated', runs: 0, times: 0 },
  ],
};
const timing = { startedAt: '2026-11-28T02:17:00.000Z', seconds: 12, jobs: 2, busySeconds: 20 };

describe('a campaign on the summary page of a job', () => {
  it('says that nothing failed, and what was never reached', () => {
    const text = renderGithubCampaign(record, timing);
    expect(text).toContain('## ✓ Campaign of raft: valid');
    expect(text).toContain('0 of 1,200 runs failed, 0 undecided, in 12 s: 90 s of virtual time.');
    expect(text).toContain('Never reached: abdicated.');
    expect(text).not.toContain('| Failure |');
  });

  it('has a row for each failure class, whose text can not escape its cell', () => {
    const failures = [
      {
        failure: 'linearizable',
        seeds: [3, 9],
        count: 2,
        reason: 'read x = 1 | <b>\n',
        smallest: { seed: 3, directory: 'd', operations: 2, faults: 1, nodes: 3, isMinimal: true },
      },
      { failure: 'progress: no-progress', seeds: [5], count: 1, reason: '', smallest: null },
    ];
    const text = renderGithubCampaign({ ...record, failed: 3, failures }, timing);
    expect(text).toContain('## ✗ Campaign of raft: invalid');
    const [first, second] = text.split('\n').filter((line) => /^\| (linear|progress)/.test(line));
    expect(first).toMatch(/^\| linearizable \| 2 \| 3, 9 \| 2 operations, 1 fault, 3 nodes \| read x = 1 &#124;/);
    expect(first).not.toContain('<b>');
    expect(second).toContain('| progress: no-progress | 1 | 5 |  |');
  });

  it('names a mutant, and says if runs are undecided', () => {
    const asked = { ...record.asked, mutant: 'stale-read' };
    expect(renderGithubCampaign({ ...record, asked, unknown: 1 }, timing)).toContain(
      '## ? Campaign of raft, mutant stale-read: unknown',
    );
  });
});

describe('the page of a campaign', () => {
  it('gives the command for each failure class, with all options of the campaign', async () => {
    const failures = [{ failure: 'crash', seeds: [5], count: 1, reason: '', smallest: null }];
    const page = async (asked: Partial<CampaignRecord['asked']>): Promise<string> =>
      renderCampaign({ ...record, asked: { ...record.asked, ...asked }, failed: 1, failures }, timing);
    expect(await page({})).toContain('<code>npx clew fuzz raft --seeds 5</code>');
    expect(await page({ workload: 'append', nodes: 3, faults: ['kill', 'disk'], beyondBudget: true })).toContain(
      '<code>npx clew fuzz raft --workload append --nodes 3 --faults kill,disk --beyond-budget --seeds 5</code>',
    );
    expect(await page({ faults: [] })).toContain('--faults none');
  });
});

describe('a campaign as JUnit', () => {
  it('has a test case for each class of failures, each reason why runs are undecided, and one for the rest', () => {
    const failures = [{ failure: 'linearizable', seeds: [5], count: 2, reason: 'read <1>', smallest: null }];
    const undecided = [{ reason: 'out of time', count: 10, seed: 3 }];
    const text = renderCampaignJunit({ ...record, failed: 2, unknown: 10, failures, undecided }, timing);
    expect(text).toContain('tests="3" failures="1" errors="1" skipped="0" time="12.000"');
    expect(text).toContain('<failure message="2 runs, the first with seed 5: read &lt;1&gt;"');
    expect(text).toContain('<error message="10 runs undecided, the first with seed 3: out of time" type="unknown">');
    expect(text).toContain('name="1,188 runs passed all checks"');
    expect(text).toContain('2 of 1,200 runs failed, 10 undecided');
  });

  it('is not a success if no run was made, or none got a verdict', () => {
    expect(renderCampaignJunit({ ...record, runs: 0 }, timing)).toContain('tests="1" failures="0" errors="1"');
    const undecided = [{ reason: 'out of time', count: 4, seed: 3 }];
    const text = renderCampaignJunit({ ...record, runs: 4, unknown: 4, undecided }, timing);
    expect(text).toContain('tests="1" failures="0" errors="1"');
    expect(text).toContain('none of 4 runs could be judged');
  });
});
