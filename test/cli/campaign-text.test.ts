import { createColors } from 'picocolors';
import { expect, it } from 'vitest';
import { campaignText } from '../../src/cli/campaign-text.ts';
import { tally } from '../../src/search/fuzz/check/tally.ts';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';

it('the summary names the probes that no run reached, and those that under a quarter did, the rarest first', async () => {
  const { asked } = await resolveFuzz({ system: 'raft' });
  const empty = tally([]).record(asked, { smallest: new Map(), problems: new Map() }, '');
  const runsByProbe = { elected: 20, compacted: 5, truncated: 4, abdicated: 0, backtracked: 1 };
  const coverage = Object.entries(runsByProbe).map(([probe, runs]) => ({ probe, runs, times: runs }));
  const timing = { startedAt: '', seconds: 1, jobs: 1, busySeconds: 1 };
  const text = campaignText(
    { record: { ...empty, runs: 20, coverage }, timing, isComplete: true },
    { directory: 'campaign', report: 'report.html', isInterrupted: false },
    createColors(false),
  );
  expect(text.split('\n').filter((line) => line.includes('coverage:'))).toEqual([
    '  coverage: few runs reached backtracked (1), truncated (4)',
    '  coverage: no run reached abdicated',
  ]);
});
