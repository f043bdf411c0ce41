/** What a campaign says of a failure before it is shrunk. */

import { expect, it } from 'vitest';
import { renderCampaign } from '../../../reports/campaign/page.ts';
import { campaignText } from '../../../src/cli/campaign-text.ts';
import { withoutRepeats } from '../../../src/runner/check/failures.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { tally } from '../../../src/search/fuzz/check/tally.ts';
import { runSeed } from '../../../src/search/fuzz/execute/work.ts';
import { planOf, several } from '../../runner/several/plans.ts';

it.each([
  ['file', 'power', true],
  ['file', 'kill', false],
  ['journal', 'power', false],
] as const)(
  'with syncs of the %s and the fault %s, names the stricter file system: %s',
  async (syncScope, kind, isNamed) => {
    const fault = { kind, node: 'n1', atMs: 100, untilMs: 200 };
    const plan = { ...planOf('crash', 'ping@2000', [fault]), simulator: { os: { syncScope } } };
    const sum = tally([]);
    sum.add(await runSeed(() => plan, 1));
    const { asked } = await resolveFuzz({ system: several });
    const record = sum.record(asked, { smallest: new Map(), problems: new Map() }, '');
    expect(record.failed).toBe(1);
    const timing = { startedAt: '2026-01-01T00:00:00Z', seconds: 1, jobs: 1, busySeconds: 1 };
    const text = campaignText(
      { record, timing, isComplete: true },
      { directory: 'here', report: 'there', isInterrupted: false },
      { bold: String, dim: String, green: String, red: String, yellow: String },
    );
    expect([text, renderCampaign(record, timing)].map((output) => output.includes('btrfs'))).toEqual([
      isNamed,
      isNamed,
    ]);
  },
  60_000,
);

it('has a class for --consistency only if no other checker reports the same violation', () => {
  const own = { check: 'linearizable', kind: '', reason: 'a stale read' };
  const same = { ...own, check: 'consistency' };
  const other = { ...same, reason: 'a cycle' };
  expect(withoutRepeats([own, same])).toEqual([own]);
  expect(withoutRepeats([own, other])).toEqual([own, other]);
  expect(withoutRepeats([same])).toEqual([same]);
});
